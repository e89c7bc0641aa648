package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.check.InvariantViolated;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FindingsTest {
    private static String detailOf(Object subject) {
        Findings findings = new Findings();
        findings.check(false, "PL1", "wrong", subject);
        return assertThrows(InvariantViolated.class, findings::throwViolation).detail();
    }

    @Test
    void describesAnAllocationByNameIdNodeAndStatus() {
        AllocationId id = new AllocationId(1, 2);
        Allocation row = new Allocation(
                id,
                new Allocation.Slot(JobKey.of("shop"), "web", 3),
                "a",
                new Allocation.Origin(1, 0, 0, false),
                new Resources(100, 100, 100),
                null,
                0,
                new Allocation.Status(
                        Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY, ""),
                1,
                1);
        assertEquals("wrong: allocation shop.web[3] (" + id + ") on node a, desired run, running", detailOf(row));
    }

    @Test
    void listsOnlyTheFirstOfManySubjects() {
        assertEquals("wrong: [1; 2; 3; 4; 5; and 2 more]", detailOf(List.of(1, 2, 3, 4, 5, 6, 7)));
    }
}
