package dev.steppe.planner;

import static dev.steppe.model.reason.ReasonTexts.textOf;
import static dev.steppe.planner.PlannerFixture.onNode;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withTask;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.planner.PlacementTrial.Work;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes 0, 1 and 2 have 8, 2 and 4 cores. */
final class PlacementTrialTest {
    private static final Constraint APART = new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true");

    private final PlannerFixture region = new PlannerFixture();

    PlacementTrialTest() {
        region.nodes(8, 2, 4);
    }

    private Work work(Job job) {
        region.world.submit(job);
        return new Work(region.version(job), job.groups().get(0), 0);
    }

    private PlacementTrial trial() {
        return new PlacementTrial(region.view(), List.of(), new PluginChecks(List.of()));
    }

    @Test
    void choosesTheBestFeasibleOption() {
        Work any = work(service("any", 1, 2));
        Work bound = work(service("bound", 1, 2).withConstraints(onNode("!=", "n1")));
        PlacementTrial trial = trial();

        assertEquals(1, trial.choose(any, node -> true));
        assertEquals(2, trial.choose(bound, node -> true));
        assertEquals(0, trial.choose(bound, node -> node < 2));
        assertEquals(PlacementTrial.NO_NODE, trial.choose(bound, node -> node == 1));
        assertEquals(2, trial.choose(bound, node -> true), "an earlier refusal is forgotten");
    }

    @Test
    void saysWhyANodeRefusesTheWork() {
        Work work = work(service("web", 1, 3).withConstraints(onNode("!=", "n2")));
        PlacementTrial trial = trial();

        assertNull(trial.refusal(work, 0));
        assertEquals("cpu", textOf(trial.refusal(work, 1)));
        assertNull(trial.violation(work, 1));
        assertEquals("${meta.id} != n2", textOf(trial.refusal(work, 2)));
        assertNull(trial.place(work, 2));
        region.world.status(NodeStatus.DOWN, "n0");
        trial.reset(region.view());
        assertEquals("it takes no allocations", textOf(trial.refusal(work, 0)));
    }

    @Test
    void aPlacementExcludesSiblingsUntilItIsWithdrawn() {
        Work work = work(service("web", 2, 3).withConstraints(List.of(APART)));
        Work sibling = new Work(work.version(), work.group(), 1);
        PlacementTrial trial = trial();
        Allocation placed = trial.place(work, 0);

        assertEquals(new Allocation.Slot(JobKey.of("web"), "g", 0), placed.slot());
        assertEquals("n0", placed.nodeId());
        assertEquals("distinct_hosts", textOf(trial.violation(sibling, 0)));
        trial.withdraw(placed);
        assertNull(trial.violation(sibling, 0));
    }

    @Test
    void placementsTakeNamedAmountsUntilTheyAreWithdrawn() {
        region.world.nodes(PlannerFixture.node("n3", 8).withAmount("mbit", 100));
        Work work = work(withTask(service("web", 3, 1), task -> task.withAmount("mbit", 40)));
        Work third = new Work(work.version(), work.group(), 2);
        PlacementTrial trial = trial();
        Allocation first = trial.place(work, 3);
        trial.place(new Work(work.version(), work.group(), 1), 3);

        assertEquals("mbit", textOf(trial.refusal(third, 3)));
        trial.withdraw(first);
        assertNull(trial.refusal(third, 3));
    }

    @Test
    void aResetForgetsPlacements() {
        Work work = work(service("web", 1, 2));
        PlacementTrial trial = trial();
        trial.place(work, 1);
        trial.reset(region.view());

        assertEquals(1, trial.choose(work, node -> true));
    }

    @Test
    void aResetReadsTheNewNodes() {
        Work work = work(service("web", 1, 1).withConstraints(onNode("=", "n3")));
        PlacementTrial trial = trial();
        assertEquals(PlacementTrial.NO_NODE, trial.choose(work, node -> true));
        region.nodes(1);
        trial.reset(region.view());

        assertEquals(3, trial.choose(work, node -> true));
    }

    @Test
    void aStopFreesRoomForTheSuccessorUntilItIsTakenBack() {
        Allocation running = region.run(service("web", 1, 2)).get(0);
        Work successor = Work.of(running, region.view());
        PlacementTrial trial = trial();

        assertEquals(running.slot(), successor.slot());
        trial.stop(running);
        assertNull(trial.refusal(successor, 1));
        trial.keep(running);
        assertEquals("cpu", textOf(trial.refusal(successor, 1)));
    }

    @Test
    void equalConstraintsAreEqualRequirements() {
        Work small = work(service("small", 1, 1));
        Work large = work(service("large", 1, 2));
        Work bound = work(service("bound", 1, 1).withConstraints(onNode("=", "n2")));
        PlacementTrial trial = trial();

        assertEquals(trial.requirementsOf(small), trial.requirementsOf(large));
        assertNotEquals(trial.requirementsOf(small), trial.requirementsOf(bound));
    }

    @Test
    void runsAddedChecksForEachNode() {
        region.world.nodes(EngineWorld.node("twin-a", 1_000), EngineWorld.node("twin-b", 1_000));
        Work work = work(service("web", 1, 1));
        FeasibilityCheck check = (node, job, group) -> node.id().equals("twin-b") ? "unwanted" : null;
        PlacementTrial trial = new PlacementTrial(region.view(), List.of(), new PluginChecks(List.of(check)));

        assertNull(trial.violation(work, 3));
        assertEquals("unwanted", textOf(trial.violation(work, 4)));
    }
}
