package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.DrainObstacle;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.reason.ReasonCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A drain moves services: it secures the place of each successor first, and says what it waits for. */
final class DrainMovesTest extends MoveScene {
    private static final Duration MOMENT = Duration.ofSeconds(10);

    private void drain(String nodeId) {
        manual.must(engine().drain(nodeId, DrainSpec.within(Duration.ofHours(1))));
        idle(MOMENT);
    }

    private void exclude(String... nodeIds) {
        for (String nodeId : nodeIds) {
            manual.must(engine().setEligibility(nodeId, Eligibility.INELIGIBLE));
        }
    }

    private List<String> nodesOf(String job) {
        return manual.live(job).stream().map(Allocation::nodeId).toList();
    }

    private List<ReasonCode> obstacles(String nodeId) {
        return engine().view().drainObstacles(nodeId).stream()
                .map(obstacle -> obstacle.codedReason().code())
                .toList();
    }

    @Test
    void startsTheSuccessorFirst() {
        exclude("c", "d");
        adopt(service("web", 1, task()), "a");
        Allocation predecessor = live("web", 0);

        drain("a");
        assertEquals(List.of("a", "b"), nodesOf("web"));
        assertEquals(List.of(ReasonCode.SUCCESSOR_STARTING), obstacles("a"));
        startOn("b");

        assertEquals(List.of("b"), nodesOf("web"));
        assertEquals(
                StopCause.DRAINED,
                engine().view()
                        .allocation(predecessor.id())
                        .orElseThrow()
                        .status()
                        .cause());
        assertEquals(List.of(), engine().view().moves());
    }

    @Test
    void movesAsManyAtATimeAsTheJobAllows() {
        exclude("c", "d");
        adopt(service("web", 3, task()), "a", "a", "a");
        drain("a");
        for (int movedCount = 0; movedCount < 3; movedCount++) {
            assertEquals(movedCount + 1, on("b").size());
            startOn("b");
            idle(MOMENT);
        }
        assertEquals(List.of("b", "b", "b"), nodesOf("web"));
    }

    @Test
    void keepsAServiceWithoutAPlaceUntilTheDeadline() {
        adopt(only("a", single("web", 1, task())), "a");

        drain("a");
        idle(Duration.ofMinutes(59));

        assertEquals(List.of("a"), nodesOf("web"));
        DrainObstacle obstacle = engine().view().drainObstacles("a").get(0);
        assertEquals(live("web", 0).id(), obstacle.allocation());
        assertTrue(obstacle.reason().startsWith("no node can take its successor: node b refuses"), obstacle.reason());
        idle(Duration.ofMinutes(1));
        assertEquals(List.of(), nodesOf("web"));
    }

    @Test
    void stopsFirstOnceANodeHasJoined() {
        exclude("b", "c", "d");
        adopt(single("web", 1, task()), "a");
        drain("a");
        assertEquals(List.of(ReasonCode.NO_OTHER_NODE), obstacles("a"));

        manual.register(node("e"));
        idle(MOMENT);

        assertEquals(List.of("e"), nodesOf("web"));
    }

    @Test
    void namesAFailedMoveThatWouldHaveMadeRoom() {
        exclude("d");
        adopt(service("large", 1, sized(6_000)), "a");
        adopt(service("small", 1, sized(3_000)), "b");
        adopt(only("c", service("pinned", 1, sized(3_000))), "c");
        drain("a");
        manual.report(
                manual.live("small").stream()
                        .filter(row -> row.nodeId().equals("c"))
                        .toList(),
                id -> AllocationReport.failed(id, "no such image"));
        idle(Duration.ofMinutes(2));

        String reason = engine().view().drainObstacles("a").getFirst().reason();

        assertTrue(
                reason.endsWith("; job small cannot make room by moving to node c, where its successor has failed"),
                reason);
    }

    @Test
    void namesNoFailedMoveOfAJobThatIsNotInTheWay() {
        exclude("c", "d");
        adopt(service("large", 1, sized(6_000)), "a");
        adopt(only("b", service("pinned", 1, sized(5_000))), "b");
        adopt(service("small", 1, sized(100)), "a");
        drain("a");
        manual.report(
                manual.live("small").stream()
                        .filter(row -> row.nodeId().equals("b"))
                        .toList(),
                id -> AllocationReport.failed(id, "no such image"));
        idle(Duration.ofMinutes(2));

        DrainObstacle obstacle = engine().view().drainObstacles("a").stream()
                .filter(each -> each.allocation().equals(live("large", 0).id()))
                .findFirst()
                .orElseThrow();

        assertEquals(ReasonCode.NO_PLACE, obstacle.codedReason().code());
        assertFalse(obstacle.reason().contains("small"), obstacle.reason());
    }

    @Test
    void movesAnotherServiceToMakeRoom() {
        exclude("d");
        adopt(service("large", 1, sized(6_000)), "a");
        adopt(service("small", 2, sized(3_000)), "b", "c");

        drain("a");
        assertEquals(List.of("a"), nodesOf("large"));
        for (int round = 0; round < 2; round++) {
            manual.start("small");
            manual.start("large");
            idle(MOMENT);
        }

        assertEquals(1, nodesOf("small").stream().distinct().count());
        assertEquals(List.of(), on("a"));
        assertEquals(1, nodesOf("large").size());
    }

    @Test
    void getsTheRoomThatBatchWorkFreesInSpiteOfABacklog() {
        exclude("c", "d");
        adopt(service("web", 1, sized(6_000)).withPriority(80), "a");
        manual.submit(batch("sum", 20, sized(4_000)));
        drain("a");
        assertEquals(List.of(ReasonCode.TARGET_AWAITS_UNLIMITED_WORK), obstacles("a"));

        for (Allocation row : on("b")) {
            manual.report(List.of(row), AllocationReport::complete);
            idle(MOMENT);
        }

        assertEquals(List.of("a", "b"), nodesOf("web"));
    }

    @Test
    void dropsAWaitingMoveWithItsCancellation() {
        exclude("c", "d");
        adopt(service("web", 1, sized(6_000)), "a");
        manual.submit(batch("sum", 1, sized(4_000)));
        drain("a");

        manual.must(engine().cancelDrain("a", true));
        manual.report(on("b"), AllocationReport::complete);
        idle(MOMENT);

        assertEquals(List.of("a"), nodesOf("web"));
    }

    /** The node that it leaves is not draining, and yet its drain has not been canceled. */
    @Test
    void makesRoomWithAReplicaThatHasToStopFirst() {
        exclude("d");
        adopt(service("large", 1, sized(6_000)), "a");
        adopt(single("small", 2, sized(3_000)), "b", "c");

        drain("a");
        for (int round = 0; round < 3; round++) {
            List<Allocation> stopped = engine().view().allocations(JobKey.of("small")).stream()
                    .filter(row ->
                            row.isServerTerminal() && !row.status().client().isTerminal())
                    .toList();
            manual.report(stopped, AllocationReport::complete);
            manual.start("small");
            manual.start("large");
            idle(MOMENT);
        }

        assertEquals(1, nodesOf("small").stream().distinct().count());
        assertEquals(List.of(), on("a"));
    }

    @Test
    void triesAnotherNodeAfterASuccessorHasFailed() {
        exclude("d");
        adopt(service("web", 1, task()), "a");
        drain("a");
        String first = nodesOf("web").get(1);

        failOn(first);
        assertEquals(List.of(ReasonCode.SUCCESSOR_FAILED_WITH), obstacles("a"));
        idle(MOMENT);

        assertEquals("a", nodesOf("web").get(0));
        assertNotEquals(first, nodesOf("web").get(1));
    }

    @Test
    void stopsNoServingReplicaWhileAnotherIsDown() {
        adopt(single("web", 2, task()), "a", "b");
        manual.report(on("b"), id -> new AllocationReport(id, ClientStatus.RUNNING, Health.UNHEALTHY));

        drain("a");

        assertEquals(List.of("a", "b"), nodesOf("web"));
        assertEquals(List.of(ReasonCode.MAX_PARALLEL), obstacles("a"));
    }

    @Test
    void startsASuccessorFirstAlthoughAnotherReplicaIsDown() {
        adopt(service("web", 2, task()), "a", "b");
        manual.report(on("b"), id -> new AllocationReport(id, ClientStatus.RUNNING, Health.UNHEALTHY));

        drain("a");

        assertEquals(3, nodesOf("web").size());
    }

    @Test
    void takesTheReplicaThatIsDownFirst() {
        adopt(service("web", 2, task()), "a", "a");
        Allocation serving = live("web", 0);
        manual.report(List.of(live("web", 1)), id -> new AllocationReport(id, ClientStatus.RUNNING, Health.UNHEALTHY));

        drain("a");

        assertEquals(List.of(serving), on("a"));
        assertEquals(2, nodesOf("web").size());
    }

    @Test
    void keepsTheVersionThatServesAfterAFailedDeployment() {
        adopt(Job.of("web", TaskGroup.of("g", 2, sized(100)).withUpdate(Update.DEFAULT)), "a", "b");
        manual.submit(Job.of("web", TaskGroup.of("g", 2, sized(200)).withUpdate(Update.DEFAULT)));
        manual.must(engine().fail(JobKey.of("web")));

        drain("b");
        manual.start("web");

        assertNotEquals("b", live("web", 1).nodeId());
        assertEquals(100, live("web", 1).resources().cpuMhz());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void keepsTheVersionThatServesAtTheDeadline(boolean isPaused, boolean hasRoomAtOnce) {
        exclude("c", "d");
        Job first =
                movingAtOnce(0, Job.of("web", TaskGroup.of("g", 2, sized(100)).withUpdate(Update.DEFAULT)));
        adopt(first, "a", "b");
        manual.submit(first.withGroups(List.of(first.groups().getFirst().withTasks(List.of(sized(200))))));
        manual.must(isPaused ? engine().pause(first.key()) : engine().fail(first.key()));
        manual.must(engine().setEligibility("a", hasRoomAtOnce ? Eligibility.ELIGIBLE : Eligibility.INELIGIBLE));

        manual.must(engine().drain("b", DrainSpec.within(MOMENT)));
        idle(Duration.ofMinutes(1));
        manual.must(engine().setEligibility("a", Eligibility.ELIGIBLE));
        idle(MOMENT);

        assertEquals("a", live("web", 1).nodeId());
        assertEquals(100, live("web", 1).resources().cpuMhz());
    }

    @Test
    void restartsAGangOnlyOnceItsMemberHasAPlace() {
        exclude("c", "d");
        Job gang = service("web", 2, sized(6_000)).withAllAtOnce(true);
        manual.submit(gang.withMeta(new TreeMap<>(Map.of("steppe_on_member_loss", "restart"))));
        manual.start("web");
        List<Allocation> members = manual.live("web");
        drain("a");
        assertEquals(members, manual.live("web"));

        manual.register(node("e"));
        idle(MOMENT);

        assertEquals(Set.of("b", "e"), Set.copyOf(nodesOf("web")));
        assertTrue(manual.live("web").stream().noneMatch(members::contains));
    }

    @Test
    void takesATurnOfTheDeploymentToWhichItsSuccessorBelongs() {
        adopt(Job.of("web", TaskGroup.of("g", 2, sized(100)).withUpdate(Update.DEFAULT)), "a", "b");
        manual.submit(Job.of("web", TaskGroup.of("g", 2, sized(200)).withUpdate(Update.DEFAULT)));
        manual.must(engine().pause(JobKey.of("web")));
        manual.start("web");
        exclude("b");
        manual.must(engine().move(live("web", 0).id(), "c"));
        manual.start("web");
        drain("c");

        manual.must(engine().resume(JobKey.of("web")));

        assertEquals(100, live("web", 1).resources().cpuMhz());
    }

    @Test
    void beginsNoFurtherMoveAfterItsCancellation() {
        adopt(service("web", 2, task()), "a", "a");
        drain("a");

        manual.must(engine().cancelDrain("a", true));
        manual.start("web");
        idle(MOMENT);

        assertEquals(1, on("a").size());
        assertEquals(2, nodesOf("web").size());
    }

    /** The move has begun, as its replica is down, but no plan has placed the successor. */
    @Test
    void stopsNothingAfterItsCancellation() {
        adopt(service("web", 2, task()), "a", "b");
        manual.report(
                on("a"), id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
        pausePlanning(true);
        drain("a");

        manual.must(engine().cancelDrain("a", true));
        pausePlanning(false);
        idle(MOMENT);

        assertEquals(List.of("a", "b"), nodesOf("web"));
    }

    private void pausePlanning(boolean isPaused) {
        SchedulerConfig config = SchedulerConfig.DEFAULT;
        manual.must(engine().configure(
                        new SchedulerConfig(config.algorithm(), config.preemption(), false, false, isPaused)));
    }

    @Test
    void neitherBlocksARebalancingNorEndsWithItsCancellation() {
        adopt(service("web", 1, task()), "a");
        adopt(service("api", 1, task()), "b");
        drain("a");

        rebalance(move("api", 0, "d"));
        manual.must(engine().cancelMoves());

        assertEquals("moving moving", states());
        assertEquals(2, nodesOf("web").size());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void namesTheDrainForWhichAnUpdateWaits(int canaryCount) {
        exclude("b", "c", "d");
        Update update = Update.DEFAULT.withCanary(canaryCount, false);
        adopt(Job.of("web", TaskGroup.of("g", 2, sized(100)).withUpdate(update)), "a", "a");
        drain("a");

        manual.submit(Job.of("web", TaskGroup.of("g", 2, sized(200)).withUpdate(update)));

        assertEquals(
                List.of("room on another node, as its own is draining"),
                engine().state(JobKey.of("web")).orElseThrow().waits().stream()
                        .map(wait -> wait.codedReason().text())
                        .toList());
        assertEquals(List.of(JobState.Reason.CAPACITY), manual.reasons("web"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsAHealthyCanaryOnlyWhileItsGroupHasLostReplicas(boolean hasLost) {
        Update update = Update.DEFAULT.withCanary(1, false);
        exclude("b", "c", "d");
        manual.submit(Job.of("web", TaskGroup.of("g", 2, sized(100)).withUpdate(update)));
        startOn("a");
        exclude("a");
        manual.must(engine().setEligibility("b", Eligibility.ELIGIBLE));
        manual.submit(Job.of("web", TaskGroup.of("g", 2, sized(200)).withUpdate(update)));
        startOn("b");
        exclude("b");
        if (hasLost) {
            manual.must(engine().down("a"));
        }

        drain("b");

        assertEquals(hasLost ? List.of("b") : List.of("a", "a"), nodesOf("web"));
    }

    @Test
    void saysThatBatchWorkRunsToItsEnd() {
        adopt(batch("sum", 1, task()), "a");
        assertEquals(List.of(), obstacles("a"));
        drain("a");
        assertEquals(List.of(ReasonCode.RUNS_TO_ITS_END), obstacles("a"));
    }
}
