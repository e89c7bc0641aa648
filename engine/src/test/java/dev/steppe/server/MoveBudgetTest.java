package dev.steppe.server;

import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineAnswer;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves, drains and updates share the budget of a job, and few moves go to one node at a time. */
final class MoveBudgetTest extends MoveScene {
    private static Job rolling(int cpuMhz, int maxParallel) {
        return Job.of(
                "web",
                TaskGroup.of("g", 4, sized(cpuMhz))
                        .withUpdate(Update.DEFAULT.toBuilder()
                                .maxParallel(maxParallel)
                                .build()));
    }

    private long healthyCount() {
        return manual.live("web").stream()
                .filter(row -> row.status().health() == Allocation.Health.HEALTHY)
                .count();
    }

    @Test
    void letsADrainWaitForAMove() {
        adopt(service("web", 2, task()), "a", "b");
        rebalance(move("web", 0, "d"));
        manual.must(engine().drain("b", DrainSpec.withoutDeadline()));
        idle(Duration.ofSeconds(10));
        assertEquals(1, on("b").size());
        assertEquals(3, manual.live("web").size());

        startOn("d");
        idle(Duration.ofSeconds(5));
        manual.start("web");

        assertEquals(List.of(), on("b"));
    }

    @Test
    void letsADrainWaitForTheUnhealthySuccessorOfAMoveUntilItsDeadline() {
        adopt(single("web", 2, task()), "a", "b");
        rebalance(move("web", 0, "d"));
        manual.report(
                on("d"), id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
        manual.must(engine().drain("b", DrainSpec.within(Duration.ofSeconds(30))));
        idle(Duration.ofSeconds(20));
        assertEquals(1, on("b").size());
        idle(Duration.ofSeconds(20));
        assertEquals(List.of(), on("b"));
    }

    @ParameterizedTest
    @CsvSource({"drain, 1", "drain, 2", "move, 1", "move, 2"})
    void countsAStartingSuccessorAgainstAnUpdate(String cause, int maxParallel) {
        adopt(rolling(100, maxParallel), "a", "a", "a", "b");
        if (cause.equals("drain")) {
            manual.must(engine().drain("b", DrainSpec.atOnce()));
        } else {
            manual.must(engine().move(live("web", 3).id(), "d"));
        }
        assertEquals(3, healthyCount());

        manual.submit(rolling(200, maxParallel));

        assertEquals(4 - maxParallel, healthyCount());
        IntStream.range(0, 4).forEach(round -> manual.start("web"));
        assertTrue(manual.live("web").stream().allMatch(row -> row.resources().cpuMhz() == 200));
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void countsAStartingSuccessorThatIsUpdatedInPlace(int maxParallel) {
        adopt(rolling(100, maxParallel), "a", "a", "a", "b");
        manual.must(engine().move(live("web", 3).id(), "d"));

        manual.submit(only("d", rolling(100, maxParallel)));

        assertEquals(4 - maxParallel, healthyCount());
        IntStream.range(0, 4).forEach(round -> manual.start("web"));
        assertEquals(4, on("d").size());
    }

    private void report(Allocation row, Allocation.ClientStatus status, Allocation.Health health) {
        manual.report(List.of(row), id -> new AllocationReport(id, status, health));
    }

    private void collectLater() {
        idle(Duration.ofHours(2));
        assertTrue(engine().collect());
        idle(Duration.ofSeconds(5));
    }

    /** Returns the predecessor, which has ended. */
    private Allocation moveToAnUnhealthySuccessor(int ordinal) {
        Allocation predecessor = live("web", ordinal);
        manual.must(engine().move(predecessor.id(), "d"));
        report(predecessor, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN);
        report(live("web", ordinal), Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY);
        return predecessor;
    }

    @Test
    void replacesAnUnhealthySuccessorFirstAlsoAfterACollection() {
        adopt(rolling(100, 1), "a", "a", "a", "b");
        Allocation predecessor = moveToAnUnhealthySuccessor(3);
        collectLater();

        manual.submit(rolling(200, 1));

        assertEquals(3, healthyCount());
        collectLater();
        assertNull(engine().view().allocation(predecessor.id()).orElse(null));
    }

    @Test
    void doesNotTakeARescheduledAllocationForASuccessorAfterACollection() {
        adopt(rolling(100, 1), "a", "a", "a", "b");
        moveToAnUnhealthySuccessor(3);
        Allocation failed = live("web", 0);
        report(failed, Allocation.ClientStatus.FAILED, Allocation.Health.UNKNOWN);
        idle(Duration.ofMinutes(5));
        Allocation rescheduled = live("web", 0);
        report(rescheduled, Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN);
        collectLater();
        assertNull(engine().view().allocation(failed.id()).orElse(null));

        manual.submit(rolling(200, 1));

        assertEquals(rescheduled.id(), live("web", 0).id());
        assertEquals(200, live("web", 3).resources().cpuMhz());
    }

    @Test
    void letsADrainWaitForAnUnhealthySuccessorAlsoAfterACollection() {
        adopt(single("web", 2, task()), "a", "b");
        moveToAnUnhealthySuccessor(0);
        collectLater();

        manual.must(engine().drain("b", DrainSpec.withoutDeadline()));
        idle(Duration.ofSeconds(20));

        assertEquals(1, on("b").size());
    }

    @Test
    void keepsTheBudgetWhenADrainAndAnUpdateBeginTogether() {
        adopt(rolling(100, 1), "a", "a", "a", "b");
        CompletableFuture<EngineAnswer> drain = engine().drain("b", DrainSpec.withoutDeadline());
        manual.submit(rolling(200, 1));
        manual.must(drain);
        for (int round = 0; round < 6; round++) {
            idle(Duration.ofSeconds(10));
            assertTrue(healthyCount() >= 3);
            manual.start("web");
        }
        assertEquals(List.of(), on("b"));
    }

    @Test
    void keepsTheBudgetWhenAnUpdateFindsTheMarkOfADrainThatHasEnded() {
        adopt(rolling(100, 1), "a", "a", "a", "b");
        SchedulerConfig planning = SchedulerConfig.DEFAULT;
        manual.must(engine().configure(
                        new SchedulerConfig(planning.algorithm(), planning.preemption(), false, false, true)));
        manual.must(engine().drain("b", DrainSpec.withoutDeadline()));
        idle(Duration.ofSeconds(5));
        manual.must(engine().setEligibility("b", Eligibility.ELIGIBLE));
        manual.submit(rolling(200, 1));

        manual.must(engine().configure(planning));

        for (int round = 0; round < 6; round++) {
            idle(Duration.ofSeconds(10));
            assertTrue(healthyCount() >= 3);
            manual.start("web");
        }
        assertTrue(manual.live("web").stream().allMatch(row -> row.resources().cpuMhz() == 200));
    }

    @Test
    void movesTheGroupsOfAJobOneAfterAnother() {
        Job zk = Job.of("zk", TaskGroup.of("g", 1, task()), TaskGroup.of("h", 1, task()));
        manual.must(engine().adopt(List.of(Assignment.of(zk, "g", 0, "a"), Assignment.of(zk, "h", 0, "b"))));
        rebalance(move("zk", 0, "c"), new Move(on("b").get(0).slot(), "b", "d"));
        assertEquals("moving waiting", states());
        assertTrue(reason(1).startsWith("the groups of a job move one after another, and group g"), reason(1));
        startOn("c");
        assertEquals("done moving", states());
    }

    @Test
    void movesTheUnhealthyAllocationForWhichEarlierMovesWait() {
        adopt(service("web", 2, task()), "a", "b");
        manual.report(
                on("b"), id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
        rebalance(move("web", 0, "c"), move("web", 1, "d"));
        assertEquals("waiting moving", states());
    }

    private void moveSinglesTo(int count, String nodeId) {
        manual.must(engine().adopt(IntStream.range(0, count)
                .mapToObj(i -> Assignment.of(service("s" + i, 1, task()), "g", 0, "a"))
                .toList()));
        rebalance(IntStream.range(0, count)
                .mapToObj(i -> move("s" + i, 0, nodeId))
                .toArray(Move[]::new));
    }

    @Test
    void sendsFewMovesToOneNodeAndHaltsThemAfterFailures() {
        moveSinglesTo(7, "d");
        assertEquals("moving moving moving waiting waiting waiting waiting", states());
        assertEquals("3 moves to node d are under way", reason(3));

        failOn("d");

        assertEquals("failed failed failed moving moving skipped skipped", states());
        assertEquals("moves to node d are halted: 3 have failed in a row", reason(6));
        assertEquals(7, on("a").size());
    }

    @Test
    void haltsNothingForFailuresBetweenSuccesses() {
        moveSinglesTo(10, "d");
        for (int i = 0; i < 8; i++) {
            List<Allocation> successor = manual.live("s" + i).subList(1, 2);
            manual.report(successor, i % 3 == 2 ? AllocationReport::running : id -> AllocationReport.failed(id, "no"));
        }
        assertFalse(states().contains("skipped"));
    }

    @Test
    void haltsAfterFailuresInARowAlthoughAnEarlierMoveHasSucceeded() {
        moveSinglesTo(9, "d");
        manual.report(manual.live("s0").subList(1, 2), AllocationReport::running);

        for (int i = 1; i <= 3; i++) {
            manual.report(manual.live("s" + i).subList(1, 2), id -> AllocationReport.failed(id, "no"));
        }

        assertEquals("done failed failed failed moving moving skipped skipped skipped", states());
    }
}
