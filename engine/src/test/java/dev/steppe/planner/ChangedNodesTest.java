package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * When a system job is reconciled only on new and lost nodes, and that the result is that of a whole reconciliation.
 */
final class ChangedNodesTest {
    private static final Job AGENT = Job.of("agent", SteppedFleet.group("a", 1, 1), SteppedFleet.group("b", 2, 1))
            .withType(JobType.SYSTEM);

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @BeforeEach
    void run() {
        world.nodes(node("old-1"), node("old-2"));
        conclude(world.submit(AGENT));
        world.heal(AGENT.key());
    }

    private static Node node(String id) {
        return EngineWorld.node(id, 8_000);
    }

    private void conclude(Evaluation evaluation) {
        PlanAttempt attempt = planner.attempt(evaluation, world.view());
        world.commit(Objects.requireNonNull(attempt.plan()).concludingAt(attempt.snapshotIndex()));
    }

    private Evaluation newest() {
        List<Evaluation> all = world.view().evaluationsOfJob(AGENT.key());
        return all.get(all.size() - 1);
    }

    /** The ids of the only nodes that the evaluation visits; null for all. Compares the attempt with a whole one. */
    private List<String> visited(Evaluation evaluation) {
        StateView view = world.view();
        assertEquals(planner.account(evaluation, view).attempt(), planner.attempt(evaluation, view));
        ChangedNodes changed = ChangedNodes.of(evaluation, Objects.requireNonNull(view.job(AGENT.key())), view);
        return changed == null
                ? null
                : changed.nodes().stream().map(row -> row.node().id()).toList();
    }

    @Test
    void visitsEveryNodeThatJoinedSinceTheLastEvaluation() {
        world.nodes(node("new-1"));
        assertEquals(List.of("new-1"), visited(newest()));
        conclude(newest());

        world.nodes(node("new-2"));
        Evaluation earlier = newest();
        world.nodes(EngineWorld.node("small", 1_500));

        assertEquals(List.of("new-2", "small"), visited(earlier));
        assertEquals(List.of("new-2", "small"), visited(newest()));
    }

    @Test
    void visitsANodeThatWentDown() {
        world.status(NodeStatus.DOWN, "old-1");
        assertEquals(List.of("old-1"), visited(newest()));
        world.nodes(node("new"));
        world.status(NodeStatus.DOWN, "old-2");
        assertEquals(List.of("old-1", "old-2", "new"), visited(newest()));
    }

    @Test
    void visitsAllNodesIfTheLostNodeIsBack() {
        world.status(NodeStatus.DOWN, "old-2");
        Evaluation ofLoss = newest();
        world.status(NodeStatus.READY, "old-2");
        assertNull(visited(ofLoss));
    }

    @Test
    void visitsAllNodesAfterAnEarlierEvent() {
        world.status(NodeStatus.DISCONNECTED, "old-2");
        world.nodes(node("new"));

        assertNull(visited(newest()));
    }

    @Test
    void visitsAllNodesAfterALaterEvent() {
        world.nodes(node("new"));
        Evaluation ofJoin = newest();
        world.status(NodeStatus.DISCONNECTED, "old-2");

        assertNull(visited(ofJoin));
    }

    @Test
    void visitsAllNodesIfTheEvaluationNamesNone() {
        world.nodes(node("new-1"), node("new-2"));

        assertNull(visited(newest()));
    }

    @Test
    void visitsAllNodesIfAPlanOfTheEvaluationIsCommitted() {
        world.nodes(node("new"));
        world.commit(
                Objects.requireNonNull(planner.attempt(newest(), world.view()).plan()));

        assertNull(visited(newest()));
    }
}
