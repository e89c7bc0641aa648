package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a planner's search holds of its plans in flight, as views and outcomes arrive. Each job fills a node. */
final class PipelinedPlansTest {
    private final PlannerFixture region = new PlannerFixture();

    private EvaluationRun run(String id) {
        return EvaluationRun.pipelined(region.planner, region.world.submit(service(id, 1, 2)), 0);
    }

    private String chosenNode(EvaluationRun run) {
        return assertInstanceOf(Step.Submit.class, run.plan(region.view()))
                .plan()
                .places()
                .get(0)
                .nodeId();
    }

    @Test
    void aNewViewGetsThePlansThatItLacks() {
        region.nodes(2, 3);
        assertEquals("n0", chosenNode(run("first")));
        assertEquals("n1", chosenNode(run("second")));
    }

    @Test
    void aRowFollowsItsNodeToAnotherOrdinal() {
        region.nodes(1, 3, 2);
        assertEquals("n2", chosenNode(run("first")));
        region.world.status(NodeStatus.DOWN, "n0");
        region.write(new Command.PurgeNode("n0"));

        assertEquals("n1", chosenNode(run("second")));
    }

    @Test
    void aRowOnARemovedNodeTakesNothing() {
        region.nodes(2, 3);
        assertEquals("n0", chosenNode(run("first")));
        region.world.status(NodeStatus.DOWN, "n0");
        region.write(new Command.PurgeNode("n0"));

        assertEquals("n1", chosenNode(run("second")));
    }

    @Test
    void theNodeOfARefusedPlanIsFreeAtOnce() {
        region.nodes(2, 3);
        EvaluationRun first = run("first");
        EvaluationRun second = run("second");
        assertEquals("n0", chosenNode(first));
        first.answered(PlanOutcome.REFUSED, 0);

        assertEquals("n0", chosenNode(second));
    }

    @Test
    void aRefusalLeavesTheOtherPlansInFlight() {
        region.nodes(2, 3, 4);
        EvaluationRun first = run("first");
        EvaluationRun second = run("second");
        EvaluationRun third = run("third");
        chosenNode(first);
        chosenNode(second);
        second.answered(PlanOutcome.REFUSED, 0);

        assertEquals(1, region.planner.rowsInFlight(region.view()));
        assertEquals("n1", chosenNode(third));
    }

    @Test
    void plansOnOneViewReadEachNodeOnce() {
        region.nodes(2, 3, 4);
        List<EvaluationRun> runs = List.of(run("first"), run("second"), run("third"));
        runs.forEach(this::chosenNode);

        assertEquals(3, region.planner.copiedNodeCount());
    }

    @Test
    void anExplanationGivesReasonsAlthoughPlansAreInFlight() {
        region.nodes(2);
        chosenNode(run("first"));

        assertEquals(
                1, region.explain(service("second", 1, 2)).attempt().failures().size());
    }
}
