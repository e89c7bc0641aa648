package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a system job is reconciled only on changed nodes, and that the result is that of a whole reconciliation. */
final class ChangedNodesTest {
    private static final Job AGENT = Job.of("agent", SteppedFleet.group("a", 1, 1), SteppedFleet.group("b", 2, 1))
            .withType(JobType.SYSTEM);

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private final UnsettledNodes.Cache waiting = new UnsettledNodes.Cache();

    @BeforeEach
    void run() {
        world.nodes(node("old-1"), node("old-2"), node("old-3"));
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
        return newest(AGENT);
    }

    private Evaluation newest(Job job) {
        List<Evaluation> all = world.view().evaluationsOfJob(job.key());
        return all.get(all.size() - 1);
    }

    /** The ids of the only nodes that the evaluation visits; null for all. Compares the attempt with a whole one. */
    private List<String> visited(Evaluation evaluation) {
        StateView view = world.view();
        assertEquals(planner.account(evaluation, view).attempt(), planner.attempt(evaluation, view));
        ChangedNodes changed =
                ChangedNodes.of(evaluation, Objects.requireNonNull(view.job(AGENT.key())), view, waiting);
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
    void visitsOnlyOneOfTheSettledNodesWhileTheJobWaits() {
        world.nodes(EngineWorld.node("small", 500));
        PlanAttempt end = planner.attempt(newest(), world.view());
        world.apply(new Command.ConcludeEvaluations(
                EngineWorld.TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        newest().id(), end.conclusion(), end.snapshotIndex(), end.failures(), end.waiting()))));
        assertEquals(List.of("old-1", "small"), visited(newest()));

        world.nodes(node("new"));
        assertEquals(List.of("old-1", "small", "new"), visited(newest()));

        Allocation crashed = world.live(AGENT.key()).stream()
                .filter(row -> row.nodeId().equals("old-3"))
                .findFirst()
                .orElseThrow();
        world.report(crashed, Allocation.ClientStatus.FAILED, Allocation.Health.UNKNOWN);
        assertEquals(List.of("old-1", "old-3", "small", "new"), visited(world.requestEvaluation(AGENT.key())));

        assertNull(visited(world.submit(AGENT.withPriority(60))));
    }

    @Test
    void readsOnlyTheChangedRowsOfAWaitingJob() {
        world.nodes(IntStream.range(0, 300).mapToObj(i -> node("more-" + i)).toArray(Node[]::new));
        conclude(newest());
        world.heal(AGENT.key());
        assertEquals(List.of("old-1"), unsettled());
        long readCount = waiting.of(AGENT.key()).readCount();
        world.nodes(node("new"));
        conclude(newest());
        assertEquals(List.of("old-1", "new"), unsettled());
        world.status(NodeStatus.DOWN, "more-7");
        conclude(newest());
        assertEquals(List.of("old-1", "more-7", "new"), unsettled());
        world.apply(new Command.PurgeNode("more-7"));
        assertEquals(List.of("old-1", "new"), unsettled());
        assertEquals(6, waiting.of(AGENT.key()).readCount() - readCount);
    }

    /** Compares what was followed with what is read anew. */
    private List<String> unsettled() {
        JobVersion job = world.view().job(AGENT.key());
        ChangedNodes followed = waiting.of(AGENT.key()).toReconcile(job, world.view());
        assertEquals(new UnsettledNodes.Cache().of(AGENT.key()).toReconcile(job, world.view()), followed);
        return followed.nodes().stream().map(row -> row.node().id()).toList();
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
    void visitsAllNodesIfTheJobRunsOnNoOther() {
        List.of("old-1", "old-2", "old-3").forEach(id -> world.status(NodeStatus.DOWN, id));

        assertNull(visited(newest()));
    }

    @Test
    void visitsALostNodeThatIsBack() {
        world.status(NodeStatus.DOWN, "old-2");
        Evaluation ofLoss = newest();
        world.status(NodeStatus.READY, "old-2");
        assertEquals(List.of("old-2"), visited(ofLoss));
    }

    @Test
    void replacesTheLostAllocationsOfANodeThatReturns() {
        world.status(NodeStatus.DOWN, "old-2");
        conclude(newest());
        world.status(NodeStatus.READY, "old-2");

        assertEquals(List.of("old-2"), visited(newest()));
        conclude(newest());
        assertEquals(
                3,
                world.live(AGENT.key()).stream()
                        .filter(row -> row.previous() != null)
                        .count());
    }

    @Test
    void visitsNodesThatAreDisconnectedDrainedOrOpened() {
        world.status(NodeStatus.DISCONNECTED, "old-2");
        assertEquals(List.of("old-2"), visited(newest()));
        for (NodeRow.Eligibility next : List.of(NodeRow.Eligibility.DRAINING, NodeRow.Eligibility.ELIGIBLE)) {
            world.apply(new Command.SetEligibility(List.of("old-1"), next));
            assertEquals(List.of("old-1", "old-2"), visited(newest()));
        }
    }

    @Test
    void visitsAllNodesIfTheNodeRunsAnOlderVersion() {
        world.status(NodeStatus.DISCONNECTED, "old-2");
        conclude(newest());
        conclude(world.submit(AGENT.withPriority(60)));
        world.status(NodeStatus.READY, "old-2");

        assertNull(visited(newest()));
    }

    @Test
    void visitsAllNodesAfterAnEarlierEvent() {
        world.requestEvaluation(AGENT.key());
        world.nodes(node("new"));

        assertNull(visited(newest()));
    }

    @Test
    void visitsAllNodesAfterALaterEvent() {
        world.nodes(node("new"));
        Evaluation ofJoin = newest();
        world.requestEvaluation(AGENT.key());

        assertNull(visited(ofJoin));
    }

    @Test
    void visitsAllNodesIfTheEvaluationNamesNone() {
        world.nodes(node("new-1"), node("new-2"));

        assertNull(visited(newest()));
    }

    @Test
    void placesNothingTwiceIfAPlanOfTheEvaluationIsCommitted() {
        world.nodes(node("new"));
        world.commit(
                Objects.requireNonNull(planner.attempt(newest(), world.view()).plan()));

        assertEquals(List.of("new"), visited(newest()));
        assertNull(planner.attempt(newest(), world.view()).plan());
    }

    @Test
    void visitsAllNodesIfALossFreesADistinctProperty() {
        Constraint once = new Constraint("${node.datacenter}", Constraint.Operator.DISTINCT_PROPERTY, "1");
        world.status(NodeStatus.DOWN, "old-1", "old-2", "old-3");
        world.nodes(node("first"));
        Job job = Job.of("unique", SteppedFleet.group("a", 1, 1))
                .withType(JobType.SYSTEM)
                .withConstraints(List.of(once));
        conclude(world.submit(job));
        world.heal(job.key());
        world.nodes(
                node("second"),
                EngineWorld.node("elsewhere", "dc2", node("first").capacity()));
        conclude(newest(job));

        world.status(NodeStatus.DOWN, "first");
        conclude(newest(job));

        assertEquals(
                List.of("elsewhere", "second"),
                world.live(job.key()).stream().map(Allocation::nodeId).toList());
    }
}
