package dev.steppe.rebalance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.offline.OfflineRegion;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plans avoid the nodes that waiting jobs reserve. */
final class RebalancerTest {
    private static Job job(String id, int count, int cpuMhz) {
        return Job.of(id, TaskGroup.of("g", count, Task.of("run", "exec", cpuMhz, 10)));
    }

    /** Node a has two allocations and node b one. A job of priority 60 may have reserved both nodes. */
    private static int moveCountOf(RebalanceGoal goal, boolean isReserved) {
        List<Node> nodes = Stream.of("a", "b")
                .map(id -> Node.of(id, "dc1", new Resources(1_000, 1_000, 9_000)))
                .toList();
        OfflineRegion region = new OfflineRegion(nodes, Set.of(), SchedulerConfig.Algorithm.BINPACK, new TreeMap<>());
        region.adopt(
                List.of(
                        Assignment.of(job("x", 1, 300), "g", 0, "a"),
                        Assignment.of(job("y", 1, 300), "g", 0, "a"),
                        Assignment.of(job("z", 1, 300), "g", 0, "b")),
                /* mayOverfill= */ false);
        Precedence waiting = new Precedence(JobKey.of("waiting"), new QueuePosition(60, 0, 1), true, null);
        NodeClaim claim = new NodeClaim(
                List.of(), List.of(new NodeClaim.Reservation(waiting, NodeAmounts.of(900, 1, 1), NodeAmounts.NONE, 0)));
        Claims claims = isReserved ? new Claims(0, 0, new NodeClaim[] {claim, claim}, false, List.of()) : Claims.NONE;
        return new Rebalancer(new PluginChecks(List.of()), view -> claims)
                .plan(region.view(), goal, 9)
                .moves()
                .size();
    }

    @Test
    void movesNothingToAReservedNode() {
        assertEquals(1, moveCountOf(RebalanceGoal.compact(), /* isReserved= */ false));
        assertEquals(0, moveCountOf(RebalanceGoal.compact(), /* isReserved= */ true));
    }

    @Test
    void makesRoomThereOnlyForAJobThatIsAsImportant() {
        Job big = job("big", 1, 1_000);
        assertEquals(0, moveCountOf(RebalanceGoal.roomFor(big.withPriority(59)), /* isReserved= */ true));
        assertEquals(1, moveCountOf(RebalanceGoal.roomFor(big.withPriority(60)), /* isReserved= */ true));
    }
}
