package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Work;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code Engine.exchange} adds to the rules of {@link WorkerCallTest}. */
final class WorkerExchangeTest {
    private ManualEngine region = new ManualEngine();

    @AfterEach
    void close() {
        region.close();
    }

    private void reopen(EngineConfig.Builder config) {
        region.close();
        region = new ManualEngine(config);
    }

    private static EngineConfig.Builder every(int seconds) {
        EngineConfig.Builder config = EngineConfig.builder().inMemory();
        return seconds == 0 ? config : config.heartbeats(Duration.ofSeconds(seconds));
    }

    /** A worker that is steered by hand. */
    private final class Session {
        private final SessionRequest.Builder next;

        Session(String nodeId, String id) {
            next = SessionRequest.builder(nodeId, id).node(node(nodeId));
            assertEquals(Status.NO_SESSION, call().status());
            next.startsMax(0);
            assertEquals(Status.ACCEPTED, call().status());
            next.node(null).startsMax(Integer.MAX_VALUE);
        }

        SessionResponse call(WorkReport... reports) {
            SessionResponse response = region.done(
                    region.engine.exchange(next.reports(List.of(reports)).build()));
            next.index(response.index());
            return response;
        }

        SessionResponse leave(WorkReport... reports) {
            next.leaving(true);
            return call(reports);
        }

        AllocationId claim() {
            return call().start().get(0).id();
        }
    }

    private NodeRow nodeRow(String id) {
        return region.engine.view().node(id).orElseThrow();
    }

    private Allocation row(AllocationId id) {
        return region.engine.view().allocation(id).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void aClosedNodeKeepsWhatRunsAndGetsNoWorkUntilItsWorkerReturns(int intervalS) {
        reopen(every(intervalS));
        Session worker = new Session("a", "first");
        region.submit(batch("runs", 1, task()));
        AllocationId runs = worker.claim();
        region.submit(batch("unclaimed", 1, task()));

        assertTrue(worker.leave(WorkReport.running(runs)).isStored());
        worker.next.leaving(false); // Like a late call.
        for (int i = 0; i < 30; i++) {
            region.pass(4_000);
            assertEquals(List.of(), worker.call(WorkReport.running(runs)).start());
        }
        assertEquals(List.of(), region.nodesOf("unclaimed"));
        worker.leave(WorkReport.ended(runs, Outcome.SUCCEEDED, ""));
        worker.call();
        assertTrue(row(runs).hasSucceeded());
        assertEquals(NodeStatus.DOWN, nodeRow("a").status());

        assertEquals(
                "unclaimed.g[0]",
                new Session("a", "second").call().start().get(0).name());
    }

    @Test
    void workThatALeavingWorkerDoesNotNameGoesElsewhere() {
        Session worker = new Session("a", "first");
        region.submit(batch("unheard", 1, task()));
        worker.claim();
        region.submit(batch("unclaimed", 1, task()));
        new Session("b", "other");
        worker.leave();

        assertEquals(List.of("b"), region.nodesOf("unheard"));
        assertEquals(List.of("b"), region.nodesOf("unclaimed"));
    }

    @Test
    void leavingAndReturningKeepWhatAnOperatorHasSet() {
        Session worker = new Session("a", "first");
        region.must(region.engine.setEligibility("a", NodeRow.Eligibility.INELIGIBLE));
        worker.leave();
        worker = new Session("a", "second");
        assertEquals(NodeRow.Eligibility.INELIGIBLE, nodeRow("a").eligibility());

        worker.leave();
        region.must(region.engine.setEligibility("a", NodeRow.Eligibility.ELIGIBLE));
        assertFalse(nodeRow("a").isReady());
    }

    @Test
    void aProgramThatRegistersAClosedNodeServesIt() {
        new Session("a", "first").leave();
        region.register(node("a"));
        region.submit(batch("build", 1, task()));
        assertEquals(List.of("a"), region.nodesOf("build"));
    }

    @Test
    void aLeavingWorkerTakesTheNodeOfNoSuccessor() {
        Session second = new Session("a", "second");
        SessionRequest late = SessionRequest.builder("a", "first")
                .node(node("a"))
                .index(region.engine.view().index())
                .leaving(true)
                .build();
        assertEquals(
                Status.NO_SESSION, region.done(region.engine.exchange(late)).status());
        assertEquals(Status.ACCEPTED, second.call().status());
    }

    @Test
    void aSessionStaysClosedOverARestart(@TempDir Path directory) {
        reopen(EngineConfig.builder().directory(directory));
        Session worker = new Session("a", "first");
        worker.leave();
        region.restartFromSnapshot();
        worker.next.leaving(false);
        worker.call();
        assertFalse(nodeRow("a").isReady());
    }

    @Test
    void belowLevel5AWorkerLeavesAsInRelease11() {
        reopen(every(0).maxLevel(4));
        Session worker = new Session("a", "first");
        region.submit(service("web", 1, task()));
        AllocationId id = worker.claim();
        assertTrue(worker.call(WorkReport.builder(id).failing(true).build()).isStored());
        assertTrue(worker.leave().isStored());
        assertEquals(Optional.of(Outcome.LOST), row(id).outcome());
    }

    @Test
    void theIntervalHoldsOnALargeFleet() {
        reopen(every(1));
        region.register(IntStream.range(0, 500).mapToObj(i -> node("n" + i)).toArray(Node[]::new));
        assertEquals(1_500, new Session("a", "first").call().leaseMs());
        assertEquals(1_000, region.engine.heartbeatTtlMs());
        for (int i = 0; i < 21; i++) {
            region.pass(100);
        }
        assertEquals(NodeStatus.DOWN, nodeRow("a").status());
    }

    @Test
    void namesTheIdsThatItDoesNotKnow() {
        Session worker = new Session("a", "first");
        AllocationId ended = AllocationId.of(9, 9, 1);
        AllocationId running = AllocationId.of(9, 9, 2);
        SessionResponse response =
                worker.call(WorkReport.ended(ended, Outcome.SUCCEEDED, ""), WorkReport.running(running));

        assertEquals(List.of(ended, running), response.unknown());
        assertEquals(List.of(running), response.stop());
    }

    @Test
    void idsFitIntoADouble() {
        Session worker = new Session("a", "first");
        region.submit(batch("build", 1, task()));
        assertTrue(worker.claim().sequence() <= WorkerResponse.UNLIMITED);
    }

    @Test
    void aServiceThatIsReportedAsCompleteHasFailed() {
        Session worker = new Session("a", "first");
        region.submit(service("web", 1, task()));
        AllocationId id = worker.claim();
        worker.call(WorkReport.ended(id, Outcome.SUCCEEDED, ""));

        assertEquals(Optional.of(Outcome.FAILED), row(id).outcome());
        assertEquals(List.of(), region.live("web"), "its replacement waits");
    }

    private static Job withAGroupForEachFile(int count) {
        TaskGroup[] groups = new TaskGroup[count];
        Arrays.setAll(groups, i -> TaskGroup.of("g" + i, 1, task()).withMeta(new TreeMap<>(Map.of("file", "f" + i))));
        return Job.batch("files", groups);
    }

    @Test
    void aStartHasOnlyItsOwnGroup() {
        Session worker = new Session("a", "first");
        region.submit(withAGroupForEachFile(1_000));
        for (Work work : worker.call().start()) {
            String number =
                    work.name().substring("files.g".length(), work.name().indexOf('['));
            assertEquals(Map.of("file", "f" + number), work.meta());
            assertEquals(
                    List.of("run"), work.tasks().stream().map(Work.Part::name).toList());
            assertEquals(1, work.attempt());
        }
        assertTrue(worker.call().start().size() > 50);
    }

    @Test
    void largeStartsComeInSeveralResponses() {
        Session worker = new Session("a", "first");
        Task large = task().withEnv(new TreeMap<>(Map.of("INPUT", "x".repeat(60_000))));
        region.submit(batch("build", 75, large));

        List<Work> first = worker.call().start();
        assertEquals(SessionResponse.STARTS_MAX_BYTES / 60_000, first.size());
        WorkReport[] running =
                first.stream().map(work -> WorkReport.running(work.id())).toArray(WorkReport[]::new);
        assertEquals(75 - first.size(), worker.call(running).start().size());
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000})
    void theReleasedResponseIsBoundedInBytesToo(int groupCount) {
        region.submit(withAGroupForEachFile(groupCount));
        WorkerRequest request = WorkerRequest.first(node("a"), "first");
        WorkerResponse response = region.done(region.engine.sync(request));
        while (response.start().isEmpty()) {
            request = request.after(response, List.of());
            response = region.done(region.engine.sync(request));
        }
        long groupJsonBytes = 1_100;
        assertTrue(response.start().size() * groupCount * groupJsonBytes <= SessionResponse.STARTS_MAX_BYTES);
    }
}
