package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.SteppedFleet.each;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a replacement goes; see {@code engine/docs/jobs/rescheduling.md}, Choosing a node. */
final class NodePreferenceTest {
    private final PlannerFixture region = new PlannerFixture();

    private static Job keepingData(Job job, boolean sticky, boolean migrates) {
        GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(), sticky, migrates);
        return each(job, group -> group.withNeeds(needs));
    }

    /** Runs the job on n0, and adds n1, which scores better. */
    private Allocation runOnTheWorseNode(Job job) {
        region.nodes(8);
        Allocation first = region.run(job).get(0);
        region.nodes(2);
        return first;
    }

    @ParameterizedTest
    @CsvSource({"false, false, n1", "true, false, n0", "false, true, n0"})
    void staysWithItsDataIfTheGroupWantsThem(boolean sticky, boolean migrates, String nodeId) {
        runOnTheWorseNode(keepingData(service("web", 1, 1), sticky, migrates));
        assertEquals(List.of(nodeId), nodesOf(region.attempt(keepingData(service("web", 1, 2), sticky, migrates))));
    }

    @Test
    void leavesItsDataIfTheJobHasOtherDatacentersOrAnotherPool() {
        runOnTheWorseNode(keepingData(service("web", 1, 1), true, false));
        Job next = keepingData(service("web", 1, 2), true, false);

        assertEquals(List.of("n1"), nodesOf(region.attempt(next.withPlace(List.of("dc1"), next.meta()))));
        assertEquals(List.of("n1"), nodesOf(region.attempt(next.withNodePool(Job.ALL_POOL))));
    }

    @Test
    void followsAMoveOnceItHasBegun() {
        region.nodes(2);
        Job job = service("web", 1, 1);
        AllocationId id = region.run(job).get(0).id();
        region.nodes(8);
        List<Command.ChangeMoves.Change> move = List.of(new Command.ChangeMoves.Change(id, "n1"));
        region.write(new Command.ChangeMoves(Command.ChangeMoves.Step.QUEUE, move));
        region.write(new Command.ChangeMoves(Command.ChangeMoves.Step.BEGIN, move));

        assertEquals(List.of("n1"), nodesOf(region.attemptAgain(job)));
    }

    @Test
    void avoidsEveryNodeOnWhichItHasFailed() {
        region.nodes(2, 3, 4);
        Job job = service("web", 1, 1);
        region.run(job);
        List<String> nodeIds = new ArrayList<>();
        for (int attempt = 0; attempt < 3; attempt++) {
            nodeIds.add(region.live(job).get(0).nodeId());
            region.report(region.live(job).get(0), ClientStatus.FAILED);
            region.world.pass(600_000);
            region.commit(region.attemptAgain(job));
        }

        assertEquals(List.of("n0", "n1", "n2"), nodeIds);
    }

    @Test
    void anUpdateDoesNotAvoidItsNode() {
        region.nodes(2, 3);
        region.run(service("web", 1, 1));
        assertEquals(List.of("n0"), nodesOf(region.attempt(service("web", 1, 2))));
    }
}
