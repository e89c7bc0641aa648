package dev.steppe.model.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.condition.Preferences;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TypeDefaultsTest {
    private static final TaskGroup PLAIN = TaskGroup.of("web", 1, Task.of("server", "exec", 100, 100));

    private static Update update(Job job) {
        return job.groups().get(0).update();
    }

    private static Reschedule reschedule(Job job) {
        return job.groups().get(0).policies().reschedule();
    }

    private static Job of(JobType type, TaskGroup group) {
        return Job.of("a", group).withType(type);
    }

    @ParameterizedTest
    @EnumSource
    void followTheTypeHoweverTheJobIsBuilt(JobType type) {
        Update update = type.runsToCompletion() ? Update.NONE : Update.DEFAULT;
        Reschedule reschedule = switch (type) {
            case SERVICE -> Reschedule.OF_SERVICE;
            case BATCH -> Reschedule.OF_BATCH;
            case SYSTEM, SYSBATCH -> Reschedule.NEVER;
        };
        for (Job job : List.of(
                of(type, PLAIN),
                Job.of("a", PLAIN).withType(type),
                Job.of("a", PLAIN).withType(JobType.SYSBATCH).withType(type),
                Job.of("a").withType(type).withGroups(List.of(PLAIN)),
                Job.of("a", PLAIN.withCount(3)).withType(type))) {
            assertEquals(update, update(job));
            assertEquals(reschedule, reschedule(job));
        }
    }

    @Test
    void keepExplicitPolicies() {
        GroupPolicies forEver = GroupPolicies.OF_SERVICE.withReschedule(Reschedule.OF_SERVICE);
        TaskGroup said = PLAIN.withUpdate(Update.DEFAULT).with(Preferences.NONE, forEver, GroupNeeds.NONE);
        Job batch = Job.of("a", said).withType(JobType.BATCH);
        assertEquals(Update.DEFAULT, update(batch));
        assertEquals(Reschedule.OF_SERVICE, reschedule(batch));
    }

    @Test
    void fillInWhatIsLeftOpenBesideIt() {
        Disconnect patient = new Disconnect(60_000, 0, true, Disconnect.Keep.BEST_SCORE);
        TaskGroup group = PLAIN.with(Preferences.NONE, PLAIN.policies().withDisconnect(patient), GroupNeeds.NONE);
        GroupPolicies policies =
                Job.of("a", group).withType(JobType.BATCH).groups().get(0).policies();
        assertEquals(new GroupPolicies(Reschedule.OF_BATCH, Migrate.DEFAULT, patient, 0, null), policies);
    }
}
