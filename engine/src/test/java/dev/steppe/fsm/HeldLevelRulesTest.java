package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.rollout.RolloutMembership;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A region at level 2 with jobs whose limits an earlier release has stored without effect. */
final class HeldLevelRulesTest {
    private static final Task PLAIN = Task.of("t", "exec", 10, 16);
    private static final Task LIMITED = PLAIN.withLimit("solver", 1);
    private static final JobKey SOLVE = JobKey.of("solve");
    private static final String AFTER = Dependency.SUCCESS.metaKey();

    private final FsmWorld world = FsmWorld.atLevel1();

    @BeforeEach
    void store() {
        world.apply(new Command.RaiseLevel(2));
        Lineage.Periodic hourly = new Lineage.Periodic(true, List.of("0 * * * *"), false, "UTC");
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of(AFTER));
        world.submit(job("solve", 3, LIMITED));
        world.submit(job("solve", 2, LIMITED));
        world.submit(job("cron", 1, LIMITED).withLineage(new Lineage(hourly, null, "", false)));
        world.submit(job("parent", 1, PLAIN).withLineage(new Lineage(null, rule, "", false)));
    }

    @Test
    void refusesNewWorkWithALimitByEveryWay() {
        Job job = job("other", 1, LIMITED);
        RolloutMembership membership =
                new RolloutMembership("r", "east", List.of("east"), 1, OnFailure.DEFAULT, 99, 5_000, 0);
        Command.StageJob stage = new Command.StageJob(job, 0, 0, membership, 0);
        Command.StageJob withSource = stage.withSource(Opaque.of("{}"));
        Command.Dispatch dispatch =
                new Command.Dispatch(JobKey.of("parent"), new TreeMap<>(Map.of(AFTER, "solve")), Opaque.NONE, 0);
        for (Command command : List.of(
                submission(job),
                new Command.Submit(submission(job).items().get(0).with(Submission.EVAL_PRIORITY, 50)),
                stage,
                withSource,
                new Command.WithKeyValues(withSource, new Command.WriteKeyValues(List.of())),
                new Command.RevertJob(SOLVE, 0, Command.ANY_INDEX, 0),
                new Command.ScaleGroup(SOLVE, "g", 3, Command.ANY_INDEX, 0),
                new Command.LaunchPeriodic(JobKey.of("cron"), 3_600_000),
                dispatch,
                new Command.Dispatch(dispatch.items().get(0).named("a")),
                new Command.Dispatch(dispatch.items().get(0).named("a").with(ChildRequest.PRIORITY, 50)))) {
            Refusal refusal = CommandRules.levelOf(command, world.view(), 2);
            assertNotNull(refusal, command::toString);
            assertEquals(SubmissionPreview.check(world.view(), job), refusal);
            assertNull(CommandRules.levelOf(command, world.view(), 3));
        }
    }

    @Test
    void letsSuchAJobShrinkButNotStartAgain() {
        Command lower = submission(job("solve", 1, LIMITED));
        assertNull(CommandRules.levelOf(lower, world.view(), 2));
        assertNull(CommandRules.levelOf(new Command.ScaleGroup(SOLVE, "g", 1, Command.ANY_INDEX, 0), world.view(), 2));

        world.apply(new Command.StopJob(SOLVE));
        assertNotNull(CommandRules.levelOf(lower, world.view(), 2));
    }

    private static Job job(String id, int count, Task task) {
        return Job.batch(id, TaskGroup.of("g", count, task));
    }

    private static Command.Submit submission(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 0);
    }
}
