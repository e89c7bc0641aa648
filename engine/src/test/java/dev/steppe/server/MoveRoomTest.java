package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The room that moves hold, and the room that waiting jobs have reserved. */
final class MoveRoomTest extends MoveScene {
    /** The move of web[0] to d waits, as web[1] is not healthy. */
    private void waitingMove() {
        adopt(service("web", 2, sized(3_000)), "a", "b");
        sicken("web", 1);
        rebalance(move("web", 0, "d"));
        assertEquals("waiting", states());
    }

    private void sicken(String job, int ordinal) {
        manual.report(
                List.of(live(job, ordinal)),
                id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
    }

    @Test
    void keepsItsTargetFromNewJobsAlsoAfterAnElection(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        waitingMove();
        manual.restart();

        manual.submit(only("d", service("large", 1, sized(6_000))), only("d", service("small", 1, sized(5_000))));

        assertEquals(List.of(), manual.nodesOf("large"));
        assertTrue(manual.waitsFor("large").toString().contains("queued moves"), manual.waitsFor("large")::toString);
        assertEquals(List.of("d"), manual.nodesOf("small"));
        startOn("b");
        assertEquals(List.of("a", "b", "d"), manual.nodesOf("web"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givesItsRoomBackWhenItIsCanceledOrStuck(boolean isCanceled) {
        waitingMove();
        manual.submit(only("d", service("large", 1, sized(6_000))));
        idle(Duration.ofMinutes(9));
        assertEquals(List.of(), manual.nodesOf("large"));

        if (isCanceled) {
            manual.must(engine().cancelMoves());
        } else {
            idle(Duration.ofSeconds(70));
        }

        assertEquals(List.of("d"), manual.nodesOf("large"));
    }

    @Test
    void isNotKeptFromASystemJobThatWaits() {
        manual.submit(only("d", service("filler", 1, sized(4_000))));
        waitingMove();
        manual.submit(only("d", service("agent", 1, sized(6_000))).withType(JobType.SYSTEM));
        assertEquals(List.of(), manual.nodesOf("agent"));

        manual.must(engine().stop(JobKey.of("filler")));

        assertEquals(List.of("d"), manual.nodesOf("agent"));
    }

    @Test
    void yieldsToAJobThatCouldEvictTheSuccessor() {
        waitingMove();
        manual.allowPreemption();
        manual.submit(only("d", service("peer", 1, sized(6_000))));
        assertEquals(List.of(), manual.nodesOf("peer"));
        manual.submit(only("d", service("urgent", 1, sized(6_000))).withPriority(90));
        assertEquals(List.of("d"), manual.nodesOf("urgent"));
    }

    @Test
    void keepsWhatAnEarlierMoveFreesForTheNextOfTheChain() {
        adopt(service("first", 1, sized(6_000)), "b");
        adopt(service("second", 1, sized(6_000)), "a");
        manual.submit(only("b", service("waiting", 1, sized(6_000))));
        rebalance(move("first", 0, "c"), move("second", 0, "b"));
        assertEquals("moving waiting", states());

        startOn("c");

        assertEquals(List.of("a", "b"), manual.nodesOf("second"));
        assertEquals(List.of(), manual.nodesOf("waiting"));
    }

    @Test
    void letsNoLaterMoveTakeTheRoomOfAnEarlierOne() {
        adopt(service("leaving", 1, sized(4_000)), "d");
        adopt(service("web", 2, sized(3_000)), "a", "b");
        adopt(service("later", 1, sized(3_000)), "a");
        sicken("web", 1);
        rebalance(move("web", 0, "d"), move("leaving", 0, "c"), move("later", 0, "d"));
        assertEquals("waiting moving waiting", states());
        assertEquals("earlier moves need the room on node d", reason(2));
    }

    @Test
    void delaysNoReservation() {
        adopt(batch("nightly", 1, sized(2_000)), "d");
        adopt(service("web", 1, sized(1_000)), "a");
        manual.submit(only("d", batch("large", 1, sized(8_000))).withPriority(80));
        idle(Duration.ofMinutes(1));
        rebalance(move("web", 0, "d"));
        assertEquals("waiting", states());
        assertEquals("node d is reserved for job large", reason(0));

        manual.complete("nightly");

        assertEquals(List.of("d"), manual.nodesOf("large"));
        assertEquals("skipped", states());
        assertEquals(List.of("a"), manual.nodesOf("web"));
    }

    @Test
    void offersWhatIsFreedOnlyAfterTheLastMoveFromTheNode() {
        adopt(service("web", 2, sized(3_000)), "a", "a");
        manual.submit(
                only("a", service("db", 1, sized(8_000))).withPriority(80),
                only("a", service("minor", 1, sized(5_000))));
        rebalance(move("web", 0, "b"), move("web", 1, "c"));

        startOn("b");
        startOn("c");

        assertEquals(List.of("a"), manual.nodesOf("db"));
    }

    private void makeRoomFor(String job) {
        adopt(service("web", 2, sized(3_000)), "a", "a");
        List<Move> moves = List.of(move("web", 0, "b"), move("web", 1, "c"));
        manual.must(engine().rebalance(new MovePlan(moves, true, "", List.of(), JobKey.of(job), List.of())));
        manual.submit(only("a", service("rival", 1, sized(1_000))).withPriority(90));
        startOn("b");
        startOn("c");
        assertEquals("done done", states());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givesTheRoomToItsJobAndTheRestToTheQueue(boolean comesLater) {
        Job db = only("a", service("db", 1, sized(7_000)));
        if (comesLater) {
            makeRoomFor("db");
            idle(Duration.ofMinutes(5));
            assertEquals(List.of(), manual.nodesOf("rival"));
            manual.submit(db);
        } else {
            manual.must(engine().setEligibility("a", NodeRow.Eligibility.INELIGIBLE));
            manual.submit(db);
            adopt(service("web", 2, sized(3_000)), "a", "a");
            manual.must(engine().setEligibility("a", NodeRow.Eligibility.ELIGIBLE));
            makeRoomFor("db");
        }
        assertEquals(List.of("a"), manual.nodesOf("db"));
        assertEquals(List.of("a"), manual.nodesOf("rival"));
    }

    @Test
    void keepsNoRoomAfterTheMovesForAJobThatHasFoundOtherRoom() {
        adopt(service("web", 1, sized(3_000)), "a");
        List<Move> moves = List.of(move("web", 0, "b"));
        manual.must(engine().rebalance(new MovePlan(moves, true, "", List.of(), JobKey.of("db"), List.of())));
        manual.submit(only("d", service("db", 1, sized(100))), only("a", service("rival", 1, sized(1_000))));
        assertEquals(List.of(), manual.nodesOf("rival"));

        startOn("b");

        assertEquals("done", states());
        assertEquals(List.of("a"), manual.nodesOf("rival"));
    }

    @Test
    void keepsTheRoomForAJobThatRanBeforeTheRequestUntilItIsStopped() {
        adopt(service("db", 1, sized(100)), "d");
        makeRoomFor("db");
        idle(Duration.ofMinutes(1));
        assertEquals(List.of(), manual.nodesOf("rival"));

        manual.must(engine().stop(JobKey.of("db")));
        idle(Duration.ofSeconds(10));

        assertEquals(List.of("a"), manual.nodesOf("rival"));
    }

    @Test
    void keepsTheRoomForAJobThatWasStoppedBeforeTheRequest() {
        adopt(service("db", 1, sized(100)), "d");
        manual.must(engine().stop(JobKey.of("db")));

        makeRoomFor("db");
        idle(Duration.ofMinutes(1));

        assertEquals(List.of(), manual.nodesOf("rival"));
    }

    @Test
    void keepsTheRoomUntilAnUpdateHasReplacedEveryAllocation() {
        Job db = Job.of("db", TaskGroup.of("g", 2, sized(100)).withUpdate(Update.DEFAULT));
        adopt(db, "d", "d");
        makeRoomFor("db");

        manual.submit(db.withGroups(List.of(db.groups().get(0).withTasks(List.of(sized(200))))));
        idle(Duration.ofMinutes(1));

        assertEquals(List.of(), manual.nodesOf("rival"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void takesReservedRoomOnlyIfTheJobCanHaveTheSourceInstead(boolean isSourceClosed) {
        adopt(batch("nightly", 1, sized(2_000)), "d");
        adopt(service("web", 3, sized(1_000)), "a", "b", "c");
        manual.submit(batch("large", 1, sized(8_000)).withPriority(80));
        if (isSourceClosed) {
            manual.must(engine().setEligibility("a", NodeRow.Eligibility.INELIGIBLE));
        }
        idle(Duration.ofMinutes(1));

        rebalance(move("web", 0, "d"));

        assertEquals(isSourceClosed ? "waiting" : "moving", states());
    }

    @Test
    void skipsTheNextOfAChainAsSoonAsItsTargetIsClosed() {
        adopt(service("first", 1, sized(6_000)), "b");
        adopt(service("second", 1, sized(6_000)), "a");
        rebalance(move("first", 0, "c"), move("second", 0, "b"));

        manual.must(engine().setEligibility("b", NodeRow.Eligibility.INELIGIBLE));

        assertEquals("moving skipped", states());
    }

    @Test
    void waitsForTheJobOnlyForSoLong() {
        makeRoomFor("never");
        idle(Duration.ofSeconds(610));
        assertEquals(List.of("a"), manual.nodesOf("rival"));
    }

    @Test
    void wakesTheJobWhenBatchWorkLeavesItsRoom() {
        adopt(batch("nightly", 1, sized(2_000)), "a");
        makeRoomFor("db");
        manual.submit(only("a", service("db", 1, sized(7_000))));
        assertEquals(List.of(), manual.nodesOf("db"));

        manual.complete("nightly");

        assertEquals(List.of("a"), manual.nodesOf("db"));
    }

    @Test
    void letsTheJobReserveALicenceAndStartWithIt() {
        manual.must(engine().putLimit("licence", 2));
        adopt(batch("first", 1, licensed(100, 1)), "d");
        adopt(batch("second", 1, licensed(100, 1)), "d");
        makeRoomFor("db");
        manual.submit(only("a", batch("db", 1, licensed(7_000, 2))).withPriority(80));
        manual.submit(batch("minor", 1, licensed(100, 1)));

        manual.complete("first");
        assertEquals(List.of(), manual.nodesOf("minor"));
        manual.complete("second");

        assertEquals(List.of("a"), manual.nodesOf("db"));
    }

    private static Task licensed(int cpuMhz, int count) {
        return sized(cpuMhz).withLimit("licence", count);
    }

    @Test
    void letsAJobReserveRoomThatItMayTakeFromMoves() {
        manual.allowPreemption();
        adopt(batch("first", 1, sized(1_000)).withPriority(90), "a");
        adopt(batch("second", 1, sized(1_000)).withPriority(90), "a");
        manual.submit(service("never", 0, sized(100)));
        makeRoomFor("never");
        manual.submit(only("a", batch("large", 1, sized(7_000))).withPriority(90));
        manual.submit(only("a", batch("later", 1, sized(2_000))).withPriority(85));
        manual.complete("first");
        assertEquals(List.of(), manual.nodesOf("later"));

        manual.complete("second");

        assertEquals(List.of("a"), manual.nodesOf("large"));
    }

    @Test
    void losesItsRoomBeforeAnythingIsEvicted() {
        for (String nodeId : List.of("a", "b", "c")) {
            adopt(service("minor-" + nodeId, 1, sized(4_000)), nodeId);
        }
        waitingMove();
        manual.allowPreemption();

        manual.submit(service("urgent", 1, sized(6_000)).withPriority(90));

        assertEquals(List.of("d"), manual.nodesOf("urgent"));
        assertEquals(List.of("c"), manual.nodesOf("minor-c"));
    }
}
