package dev.steppe.server;

import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A move that cannot begin is not planned, or ends with its reason, and blocks no other plan. */
final class StalledMoveTest extends MoveScene {
    private void sicken(String job, int ordinal) {
        manual.report(
                List.of(live(job, ordinal)),
                id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
    }

    private MovePlan plan() {
        return manual.done(engine().planMoves(RebalanceGoal.even(), 100));
    }

    private List<String> obstacles() {
        return plan().obstacles().stream().map(MoveObstacle::reason).toList();
    }

    @Test
    void plansNoMoveOfAGroupThatLacksAReplica() {
        adopt(service("odd", 4, task()), "a", "a", "a");
        adopt(service("web", 4, task()), "a", "a", "a", "a");

        assertFalse(plan().moves().isEmpty());
        assertTrue(
                plan().moves().stream().allMatch(move -> move.slot().job().id().equals("web")));
        assertTrue(obstacles().stream().anyMatch(reason -> reason.contains("max_parallel")), obstacles()::toString);
    }

    @Test
    void plansNoMoveThatWouldStopTheLastHealthyReplicaFirst() {
        adopt(movingAtOnce(2, single("web", 2, task())), "a", "a");
        sicken("web", 1);

        assertEquals(
                List.of(1),
                plan().moves().stream().map(move -> move.slot().ordinal()).toList());
    }

    private void stallTwoMoves() {
        adopt(service("web", 3, task()), "a", "a", "a");
        adopt(service("other", 1, task()), "a");
        sicken("web", 2);
        rebalance(move("web", 0, "b"), move("web", 1, "c"));
        assertEquals("waiting waiting", states());
    }

    @Test
    void endsAfterHalfAnHourWithItsReason() {
        stallTwoMoves();
        String cause = reason(1);
        idle(Duration.ofMinutes(29));
        assertEquals("waiting waiting", states());

        idle(Duration.ofSeconds(70));

        assertEquals("skipped skipped", states());
        assertEquals("it could not begin: " + cause, reason(1));
    }

    @Test
    void givesWayToTheNextPlan() {
        stallTwoMoves();

        rebalance(move("other", 0, "b"));

        assertEquals("moving", states());
    }

    @Test
    void staysWhileItWaitsForThePaceOfItsTarget() {
        IntStream.range(0, 5).forEach(i -> adopt(service("s" + i, 1, task()), "a"));
        rebalance(IntStream.range(0, 4).mapToObj(i -> move("s" + i, 0, "d")).toArray(Move[]::new));

        assertTrue(refusal(move("s4", 0, "b")).contains("still waiting"));

        assertEquals("moving moving moving waiting", states());
    }

    @Test
    void staysIfTheNextPlanIsOutdated() {
        stallTwoMoves();

        assertTrue(refusal(new Move(live("other", 0).slot(), "c", "b")).contains("plan again"));

        assertEquals("waiting waiting", states());
    }

    @Test
    void waitsForAnyTimeBehindMovesThatGoOn() {
        String[] nodeIds =
                IntStream.range(0, 10).mapToObj(i -> i < 9 ? "d" : "a").toArray(String[]::new);
        adopt(service("web", 10, sized(700)), nodeIds);
        adopt(service("last", 1, sized(7_500)), "b");
        rebalance(IntStream.rangeClosed(0, 10)
                .mapToObj(i -> i < 10 ? move("web", i, "c") : move("last", 0, "a"))
                .toArray(Move[]::new));

        for (int i = 0; i < 10; i++) {
            idle(Duration.ofMinutes(4));
            startOn("c");
        }

        assertEquals("done ".repeat(10) + "moving", states());
    }
}
