package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.SteppedFleet.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.reconcile.Change;
import dev.steppe.reconcile.JobFixture;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which rows of a system job an evaluation of one node reconciles. The job runs on n0, n1 and n2. */
final class SystemJobScopeTest {
    private static final Job AGENT = service("agent", 1, 1).withType(JobType.SYSTEM);

    private final PlannerFixture region = new PlannerFixture();

    SystemJobScopeTest() {
        region.nodes(8, 8, 8);
    }

    private Evaluation newest() {
        List<Evaluation> all = region.view().evaluationsOfJob(AGENT.key());
        return all.get(all.size() - 1);
    }

    /** The node of each row; null if the whole job is reconciled. */
    private @Nullable List<String> scope() {
        ChangedNodes changed =
                ChangedNodes.of(newest(), region.version(AGENT), region.view(), new UnsettledNodes.Cache());
        return changed == null
                ? null
                : changed.allocations().stream().map(Allocation::nodeId).toList();
    }

    @Test
    void theyAreItsOwnOnTheNodeAndOneElsewhere() {
        region.run(service("other", 3, 6));
        region.run(AGENT);
        region.world.status(NodeStatus.DOWN, "n2");
        assertEquals(List.of("n0", "n2"), scope());

        region.settle();
        region.world.status(NodeStatus.READY, "n2");
        assertEquals(List.of("n0", "n2"), scope(), "a node that returns has its ended rows");
    }

    @Test
    void aDeploymentNeedsAllOfThemUntilItHasSucceeded() {
        region.run(each(AGENT, group -> group.withUpdate(JobFixture.rolling(1))));
        region.world.status(NodeStatus.DOWN, "n2");
        assertNull(scope());

        region.settle();
        region.world.status(NodeStatus.DOWN, "n1");
        assertEquals(List.of("n0", "n1"), scope());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAllocationOfAnUpdateNeedsAllOfThemUntilItHasStarted(boolean hasStarted) {
        region.answer(region.world.submit(AGENT));
        region.answer(region.world.submit(service("agent", 1, 2).withType(JobType.SYSTEM)));
        if (hasStarted) {
            region.world.heal(AGENT.key());
        }
        region.settle();
        region.world.status(NodeStatus.DOWN, "n2");

        assertEquals(hasStarted ? List.of("n0", "n2") : null, scope());
    }

    @Test
    void anOutdatedAllocationThatEndedBeforeItsNodeReturnedNeedsNoTurn() {
        region.run(AGENT);
        region.world.status(NodeStatus.DOWN, "n2");
        region.settle();
        region.run(AGENT.withPriority(60));
        region.world.status(NodeStatus.READY, "n2");

        assertEquals(List.of("n0", "n2"), scope());
    }

    @Test
    void anAccountCountsAllNodes() {
        region.run(AGENT);
        region.nodes(8);

        assertEquals(
                3,
                region.planner
                        .account(newest(), region.view())
                        .counts()
                        .desiredUpdates()
                        .get("g")
                        .get(Change.IGNORE));
    }
}
