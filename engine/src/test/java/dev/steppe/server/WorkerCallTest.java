package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.fsm.TimeLimits;
import dev.steppe.leader.Warnings;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Progress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code Engine.sync} answers and stores. */
final class WorkerCallTest {
    private static final long LONG_WAIT_MS = 60_000;

    private ManualEngine region = new ManualEngine();

    @AfterEach
    void close() {
        region.close();
    }

    private void reopen(EngineConfig.Builder config) {
        region.close();
        region = new ManualEngine(config);
    }

    /** A worker that is steered by hand. */
    private final class Session {
        private final WorkerRequest opening;
        private WorkerRequest last;
        private WorkerResponse response;

        Session(String nodeId, String id, AllocationReport... kept) {
            last = WorkerRequest.first(node(nodeId), id);
            response = send(last);
            assertEquals(Status.NO_SESSION, response.status(), response.message());
            assertEquals(Status.ACCEPTED, call(kept).status(), response.message());
            opening = last;
        }

        WorkerResponse call(AllocationReport... reports) {
            last = next(reports);
            response = send(last);
            return response;
        }

        WorkerRequest next(AllocationReport... reports) {
            return last.after(response, List.of(reports));
        }

        Start claim() {
            List<Start> starts = call().start();
            assertEquals(1, starts.size(), starts::toString);
            return starts.get(0);
        }
    }

    private WorkerResponse send(WorkerRequest request) {
        return region.done(region.engine.sync(request));
    }

    private CompletableFuture<WorkerResponse> waiting(WorkerRequest request) {
        CompletableFuture<WorkerResponse> future = region.engine.sync(request.withWaitMs(LONG_WAIT_MS));
        region.engine.runUntilIdle();
        assertFalse(future.isDone(), () -> future.join().toString());
        return future;
    }

    private static AllocationReport runs(Start start) {
        return new AllocationReport(start.id(), ClientStatus.RUNNING, Health.UNKNOWN);
    }

    private Allocation row(Start start) {
        return region.engine.view().allocation(start.id()).orElseThrow();
    }

    private long index() {
        return region.engine.view().index();
    }

    private static List<AllocationId> ids(WorkerResponse response) {
        return response.start().stream().map(Start::id).toList();
    }

    @Test
    void storesAClaimBeforeItOffersTheStart() {
        Session worker = new Session("a", "first");
        region.submit(batch("build", 1, task()));
        Start start = worker.claim();

        assertEquals("build.g[0]", start.slot().name());
        assertEquals(batch("build", 1, task()).groups().get(0), start.group());
        assertEquals(ClientStatus.RUNNING, row(start).status().client());
        assertEquals(WorkerResponse.UNLIMITED, worker.response.leaseMs());
        assertEquals(
                List.of(), worker.call(AllocationReport.complete(start.id())).start());
        assertEquals(Progress.Outcome.SUCCEEDED, region.progress("build").outcome());
    }

    @Test
    void stopsATaskAtItsTimeLimitAndGivesItsLicenceAwayOnlyAfterItsEnd() {
        Session worker = new Session("a", "first");
        region.must(region.engine.putLimit("licence", 1));
        TaskGroup group = TaskGroup.of("g", 1, task().withLimit("licence", 1));
        assertThrows(IllegalArgumentException.class, () -> group.withMaxRunDuration(Duration.ofNanos(1)));
        region.submit(Job.batch("build", group.withMaxRunDuration(Duration.ofSeconds(10))));
        Start start = worker.claim();
        region.submit(Job.batch("other", group));

        region.pass(10_000 + TimeLimits.SESSION_GRACE_MS);
        assertEquals(List.of(start.id()), worker.call(runs(start)).stop());

        region.pass(2 * 86_400_000L);
        assertTrue(region.engine.collect());
        for (int i = 0; i < 5; i++) {
            region.pass(100);
        }
        assertEquals(Progress.Outcome.FAILED, region.progress("build").outcome());
        assertEquals(List.of(), worker.call(runs(start)).start());
        assertEquals(List.of(), region.live("other"));

        worker.call(AllocationReport.complete(start.id()));
        assertEquals(1, region.live("other").size());
    }

    @Test
    void aDrainAwaitsOnlyTheEndOfWhatWasClaimed() {
        Session worker = new Session("a", "first");
        region.submit(batch("claimed", 1, task()));
        Start start = worker.claim();
        region.submit(batch("unclaimed", 1, task()));
        region.must(region.engine.drain("a", DrainSpec.atOnce()));
        region.pass(2_000);
        assertEquals(NodeRow.Eligibility.DRAINING, eligibilityOf("a"));

        worker.call(AllocationReport.complete(start.id()));
        region.pass(2_000);
        assertEquals(NodeRow.Eligibility.INELIGIBLE, eligibilityOf("a"));
    }

    @Test
    void endsAnAllocationThatWasStoppedBeforeItsClaim() {
        Session worker = new Session("a", "first");
        region.submit(batch("unclaimed", 1, task()));
        AllocationId id = region.live("unclaimed").get(0).id();
        region.must(region.engine.stop(JobKey.of("unclaimed")));
        assertEquals(
                List.of(id),
                region.engine.view().stoppingOn("a").stream()
                        .map(Allocation::id)
                        .toList());
        assertEquals(List.of(id), worker.call().stop());

        assertEquals(
                List.of(),
                worker.call(AllocationReport.ended(id, Allocation.Outcome.LOST)).stop());
        Allocation ended = region.engine.view().allocation(id).orElseThrow();
        assertEquals(ClientStatus.COMPLETE, ended.status().client());
        assertEquals(List.of(), region.engine.view().stoppingOn("a"));
    }

    private NodeRow.Eligibility eligibilityOf(String nodeId) {
        return region.engine.view().node(nodeId).orElseThrow().eligibility();
    }

    @Test
    void aCallThatChangesNothingWritesNoEntry() {
        Session worker = new Session("a", "first");
        region.submit(batch("build", 1, task()));
        Start start = worker.claim();
        long claimedIndex = index();

        assertEquals(List.of(start), send(worker.last).start(), "the response may have been lost");
        assertEquals(List.of(start), send(worker.opening).start());
        assertEquals(List.of(), worker.call(runs(start)).start());
        assertEquals(claimedIndex, index());

        worker.call(AllocationReport.failed(start.id(), "no disk"));
        long endedIndex = index();
        assertEquals(List.of(), send(worker.last).start());
        assertEquals(List.of(), send(worker.opening).start());
        assertEquals(endedIndex, index());
        assertEquals(Optional.of("no disk"), region.engine.view().message(start.id()));
    }

    @Test
    void aNewSessionLosesWhatItDoesNotName() {
        Session old = new Session("a", "first");
        region.submit(batch("build", 2, task()));
        List<Start> starts = old.call().start();
        Start kept = starts.get(0);
        Start forgotten = starts.get(1);

        Session restarted = new Session("a", "second", runs(kept));
        assertEquals(Optional.empty(), row(kept).outcome());
        assertEquals(Optional.of(Outcome.LOST), row(forgotten).outcome());
        List<Start> again = restarted.call(runs(kept)).start();
        assertEquals(List.of(forgotten.slot()), again.stream().map(Start::slot).toList());
        assertTrue(again.get(0).fence() > forgotten.fence());
    }

    @Test
    void aNewSessionFreesTheLimitsOfWhatWasStopping() {
        Session old = new Session("a", "first");
        region.must(region.engine.putLimit("licence", 1));
        Task licensed = task().withLimit("licence", 1);
        region.submit(batch("stopped", 1, licensed));
        old.claim();
        region.must(region.engine.stop(JobKey.of("stopped")));
        region.submit(batch("next", 1, licensed));
        assertEquals(List.of(), old.call().start());

        assertEquals(
                JobKey.of("next"), new Session("a", "second").claim().slot().job());
    }

    @Test
    void lateCallsOfAnEarlierSessionChangeNothing() {
        Session old = new Session("a", "first");
        Session restarted = new Session("a", "second");
        region.submit(batch("build", 1, task()));
        Start start = restarted.claim();
        long before = index();

        assertEquals(Status.NO_SESSION, send(old.opening).status());
        assertEquals(
                Status.NO_SESSION, send(WorkerRequest.first(node("a"), "first")).status());
        assertEquals(
                Status.SUPERSEDED,
                old.call(AllocationReport.complete(start.id())).status());
        assertEquals(before, index());
    }

    @Test
    void aLateCallOfAnEarlierWorkerDoesNotTakeANodeThatWasRemoved() {
        Session old = new Session("a", "first");
        Session restarted = new Session("a", "second");
        region.must(region.engine.removeNode("a"));

        assertEquals(Status.NO_SESSION, send(old.opening).status());
        assertTrue(region.engine.view().node("a").isEmpty());
        assertEquals(Status.NO_SESSION, restarted.call().status());
        assertEquals(
                Status.ACCEPTED,
                send(restarted.opening.after(restarted.response, List.of())).status());
    }

    @Test
    void applyRefusesACallThatAnotherSessionHasOvertaken() {
        Session old = new Session("a", "first");
        region.submit(batch("build", 1, task()));
        WorkerRequest first = WorkerRequest.first(node("a"), "second");
        WorkerResponse greeting = send(first);
        var second = region.engine.sync(first.after(greeting, List.of()));
        var third = region.engine.sync(WorkerRequest.first(node("a"), "third").after(greeting, List.of()));

        assertEquals(1, region.done(second).start().size());
        assertEquals(Status.NO_SESSION, region.done(third).status());
        assertEquals(Status.SUPERSEDED, old.call().status());
    }

    @Test
    void anAllocationWhoseJobIsPurgedBeforeItsClaimNeverStarts() {
        Session worker = new Session("a", "first");
        region.submit(batch("migration", 1, task()));
        var purge = region.engine.stop(JobKey.of("migration"), true);
        var call = region.engine.sync(worker.next());
        region.must(purge);

        assertEquals(List.of(), region.done(call).start());
    }

    @Test
    void aSuccessorWaitsUntilTheWorkerHasStoppedItsPredecessor() {
        Session worker = new Session("a", "first");
        region.submit(batch("migration", 1, task()));
        Start first = worker.claim();
        Session other = new Session("b", "other");
        region.must(region.engine.move(first.id()));

        var successor = waiting(other.next());
        assertEquals(List.of(first.id()), worker.call().stop(), "although it has not named the allocation");
        waiting(worker.next(runs(first)).withStopping(List.of(first.id())));
        assertFalse(successor.isDone());
        worker.call(AllocationReport.complete(first.id()));

        assertEquals(List.of(region.live("migration").get(0).id()), ids(successor.getNow(null)));
        assertEquals(Optional.of(Outcome.STOPPED), row(first).outcome());
    }

    @Test
    void aWaitingCallEndsWithWorkAStopOrAnotherSession() {
        Session worker = new Session("a", "first");
        var work = waiting(worker.next());
        region.submit(service("web", 1, task()));
        Start start = work.getNow(null).start().get(0);

        var stop = waiting(worker.next(runs(start)));
        region.must(region.engine.stop(JobKey.of("web")));
        assertEquals(List.of(start.id()), stop.getNow(null).stop());

        var idle = waiting(worker.next(AllocationReport.complete(start.id())));
        new Session("a", "second");
        assertEquals(Status.SUPERSEDED, idle.getNow(null).status());
    }

    @Test
    void aWaitingCallClaimsNothingAfterItsWorkerHasSaidFarewell() {
        Session worker = new Session("a", "first");
        region.submit(Job.batch("build", TaskGroup.of("g", 1, task()).withMaxLosses(1)));
        Start start = worker.claim();
        Task changed = task().withEnv(new TreeMap<>(Map.of("MODE", "fast")));
        region.submit(Job.batch("build", TaskGroup.of("g", 1, changed).withMaxLosses(1)));
        var overtaken = waiting(worker.next(runs(start)).withStopping(List.of(start.id())));

        List<AllocationReport> ends = List.of(AllocationReport.complete(start.id()));
        send(new WorkerRequest("a", "first", index(), null, ends, List.of(), 0, 0));

        assertEquals(List.of(), overtaken.getNow(null).start());
        assertEquals(
                "build.g[0]",
                new Session("a", "second").response.start().get(0).slot().name());
    }

    @Test
    void logsAMisspeltAmountOfTheNode() {
        Node node = node("a").toBuilder()
                .meta(new TreeMap<>(Map.of("steppe_amout_mbit", "1")))
                .build();

        assertEquals(
                List.of("node a: meta has steppe_amout_mbit, which is no setting and only a label; did you mean"
                        + " steppe_amount_mbit?"),
                Warnings.of(() -> send(WorkerRequest.first(node, "first"))));
    }

    @Test
    void aNodeHasOneWaitingCallWhichEndsWithTheEngine() {
        Session worker = new Session("a", "first");
        var earlier = waiting(worker.next());
        var later = waiting(worker.next());
        assertEquals(Status.ACCEPTED, earlier.getNow(null).status());

        region.close();
        assertNotEquals(Status.REFUSED, later.getNow(null).status());
    }

    @Test
    void aLateCallDoesNotUndoANewerHealth() {
        Session worker = new Session("a", "first");
        region.submit(service("web", 1, task()));
        Start start = worker.claim();
        worker.call(AllocationReport.running(start.id()));
        WorkerRequest late = worker.last;
        worker.call(new AllocationReport(start.id(), ClientStatus.RUNNING, Health.UNHEALTHY));

        assertEquals(Status.ACCEPTED, send(late.withWaitMs(LONG_WAIT_MS)).status());
        assertEquals(Health.UNHEALTHY, row(start).status().health());
    }

    @Test
    void callsKeepTheNodeReadyAndItsWorkOutlastsTheLease() {
        reopen(EngineConfig.builder().inMemory().heartbeats(Duration.ofSeconds(10)));
        Session worker = new Session("a", "first");
        region.submit(batch("build", 1, task()));
        Start start = worker.claim();
        for (int i = 0; i < 100; i++) {
            region.pass(4_000);
            worker.call(runs(start));
        }
        assertEquals(15_000, worker.response.leaseMs());

        int silentS = 0;
        for (; row(start).outcome().isEmpty(); silentS++) {
            region.pass(1_000);
        }
        assertEquals(20, silentS);
        assertEquals(List.of(start.id()), worker.call(runs(start)).stop());
    }

    @Test
    void aCallBringsBackANodeThatIsDownAndReopensOneThatWasRemoved() {
        Session worker = new Session("a", "first");
        region.must(region.engine.down("a"));
        worker.call();
        assertEquals(
                NodeStatus.READY, region.engine.view().node("a").orElseThrow().status());

        region.must(region.engine.removeNode("a"));
        region.register(node("a"));
        assertEquals(Status.NO_SESSION, worker.call().status());
    }

    @Test
    void aSessionOutlivesARestart(@TempDir Path directory) {
        reopen(EngineConfig.builder().directory(directory));
        Session worker = new Session("a", "first");
        region.submit(batch("build", 2, task()));
        List<Start> starts = worker.call().start();
        worker.call(AllocationReport.complete(starts.get(0).id()), runs(starts.get(1)));
        region.restart();

        WorkerResponse response = worker.call(runs(starts.get(1)));
        assertEquals(
                new WorkerResponse(Status.ACCEPTED, index(), WorkerResponse.UNLIMITED, List.of(), List.of(), ""),
                response);
    }

    @Test
    void storesMoreEndsThanOneEntryHolds() {
        Session worker = new Session("a", "first");
        region.submit(batch("build", 80, task()));
        String message = "x".repeat(AllocationReport.MESSAGE_MAX_CHARS);
        worker.call(worker.call().start().stream()
                .map(start -> AllocationReport.complete(start.id()).withMessage(message))
                .toArray(AllocationReport[]::new));

        assertEquals(80, region.progress("build").succeededCount());
    }

    @Test
    void claimsNoMoreThanTheWorkerWantsAndNothingThatWasAdopted() {
        Session worker = new Session("a", "first");
        region.must(region.engine.adopt(List.of(Assignment.of(service("web", 1, task()), "g", 0, "a"))));
        region.submit(batch("build", 3, task()));
        WorkerResponse response = send(new WorkerRequest("a", "first", index(), null, List.of(), List.of(), 2, 0));

        assertEquals(2, response.start().size());
        assertEquals(
                2, region.live("build").stream().filter(Allocation::isReported).count());
        assertEquals(3, worker.call().start().size());
    }

    @Test
    void refusesAnInvalidNodeAndIsBusyBelowItsLevel() {
        WorkerRequest invalid = WorkerRequest.first(Node.of("a", "no name", new Resources(1, 1, 1)), "first");
        WorkerResponse refusal = send(invalid.after(send(invalid), List.of()));
        assertEquals(Status.REFUSED, refusal.status(), refusal.message());

        reopen(EngineConfig.builder().inMemory().maxLevel(3));
        WorkerResponse early = send(WorkerRequest.first(node("a"), "first"));
        assertEquals(Status.BUSY, early.status());
        assertTrue(early.message().startsWith("this region cannot serve workers yet"), early.message());
    }

    @Test
    void aRequestRefusesAStatusThatNoWorkerHas() {
        var pending = new AllocationReport(AllocationId.of(1, 1, 0), ClientStatus.PENDING, Health.UNKNOWN);
        assertThrows(
                IllegalArgumentException.class,
                () -> new WorkerRequest("a", "first", 1, null, List.of(pending), List.of(), 1, 0));
    }
}
