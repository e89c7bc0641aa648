package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Plan;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plays the example in the comment of {@link Reconciler}. */
final class ReconcilerTest {
    private final JobWorld world = new JobWorld();

    @Test
    void aLostAllocationTakesOneTurnOfARollingUpdate() {
        world.submit(web("0"));
        pass();
        reportHealthy();
        pass();
        Allocation last = world.live().get(3);
        world.nodes.put(last.nodeId(), NodeStatus.DOWN);
        world.submit(web("1"));

        ReconcileResult first = pass();

        assertEquals(
                List.of(last.id()), first.stops().stream().map(Plan.Stop::id).toList());
        assertEquals(List.of("web[0] v1 with a stop", "web[3] v1"), placementsOf(first));
        assertEquals(4, world.deployments.lastEntry().getValue().groups().get(0).desiredTotal());
        assertTrue(pass().isEmpty());

        reportHealthy();

        assertEquals(List.of("web[1] v1 with a stop", "web[2] v1 with a stop"), placementsOf(pass()));
    }

    private static Job web(String release) {
        return JobFixture.job("web", JobFixture.group("web", 4, JobFixture.rolling(2), release));
    }

    private ReconcileResult pass() {
        ReconcileResult result = world.reconcile();
        world.apply(result, placement -> true);
        return result;
    }

    private void reportHealthy() {
        for (Allocation allocation : world.live()) {
            world.report(allocation, ClientStatus.RUNNING, Health.HEALTHY);
        }
    }

    private static List<String> placementsOf(ReconcileResult result) {
        return result.placements().stream()
                .map(each -> "web[" + each.ordinal() + "] v" + each.version().version()
                        + (each.stop() == null ? "" : " with a stop"))
                .toList();
    }
}
