package dev.steppe.applier.explore;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.planner.EngineWorld;
import dev.steppe.reconcile.JobFixture;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two jobs of two allocations each on two nodes with capacity for three, and planners that lease, plan, submit and
 * conclude in every possible order, while a lease expires and the leader changes. {@link Exploration} explains why no
 * order is missed, {@link PlacementRules} checks every entry and the end. Paths are counted without walking each: equal
 * worlds are continued once.
 */
final class PlacementExplorationTest {
    private static final Command NODES =
            new Command.RegisterNodes(List.of(EngineWorld.node("n0", 1_000), EngineWorld.node("n1", 500)));
    private static final Command FIRST = submit("a", 2, "1");
    private static final Command SECOND = submit("b", 2, "1");

    /** Replaces one allocation and stops the other one: afterwards everything fits. */
    private static final Command UPDATE = submit("a", 1, "2");

    private static final Command LOSS = new Command.SetNodeStatus(List.of("n0"), NodeStatus.DOWN);

    /** One job fits completely, the other by half. */
    @Test
    @Tag("extended")
    void placesTwoJobsInEveryOrder() {
        Scene scene = new Scene(2, List.of(NODES), List.of(FIRST, SECOND), List.of(), 2);
        explore("two jobs", scene, Mark.SUPERSEDED, Mark.BLOCKED_WOKEN);
    }

    /** Besides the update, either a lease expires or the term changes. */
    @Test
    @Tag("extended")
    void updatesAJobAtAnyTime() {
        Scene scene = new Scene(2, List.of(NODES, FIRST), List.of(SECOND), List.of(UPDATE), 2);
        explore("an update at any time", scene, Mark.PLAN_PARTIAL, Mark.SUPERSEDED);
    }

    /** A plan for that node is in flight, and applying the entry refuses it. */
    @Test
    void losesANodeAtAnyTime() {
        explore(
                "a node lost",
                new Scene(2, List.of(NODES, FIRST), List.of(SECOND), List.of(LOSS), 1),
                Mark.BLOCKED_WOKEN);
    }

    @Test
    @Tag("extended")
    void losesANodeAndALeaseOrALeader() {
        explore(
                "a node lost, and more",
                new Scene(2, List.of(NODES, FIRST), List.of(SECOND), List.of(LOSS), 2),
                Mark.BLOCKED_WOKEN);
    }

    @Test
    @Tag("extended")
    void updatesAJobWhileALeaseAndALeaderAreLost() {
        Scene scene = new Scene(2, List.of(NODES, FIRST), List.of(SECOND, UPDATE), List.of(), 2);
        explore("an update", scene, Mark.PLAN_PARTIAL, Mark.SUPERSEDED);
    }

    @Test
    @Tag("extended")
    void placesTwoJobsWithThreePlanners() {
        Scene scene = new Scene(3, List.of(NODES), List.of(FIRST, SECOND), List.of(), 2);
        explore("two jobs, three planners", scene, Mark.SUPERSEDED, Mark.BLOCKED_WOKEN);
    }

    private static Command submit(String id, int count, String release) {
        TaskGroup group = JobFixture.group("web", count, JobFixture.rolling(count), release);
        return new Command.Submit(JobFixture.job(id, group), Command.ANY_INDEX, 0);
    }

    /** {@code absent}: events that cannot happen in this scene. */
    private static void explore(String name, Scene scene, Mark... absent) {
        Exploration.Finding finding = Exploration.of(scene);
        System.out.println(name + ": " + finding);
        Set<Mark> missing = EnumSet.allOf(Mark.class);
        missing.removeAll(List.of(absent));
        missing.removeAll(finding.marks().keySet());
        assertTrue(missing.isEmpty(), () -> "never came by " + missing);
    }
}
