package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome.JobRegistered;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The names and bounds that Nomad takes are valid from level 2 on. */
final class WideBoundsTest {
    private static final Job WEB = StateSamples.job("web", 2, 100);
    private static final TaskGroup GROUP = WEB.groups().get(0);

    private static Job named(String id, String group, String task) {
        return WEB.withKey(new JobKey("default", id))
                .withGroups(List.of(GROUP.withName(group)
                        .withTasks(List.of(GROUP.tasks().get(0).withName(task)))));
    }

    private static Job with(Migrate migrate, @Nullable Scaling scaling) {
        GroupPolicies before = GROUP.policies();
        GroupPolicies policies = new GroupPolicies(before.reschedule(), migrate, before.disconnect(), 0, scaling);
        return WEB.withGroups(List.of(GROUP.withPolicies(policies)));
    }

    private static List<Job> wide() {
        return List.of(
                named("bücher?", "g", "t"),
                named("j", "main cache/1", "t"),
                named("j", "g", "tâche [1]"),
                with(new Migrate(1, Migrate.DEFAULT.health(), 10_000, 10_000), null),
                with(Migrate.DEFAULT, new Scaling(0, 100_000, true)));
    }

    private static List<Job> invalid() {
        return List.of(
                named("a b", "g", "t"),
                named("j", "g\n", "t"),
                named("j", "\ud83d", "t"),
                named("j", "g", "../t"),
                named("j", "g", "a\\b"),
                with(new Migrate(1, Migrate.DEFAULT.health(), 10_001, 10_000), null));
    }

    private static Command submission(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 0);
    }

    @ParameterizedTest
    @MethodSource("wide")
    void areRefusedAtLevel1AndTakenAtLevel2(Job job) {
        FsmWorld earlier = FsmWorld.atLevel1();
        earlier.refuses(submission(job), RefusalCode.JOB_INVALID);
        assertNotNull(SubmissionPreview.check(earlier.view(), job));

        FsmWorld world = new FsmWorld();
        assertNull(SubmissionPreview.check(world.view(), job));
        world.apply(submission(job), JobRegistered.class);
    }

    @ParameterizedTest
    @MethodSource("invalid")
    void haveTheirOwnLimits(Job job) {
        assertNotNull(SubmissionPreview.check(new FsmWorld().view(), job));
    }
}
