package dev.steppe.server;

import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Later plans remember the node on which successors have failed. The services s0 to s11 begin on node a. */
final class FailingTargetTest extends MoveScene {
    private void adoptSingles() {
        manual.must(engine().adopt(IntStream.range(0, 12)
                .mapToObj(i -> Assignment.of(service("s" + i, 1, task()), "g", 0, "a"))
                .toList()));
    }

    private void moveToD(int... numbers) {
        rebalance(IntStream.of(numbers).mapToObj(i -> move("s" + i, 0, "d")).toArray(Move[]::new));
    }

    private MovePlan plan() {
        manual.pass(1_000);
        return manual.done(engine().planMoves(RebalanceGoal.even(), 100));
    }

    private boolean plansMovesToD() {
        return plan().moves().stream().anyMatch(move -> move.toNodeId().equals("d"));
    }

    private void failThreeAtTheirStart() {
        adoptSingles();
        moveToD(0, 1, 2);
        failOn("d");
        assertEquals("failed failed failed", states());
    }

    @Test
    void plansNoMoveToTheNodeAlsoAfterAnElectionAndAnotherPlan(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        failThreeAtTheirStart();
        rebalance(move("s3", 0, "b"));
        startOn("b");
        manual.restart();
        manual.pass(3_600_000);

        assertFalse(plansMovesToD());
        assertFalse(plan().moves().isEmpty());
        assertTrue(plan().summary().contains("no move goes to node d"), plan()::summary);
        moveToD(4);
        assertEquals("skipped", states());
        assertEquals("successors have failed on node d", reason(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void forgetsTheFailuresAfterADayOrOnceTheNodeWasIneligible(boolean isByOperator, @TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        failThreeAtTheirStart();
        manual.pass(Duration.ofHours(23).toMillis());
        assertFalse(plansMovesToD());

        if (isByOperator) {
            manual.must(engine().setEligibility("d", Eligibility.INELIGIBLE));
            manual.must(engine().setEligibility("d", Eligibility.ELIGIBLE));
        } else {
            manual.pass(Duration.ofHours(1).toMillis());
        }

        assertTrue(plansMovesToD());
        manual.restart();
        assertTrue(plansMovesToD(), "the next leader reads the failed moves again");
    }

    @ParameterizedTest
    @ValueSource(strings = {"election", "plan", "plan and election", "nothing"})
    void countsSuccessorsThatFailAMinuteAfterTheyWereHealthy(String meanwhile, @TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        adoptSingles();
        moveToD(0, 1, 2);
        startOn("d");
        assertEquals("done done done", states());
        if (meanwhile.startsWith("plan")) {
            rebalance(move("s3", 0, "b"));
        }
        if (meanwhile.endsWith("election")) {
            manual.restart();
        }
        idle(Duration.ofMinutes(1));

        failOn("d");

        assertFalse(plansMovesToD());
    }

    @Test
    void haltsAPlanWhoseEarlierSuccessorsFailBetweenSuccesses() {
        adoptSingles();
        moveToD(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
        startOn("d");
        for (int i = 0; i < 3; i++) {
            manual.report(manual.live("s" + i), id -> AllocationReport.failed(id, "out of memory"));
            manual.pass(1_000);
            manual.report(manual.live("s" + (3 + i)).subList(1, 2), AllocationReport::running);
            manual.pass(1_000);
        }

        assertEquals("done done done done done done moving moving skipped skipped skipped skipped", states());
    }

    @Test
    void countsAHealthySuccessorThatTurnsUnhealthyAgainstTheMovesOfItsJob() {
        adopt(service("web", 2, task()), "a", "a");
        rebalance(move("web", 0, "d"));
        startOn("d");
        manual.report(
                on("d"), id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
        startOn("d");
        manual.pass(1_000);

        rebalance(move("web", 1, "d"));

        assertEquals("skipped", states());
        MovePlan repair = manual.done(engine().planMoves(RebalanceGoal.repair(), 100));
        assertEquals(List.of(), repair.moves(), "the allocation that is there may stay");
    }

    @Test
    void blamesTheNodeForNoFailureThatComesMuchLater(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        adoptSingles();
        moveToD(0, 1, 2);
        startOn("d");
        idle(Duration.ofMinutes(16));

        failOn("d");

        assertFalse(plan().summary().contains("node d"), plan()::summary);
        manual.restart();
        assertFalse(plan().summary().contains("node d"), plan()::summary);
    }

    @Test
    void blamesTheNodeForNoFailureThatComesMuchLaterThanAnElection(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        adoptSingles();
        moveToD(0, 1, 2);
        startOn("d");
        assertEquals("done done done", states());
        rebalance(move("s3", 0, "b"));
        manual.restart();
        idle(Duration.ofMinutes(16));

        failOn("d");

        assertFalse(plan().summary().contains("node d"), plan()::summary);
    }

    @Test
    void blamesTheNodeForNoSuccessorThatWasLostWithIt() {
        adoptSingles();
        moveToD(0, 1, 2);
        manual.must(engine().down("d"));
        assertEquals("failed failed failed", states());
        manual.register(ManualEngine.node("d"));

        assertTrue(plansMovesToD());
    }

    @Test
    void closesTheNodeOnlyToAJobThatFailsAlone() {
        adopt(service("sick", 8, task()), "a", "a", "a", "a", "a", "a", "a", "a");
        rebalance(move("sick", 0, "d"), move("sick", 1, "d"), move("sick", 2, "d"));
        for (int i = 0; i < 3; i++) {
            failOn("d");
            manual.pass(1_000);
        }
        assertEquals("failed failed failed", states());
        assertFalse(plansMovesToD());

        adoptSingles();

        List<Move> toD = plan().moves().stream()
                .filter(move -> move.toNodeId().equals("d"))
                .toList();
        assertFalse(toD.isEmpty());
        assertTrue(toD.stream().noneMatch(move -> move.slot().job().id().equals("sick")), toD::toString);
    }

    @Test
    void keepsTheNodeOpenIfASuccessorHasStartedBetweenTheFailures() {
        adoptSingles();
        moveToD(0, 1);
        failOn("d");
        moveToD(2);
        startOn("d");
        moveToD(3);
        manual.report(manual.live("s3").subList(1, 2), id -> AllocationReport.failed(id, "no"));

        assertTrue(plansMovesToD());
    }
}
