package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call costs what it changes. The engine is invoked, so this thread does all its work. */
final class WorkerCostTest {
    private static final int MANY = 1_000;
    private final ManualEngine region =
            new ManualEngine(EngineConfig.builder().inMemory().heartbeats(Duration.ofSeconds(10)));

    @AfterEach
    void close() {
        region.close();
    }

    /** A worker that has started all tasks of a job of its own. */
    private final class Session {
        private final SessionRequest.Builder next;
        private final List<WorkReport> reports = new ArrayList<>();

        Session(String nodeId, int taskCount) {
            int size = 100 * taskCount;
            next = SessionRequest.builder(nodeId, "first")
                    .node(Node.of(nodeId, "dc1", new Resources(size, size, 1_000_000)));
            call();
            call();
            next.node(null);
            region.submit(batch(nodeId, taskCount, task()));
            for (int i = 0; i < taskCount && reports.size() < taskCount; i++) {
                call().start().forEach(work -> reports.add(WorkReport.running(work.id())));
            }
            assertEquals(taskCount, reports.size());
        }

        SessionResponse call() {
            SessionResponse response =
                    region.done(region.engine.exchange(next.reports(reports).build()));
            next.index(response.index());
            return response;
        }

        long bytesOfExchange() {
            SessionRequest request = next.reports(reports).build();
            return bytesOf(() ->
                    assertTrue(region.done(region.engine.exchange(request)).isStored()));
        }

        long bytesOfSync() {
            SessionRequest current = next.build();
            List<AllocationReport> running = reports.stream()
                    .map(report -> AllocationReport.running(report.id()))
                    .toList();
            WorkerRequest request = new WorkerRequest(
                    current.nodeId(), current.session(), current.index(), null, running, List.of(), MANY, 0);
            return bytesOf(() -> assertEquals(
                    Status.ACCEPTED, region.done(region.engine.sync(request)).status()));
        }

        private long bytesOf(Runnable call) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long leastBytes = Long.MAX_VALUE;
            for (int round = 0; round < 5; round++) {
                long beforeBytes = threads.getCurrentThreadAllocatedBytes();
                call.run();
                leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - beforeBytes);
            }
            return leastBytes;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unchangedTasksMakeNoGarbageInAnyOrder(boolean isReversed) {
        Session few = new Session("few", 4);
        Session many = new Session("many", MANY);
        if (isReversed) {
            Collections.reverse(many.reports);
        }
        long extraBytes =
                Math.max(many.bytesOfExchange() - few.bytesOfExchange(), many.bytesOfSync() - few.bytesOfSync());
        assertTrue(extraBytes < 2 * MANY, () -> "further bytes: " + extraBytes);
    }

    @Test
    void findsAnEndAndAMissingTaskAmongMany() {
        Session worker = new Session("many", MANY);
        AllocationId missing = worker.reports.remove(700).id();
        AllocationId ended = worker.reports.remove(300).id();
        worker.reports.add(0, WorkReport.ended(ended, Outcome.SUCCEEDED, ""));
        SessionResponse response = worker.call();
        assertTrue(response.isStored());
        assertEquals(
                List.of(missing),
                response.start().stream().map(work -> work.id()).toList());
        assertEquals(List.of(), response.stop());
        assertEquals(1, region.progress("many").succeededCount());
    }
}
