package dev.steppe.server;

import static dev.steppe.server.ManualEngine.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineConfig;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.quota.QuotaLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Room for a job counts on batch work that will end. The job db needs 7,000 of the 8,000 MHz of node a, so the service
 * web has to leave it. Node d is closed.
 */
final class RoomBesideBatchTest extends MoveScene {
    private static final Duration NO_LIMIT = Duration.ZERO;
    private static final Duration TWO_HOURS = Duration.ofHours(2);
    private static final Job DB = only("a", service("db", 1, sized(7_000))).withPriority(80);

    @BeforeEach
    void adoptWeb() {
        manual.must(engine().setEligibility("d", Eligibility.INELIGIBLE));
        adopt(service("web", 1, sized(4_000)), "a");
    }

    private static Job work(String id, int cpuMhz, Duration limit) {
        TaskGroup group = TaskGroup.of("g", 1, sized(cpuMhz));
        return Job.batch(id, limit.isZero() ? group : group.withMaxRunDuration(limit));
    }

    private void run(String nodeId, int cpuMhz, Duration limit) {
        manual.must(engine().adopt(List.of(Assignment.of(work("on-" + nodeId, cpuMhz, limit), "g", 0, nodeId))));
    }

    private MovePlan plan() {
        return manual.done(engine().planMoves(RebalanceGoal.roomFor(DB), 100));
    }

    private List<String> targets() {
        return plan().moves().stream().map(Move::toNodeId).toList();
    }

    /** The backlog may be more important than the service that moves, and then reserves against it. */
    @ParameterizedTest
    @ValueSource(ints = {20, 60, 80})
    void keepsWhatBatchWorkFreesFromABacklog(int priority) {
        run("a", 4_000, TWO_HOURS);
        run("b", 8_000, TWO_HOURS);
        manual.must(engine().setEligibility("c", Eligibility.INELIGIBLE));
        manual.submit(DB);
        manual.submit(work("next", 4_500, TWO_HOURS).withPriority(priority));
        manual.submit(work("small", 3_000, TWO_HOURS).withPriority(priority));
        idle(Duration.ofMinutes(1));
        MovePlan plan = plan();
        assertTrue(plan.isComplete() && plan.summary().contains("once batch work has ended"), plan::summary);

        manual.must(engine().rebalance(plan));
        idle(Duration.ofMinutes(45));
        assertEquals("waiting", states());
        assertEquals("batch work on node b has to end first", reason(0));
        assertTrue(manual.refusal(engine().rebalance(plan)).contains("still waiting"));
        manual.complete("on-b");
        manual.pass(1_000);
        manual.start("web");
        assertEquals("done", states());
        idle(Duration.ofMinutes(45));
        assertEquals(1, on("a").size(), "nothing takes the room that web has freed");
        manual.complete("on-a");

        assertEquals(List.of("a"), manual.nodesOf("db"));
    }

    @Test
    void keepsTheRoomUntilBatchWorkHasLeftAlsoForAJobThatMayNotReserve() {
        run("a", 4_000, TWO_HOURS);
        Job db = DB.withPriority(50);
        manual.submit(db);
        manual.must(engine().rebalance(manual.done(engine().planMoves(RebalanceGoal.roomFor(db), 100))));
        manual.start("web");
        manual.submit(only("a", service("rival", 1, sized(3_000))));

        idle(Duration.ofMinutes(20));
        manual.complete("on-a");

        assertEquals(List.of("a"), manual.nodesOf("db"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void prefersATargetThatIsFreeNow(String busy) {
        run("a", 4_000, TWO_HOURS);
        run(busy, 8_000, TWO_HOURS);

        assertEquals(List.of(busy.equals("b") ? "c" : "b"), targets());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void prefersWorkThatEndsSoon(String soon) {
        run(soon, 8_000, Duration.ofMinutes(5));
        run(soon.equals("b") ? "c" : "b", 8_000, TWO_HOURS);

        assertEquals(List.of(soon), targets());
    }

    @Test
    void countsOnTheEndOfAnAllocationWhoseMoveIsUnderWay() {
        manual.must(engine().rebalance(plan()));
        assertEquals("moving", states());

        assertEquals(List.of(), targets());
        assertTrue(plan().isComplete(), plan()::summary);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void takesTheHostOfALeavingSiblingOnlyOnceThatHasLeft(boolean doesSiblingLeave) {
        manual.must(engine().stop(JobKey.of("web")));
        List<Constraint> apart = List.of(new Constraint("", "distinct_hosts", "true"));
        adopt(movingAtOnce(2, service("pair", 2, sized(3_000))).withConstraints(apart), "a", "b");
        rebalance(move("pair", 1, "c"));
        assertEquals("moving", states());
        assertEquals(List.of("b"), targets(), plan()::summary);

        manual.must(engine().rebalance(plan()));
        idle(Duration.ofSeconds(30));
        assertEquals(List.of(1), ordinalsOn("b"));
        if (doesSiblingLeave) {
            startOn("c");
        } else {
            failOn("c");
        }
        idle(Duration.ofSeconds(30));

        assertEquals(List.of(doesSiblingLeave ? 0 : 1), ordinalsOn("b"));
        assertEquals(doesSiblingLeave ? "done moving" : "failed skipped", states());
    }

    private List<Integer> ordinalsOn(String nodeId) {
        return on(nodeId).stream().map(row -> row.slot().ordinal()).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitsForHalfAnHourIfTheMovesComeWithoutTheirPlan(boolean endsInTime) {
        run("b", 8_000, TWO_HOURS);
        manual.must(engine().setEligibility("c", Eligibility.INELIGIBLE));
        manual.must(engine().rebalance(plan().moves()));
        manual.submit(work("next", 4_500, TWO_HOURS));

        idle(Duration.ofMinutes(endsInTime ? 29 : 31));
        manual.complete("on-b");

        assertEquals(endsInTime ? "moving" : "skipped", states());
    }

    /** Only batch work is in the way on node b, and a job that is ahead in the queue waits for that node too. */
    private Job keepNodeB(Duration limit) {
        run("b", 8_000, limit);
        manual.submit(only("b", service("rival", 1, sized(3_000))));
        Job db = only("b", service("db", 1, sized(7_000)));
        manual.submit(db);
        MovePlan plan = manual.done(engine().planMoves(RebalanceGoal.roomFor(db), 100));
        assertEquals(List.of(), plan.moves());
        manual.must(engine().rebalance(plan));
        return db;
    }

    @Test
    void keepsTheRoomWithoutAnyMoveAlsoOverAnElection(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        keepNodeB(TWO_HOURS);
        idle(Duration.ofMinutes(45));
        manual.restart();

        manual.complete("on-b");

        assertEquals(List.of("b"), manual.nodesOf("db"));
        manual.pass(1_000);
        manual.submit(only("b", service("rest", 1, sized(500))));
        assertEquals(List.of("b"), manual.nodesOf("rest"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"half an hour", "cancellation", "next plan", "stop"})
    void givesKeptRoomBack(String cause) {
        Job db = keepNodeB(NO_LIMIT);
        switch (cause) {
            case "half an hour" -> idle(Duration.ofMinutes(31));
            case "cancellation" -> manual.must(engine().cancelMoves());
            case "next plan" -> rebalance(move("web", 0, "c"));
            default -> manual.must(engine().stop(db.key()));
        }
        manual.pass(1_000);

        manual.complete("on-b");

        assertEquals(List.of("b"), manual.nodesOf("rival"));
    }

    @Test
    void countsOnAQuotaThatBatchWorkFillsAndKeepsItFromLaterJobs() {
        manual.must(engine().putQuota("team", QuotaLimit.of(12_000, 100_000)));
        manual.must(engine().assignQuota("default", "team"));
        run("a", 4_000, TWO_HOURS);
        run("c", 4_000, TWO_HOURS);
        Job db = only("b", service("db", 1, sized(7_000)));
        manual.submit(db);
        MovePlan plan = manual.done(engine().planMoves(RebalanceGoal.roomFor(db), 100));
        assertTrue(plan.isComplete() && plan.summary().contains("once batch work has ended"), plan::summary);

        manual.must(engine().rebalance(plan));
        manual.submit(work("next", 4_000, TWO_HOURS));
        idle(Duration.ofMinutes(45));
        manual.complete("on-a");
        idle(Duration.ofMinutes(1));
        manual.complete("on-c");

        assertEquals(List.of("b"), manual.nodesOf("db"));
    }

    @Test
    void countsOnNoBatchWorkOfAnotherQuota() {
        manual.must(engine().putQuota("team", QuotaLimit.of(10_000, 100_000)));
        manual.must(engine().assignQuota("default", "team"));
        manual.submit(work("other", 4_000, TWO_HOURS).withKey(new JobKey("guests", "other")));

        assertFalse(plan().isComplete());
        assertTrue(plan().summary().contains("no move makes room in quota team"), plan()::summary);
    }

    @Test
    void countsOnNoEndIfMovesAreEnough() {
        run("b", 8_000, TWO_HOURS);

        assertEquals(List.of("c"), targets());
        assertFalse(plan().summary().contains("batch work"), plan()::summary);
    }

    @Test
    void givesUpAMoveAfterHalfAnHourIfTheWorkHasNoTimeLimit() {
        run("b", 8_000, NO_LIMIT);
        manual.must(engine().setEligibility("c", Eligibility.INELIGIBLE));
        manual.must(engine().rebalance(plan()));
        assertEquals("waiting", states());

        idle(Duration.ofMinutes(31));

        assertEquals("skipped", states());
        assertEquals("it could not begin: batch work without a time limit on node b has to end first", reason(0));
    }
}
