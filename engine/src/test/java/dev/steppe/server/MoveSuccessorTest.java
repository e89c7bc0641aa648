package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.quota.QuotaLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No move stops an allocation without a successor, whatever happens while it is under way. */
final class MoveSuccessorTest extends MoveScene {
    private static final JobKey WEB = JobKey.of("web");

    /** web[0] runs on a, and its successor is pending on d; web[1] runs on b. */
    private Allocation pair() {
        adopt(service("web", 2, task()), "a", "b");
        Allocation predecessor = live("web", 0);
        rebalance(move("web", 0, "d"));
        assertEquals(List.of("a", "b", "d"), manual.nodesOf("web"));
        return predecessor;
    }

    private StopCause causeOf(Allocation row) {
        return engine().view().allocation(row.id()).orElseThrow().status().cause();
    }

    @Test
    void stopsThePredecessorOnlyOnceTheSuccessorIsHealthy() {
        Allocation predecessor = pair();
        assertEquals(List.of(), engine().view().startsAfter(on("d").get(0).id()));
        manual.report(
                on("d"), id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN));
        manual.must(engine().evaluate(WEB, false));
        assertEquals("moving", states());
        assertEquals(List.of("a", "b", "d"), manual.nodesOf("web"));

        startOn("d");

        assertEquals("done", states());
        assertEquals(List.of("b", "d"), manual.nodesOf("web"));
        assertEquals(StopCause.MOVED, causeOf(predecessor));
    }

    @Test
    void countsTheHealthyDeadlineFromThePlacementOfTheSuccessor() {
        pair();

        idle(Duration.ofSeconds(200));
        manual.report(
                on("d"), id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN));
        idle(Duration.ofSeconds(90));
        assertEquals("moving", states());
        idle(Duration.ofSeconds(15));
        assertEquals("failed", states());
    }

    @ParameterizedTest
    @CsvSource({
        "fails, failed, its successor has failed: no such image",
        "sickens, failed, its successor is unhealthy",
        "is lost, failed, its successor was lost with its node",
        "is removed, failed, its successor was lost with its node",
        "is evicted, failed, its successor was evicted",
        "is late, failed, its successor was not healthy within the healthy_deadline",
        "is drained, skipped, its successor has to leave node d"
    })
    void keepsThePredecessorIfTheSuccessor(String fate, String state, String reason) {
        Allocation predecessor = pair();
        switch (fate) {
            case "fails" -> failOn("d");
            case "sickens" ->
                manual.report(
                        on("d"),
                        id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
            case "is lost" -> manual.must(engine().down("d"));
            case "is removed" -> manual.must(engine().removeNode("d"));
            case "is evicted" -> {
                manual.allowPreemption();
                manual.submit(only("d", service("urgent", 1, sized(8_000))).withPriority(90));
            }
            case "is late" -> idle(Duration.ofSeconds(305));
            default -> manual.must(engine().drain("d", DrainSpec.withoutDeadline()));
        }
        if (!engine().view().stoppingOn("d").isEmpty()) {
            manual.report(engine().view().stoppingOn("d"), AllocationReport::complete);
        }
        idle(Duration.ofMinutes(1));

        assertEquals(state, states());
        assertEquals(reason, reason(0));
        assertEquals(List.of("a", "b"), manual.nodesOf("web"));
        assertEquals(3, engine().view().allocations(WEB).size(), "nothing is rescheduled");
        assertEquals(Optional.of(JobState.CONVERGED), engine().state(WEB));

        failOn("a");
        idle(Duration.ofMinutes(1));
        assertEquals(predecessor.id(), live("web", 0).previous(), "the predecessor is rescheduled like any other");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fails", "is lost", "is evicted", "is forced out"})
    void letsTheSuccessorTakeOverIfThePredecessor(String fate) {
        pair();
        switch (fate) {
            case "fails" -> failOn("a");
            case "is lost" -> manual.must(engine().down("a"));
            case "is evicted" -> {
                manual.allowPreemption();
                manual.submit(only("a", service("urgent", 1, sized(8_000))).withPriority(90));
            }
            default -> manual.must(engine().drain("a", DrainSpec.atOnce()));
        }
        idle(Duration.ofMinutes(1));
        assertEquals("moving", states());
        assertEquals(List.of("b", "d"), manual.nodesOf("web"));

        startOn("d");

        assertEquals("done", states());
    }

    @Test
    void letsADrainOfTheSourceWaitForTheSuccessor() {
        pair();
        manual.must(engine().drain("a", DrainSpec.withoutDeadline()));
        idle(Duration.ofSeconds(10));
        assertEquals(List.of("a", "b", "d"), manual.nodesOf("web"));
    }

    @Test
    void replacesALostSiblingBesideAPair() {
        pair();
        manual.must(engine().down("b"));
        assertEquals(3, manual.live("web").size());
        assertEquals("moving", states());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopsBothWithTheirJob(boolean purges) {
        pair();
        manual.must(engine().stop(WEB, purges));
        assertEquals(List.of(), on("a"));
        assertEquals(List.of(), on("d"));
        assertFalse(states().contains("ing"));
    }

    @Test
    void beginsAgainAfterScalingHasLeftTheAllocationInPlace() {
        pair();
        manual.must(engine().scale(WEB, "g", 1));
        assertEquals("moving", states());
        assertEquals(List.of("a", "d"), manual.nodesOf("web"));
        startOn("d");
        assertEquals(List.of("d"), manual.nodesOf("web"));
    }

    @Test
    void givesWayToAnUpdateThatReplacesTheAllocation() {
        pair();
        Allocation successor = on("d").get(0);
        manual.submit(service("web", 2, sized(200)));
        assertEquals("skipped", states());
        assertEquals(StopCause.MOVE_GIVEN_UP, causeOf(successor));
        assertEquals(2, manual.live("web").size());
    }

    @Test
    void aCollectionAfterAFailedMoveDoesNotEndTheWaitForALostClient() {
        Allocation predecessor = pair();
        failOn("d");
        assertEquals("failed", states());
        TaskGroup group = service("web", 2, task()).groups().get(0);
        Disconnect fenced = new Disconnect(0, 600_000, true, Disconnect.Keep.BEST_SCORE);
        manual.submit(Job.of("web", group.withPolicies(group.policies().withDisconnect(fenced))));
        manual.must(engine().down("a"));

        assertTrue(engine().collect());
        idle(Duration.ofMinutes(5));

        assertEquals(List.of("b"), manual.nodesOf("web"));
        idle(Duration.ofMinutes(10));
        assertEquals(predecessor.id(), live("web", 0).previous());
    }

    @Test
    void goesOnAfterARestartAndACancellation(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory));
        pair();
        manual.must(engine().cancelMoves());
        manual.restartFromSnapshot();
        assertEquals("moving", states());
        startOn("d");
        assertEquals("done", states());
        assertEquals(List.of("b", "d"), manual.nodesOf("web"));
    }

    @Test
    void countsAPairOnceForDistinctProperty() {
        manual.register(
                node("e").withMeta("rack", "1"),
                node("f").withMeta("rack", "1"),
                node("g").withMeta("rack", "1"),
                node("h").withMeta("rack", "1"));
        Constraint twoInARack = new Constraint("${meta.rack}", "distinct_property", "2");
        adopt(service("web", 2, task()).withConstraints(List.of(twoInARack)), "e", "f");
        rebalance(move("web", 0, "g"));
        assertEquals(List.of("e", "f", "g"), manual.nodesOf("web"));

        manual.must(engine().down("f"));

        assertEquals(3, manual.live("web").size());
    }

    @Test
    void countsAPairOnceForASpread() {
        Job web = service("web", 3, task());
        manual.register(
                node("e").withMeta("zone", "1"),
                node("f").withMeta("zone", "1"),
                node("g").withMeta("zone", "2"),
                node("h").withMeta("zone", "2"));
        Job spread = web.withGroups(List.of(web.groups().get(0).withCount(2).withSpread("${meta.zone}")))
                .withConstraints(List.of(new Constraint("${meta.zone}", "is_set", "")));
        adopt(spread, "e", "f");
        rebalance(move("web", 0, "g"));

        manual.must(engine().down("f"));

        assertEquals(List.of("e", "g", "e"), manual.nodesOf("web"), "zone 1 is about to have none");
    }

    @Test
    void stopsFirstAndInOneEntryIfTheJobAllowsOnlyOne() {
        adopt(single("web", 2, task()), "a", "b");
        Allocation predecessor = live("web", 0);
        rebalance(move("web", 0, "d"));

        Allocation successor = on("d").get(0);
        assertEquals(List.of("b", "d"), manual.nodesOf("web"));
        assertEquals(
                successor.createIndex(),
                engine().view().allocation(predecessor.id()).orElseThrow().modifyIndex());
        assertEquals(List.of(predecessor.id()), engine().view().startsAfter(successor.id()));
        assertEquals("moving", states());
        failOn("d");
        assertEquals("failed", states());
    }

    @Test
    void replacesAFailedSuccessorAtOnceAlthoughItsJobNeverReschedules() {
        Job job = single("web", 2, task());
        adopt(job.withGroups(List.of(job.groups().get(0).withReschedule(Reschedule.NEVER))), "a", "b");
        rebalance(move("web", 0, "d"));
        manual.report(engine().view().stoppingOn("a"), AllocationReport::complete);
        failOn("d");

        assertEquals("failed", states());
        assertEquals(2, manual.live("web").size());
        assertEquals(List.of(), on("d"));
    }

    @Test
    void makesAnOutageOnlyIfThePlanNamesIt() {
        adopt(single("web", 1, task()), "a");
        List<Move> moves = List.of(move("web", 0, "d"));
        manual.must(engine().rebalance(moves));
        assertEquals("skipped", states());
        assertTrue(reason(0).contains("the only allocation"), reason(0));
        assertEquals(List.of("a"), manual.nodesOf("web"));

        manual.must(engine().rebalance(new MovePlan(moves, true, "", moves, null, List.of())));

        assertEquals(List.of("d"), manual.nodesOf("web"));
    }

    @Test
    void stopsFirstIfTheQuotaHasNoRoomForBoth() {
        manual.must(engine().putQuota("small", QuotaLimit.of(200, 1_000)));
        manual.must(engine().assignQuota("default", "small"));
        adopt(service("web", 2, task()), "a", "b");
        rebalance(move("web", 0, "d"));
        assertEquals(List.of("b", "d"), manual.nodesOf("web"));
    }

    @Test
    void takesTurnsForTheRestOfAQuota() {
        manual.must(engine().putQuota("small", QuotaLimit.of(300, 1_000)));
        manual.must(engine().assignQuota("default", "small"));
        adopt(service("web", 1, task()), "a");
        adopt(service("api", 1, task()), "a");
        rebalance(move("web", 0, "d"), move("api", 0, "d"));
        assertEquals(
                List.of("moving", "waiting"),
                Stream.of(states().split(" ", -1)).sorted().toList());
        startOn("d");
        startOn("d");
        assertEquals("done done", states());
    }

    @Test
    void waitsUntilAnEarlierMoveHasGivenBackItsPartOfALimit() {
        manual.must(engine().putLimit("seats", 3));
        adopt(service("web", 1, task().withLimit("seats", 1)), "a");
        adopt(service("api", 1, task().withLimit("seats", 1)), "a");
        rebalance(move("web", 0, "d"), move("api", 0, "c"));
        startOn("d");
        assertEquals("done waiting", states());

        manual.report(engine().view().stoppingOn("a"), AllocationReport::complete);

        assertEquals(List.of("a", "c"), manual.nodesOf("api"));
    }

    @Test
    void doesNotWaitForThePartOfALimitThatOverdueWorkKeeps() {
        manual.must(engine().putLimit("seats", 3));
        adopt(service("web", 2, task().withLimit("seats", 1)), "a", "b");
        TaskGroup timed = TaskGroup.of("g", 1, task().withLimit("seats", 1)).withMaxRunDuration(Duration.ofMinutes(1));
        manual.submit(only("c", Job.batch("late", timed)));
        manual.start("late");
        idle(Duration.ofMinutes(3));
        assertTrue(engine().view().stoppingOn("c").get(0).status().overdue());

        rebalance(move("web", 0, "d"));

        assertEquals("moving", states());
    }

    @Test
    void finishesTheMovesOfAnEarlierLevelAfterTheUpgrade(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory).maxLevel(3));
        adopt(service("web", 2, task()), "a", "a");
        rebalance(move("web", 0, "c"), move("web", 1, "d"));
        assertEquals(List.of("a", "c"), manual.nodesOf("web"), "below level 4 a move stops first");

        open(EngineConfig.builder().directory(directory));
        assertEquals("moving waiting", states());
        startOn("c");
        assertEquals(List.of("a", "c", "d"), manual.nodesOf("web"));
        startOn("d");

        assertEquals("done done", states());
    }

    @Test
    void checksEachMoveOfAnEarlierLevelOnTheStateOfItsTurn(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory).maxLevel(3));
        adopt(service("web", 2, task()), "a", "a");
        rebalance(move("web", 0, "c"), move("web", 1, "d"));
        manual.submit(only("d", service("filler", 1, sized(8_000))));

        startOn("c");

        assertEquals("done skipped", states());
        assertEquals(List.of("a", "c"), manual.nodesOf("web"));
    }
}
