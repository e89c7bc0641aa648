package dev.steppe.model.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.policy.Reschedule;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JobBuildingTest {
    private static final TaskGroup GROUP =
            TaskGroup.of("g", 1, Task.of("t", "docker", Resources.cores(0.5).memoryGib(1.5)));

    @Test
    void amountsNameTheirUnits() {
        assertEquals(
                new Resources(4_000, 16_384, 102_400),
                Resources.cores(4).memoryGib(16).diskGib(100));
        assertEquals(new Resources(500, 256, 0), Resources.cores(0.5).memoryMib(256));
        assertEquals(new Resources(500, 1_536, 300), GROUP.resources());
        for (double amount : new double[] {-1, Double.NaN, 1e9}) {
            assertThrows(IllegalArgumentException.class, () -> Resources.cores(amount));
        }
        Resources withDisk = Resources.cores(1).memoryGib(1).diskGib(1);
        assertThrows(IllegalArgumentException.class, () -> Task.of("t", "docker", withDisk));
    }

    /** The policies that were left out stay those of the type. */
    @Test
    void batchJobHasThePoliciesOfItsType() {
        Job job = Job.batch("ci", GROUP.withSpread("${node.datacenter}")).withPriority(70);
        assertEquals(JobType.BATCH, job.type());
        assertEquals(70, job.priority());
        assertEquals(Reschedule.OF_BATCH, job.groups().get(0).policies().reschedule());
        assertTrue(job.groups().get(0).update().isNone());
        Job never = Job.batch("ci", GROUP.withReschedule(Reschedule.NEVER));
        assertEquals(Reschedule.NEVER, never.groups().get(0).policies().reschedule());
    }

    @Test
    void preferencesAddUp() {
        Constraint large = new Constraint("${node.class}", "=", "large");
        TaskGroup group =
                GROUP.withSpread("${node.datacenter}").withAffinity(large, 30).withSpread("${meta.rack}");
        assertEquals(List.of(new Affinity(large, 30)), group.preferences().affinities());
        assertEquals(
                List.of(new Spread("${node.datacenter}", 50, List.of()), new Spread("${meta.rack}", 50, List.of())),
                group.preferences().spreads());
        assertEquals(List.of(), JobRules.check(Job.of("web", group)));
    }

    @Test
    void changesOneSettingOfARolloutStrategy() {
        RolloutStrategy strategy = RolloutStrategy.of(1, OnFailure.FAIL_ALL);
        assertEquals(RolloutStrategy.of(3, OnFailure.FAIL_ALL), strategy.withMaxParallel(3));
        assertEquals(RolloutStrategy.of(1, OnFailure.FAIL_LOCAL), strategy.withOnFailure(OnFailure.FAIL_LOCAL));
    }

    @Test
    void takesTheLargerAmountOfEachResource() {
        assertEquals(new Resources(4, 5, 6), new Resources(1, 5, 3).max(new Resources(4, 2, 6)));
    }
}
