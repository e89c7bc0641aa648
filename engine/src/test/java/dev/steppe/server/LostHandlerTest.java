package dev.steppe.server;

import static dev.steppe.api.PayloadCodec.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskType;
import dev.steppe.api.Work;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker returns after its node was down, and one of its handlers still runs. The test makes the workers' calls. */
final class LostHandlerTest {
    private static final TaskType<String, String> ECHO = TaskType.of("echo", TEXT, TEXT);

    private final List<Session> connected = new ArrayList<>();
    private ManualEngine manual;

    /** A worker whose work runs until the test ends it. */
    private final class Session {
        private final Node node;
        private final String id;
        private final Map<AllocationId, WorkReport> reports = new LinkedHashMap<>();
        private long index;
        private boolean isOpen;

        Session(Node node, String id) {
            this.node = node.toBuilder()
                    .attributes(new TreeMap<>(Map.of("handler.echo", "1", "driver.handler", "1")))
                    .build();
            this.id = id;
            connected.add(this);
            passSeconds(3);
        }

        void call() {
            SessionResponse response = manual.done(manual.engine.exchange(SessionRequest.builder(node.id(), id)
                    .index(index)
                    .node(isOpen ? null : node)
                    .reports(List.copyOf(reports.values()))
                    .build()));
            index = Math.max(index, response.index());
            isOpen = response.status() != Status.NO_SESSION;
            reports.values().removeIf(report -> report.hasEnded() && response.isStored());
            response.stop().forEach(this::interrupt);
            response.start().stream().map(Work::id).forEach(work -> reports.put(work, WorkReport.running(work)));
        }

        void interrupt(AllocationId work) {
            reports.put(
                    work,
                    reports.containsKey(work)
                            ? WorkReport.builder(work).stopping(true).build()
                            : WorkReport.ended(work, Outcome.LOST, ""));
        }

        /** Falls silent until its node is down; returns the work that it has interrupted in vain. */
        AllocationId loseLease() {
            AllocationId work = reports.keySet().iterator().next();
            connected.remove(this);
            interrupt(work);
            passSeconds(30);
            assertEquals(
                    NodeStatus.DOWN,
                    manual.engine.view().node(node.id()).orElseThrow().status());
            return work;
        }

        void reconnect() {
            connected.add(this);
            passSeconds(10);
        }

        void end(AllocationId work) {
            reports.put(work, WorkReport.ended(work, Outcome.LOST, ""));
            passSeconds(3);
        }

        long runningCount() {
            return reports.values().stream()
                    .filter(report -> !report.hasEnded())
                    .count();
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        manual = new ManualEngine(EngineConfig.builder().directory(directory).heartbeats(Duration.ofSeconds(10)));
    }

    @AfterEach
    void close() {
        manual.close();
    }

    private static Node node(String id, int cores) {
        return Node.of(id, "dc1", Resources.cores(cores).memoryGib(64).diskGib(4));
    }

    private void passSeconds(int count) {
        for (int i = 0; i < count; i++) {
            connected.forEach(Session::call);
            manual.pass(1_000);
        }
    }

    private TaskId<String> submit(TaskType<String, String> type) {
        TaskId<String> id = manual.done(manual.engine.tasks().submit(type, ""));
        passSeconds(1);
        return id;
    }

    private void cancel(TaskId<String> id) {
        assertTrue(manual.done(manual.engine.tasks().cancel(id)));
    }

    private void collect(AllocationId work) {
        assertTrue(manual.engine.collect());
        passSeconds(3);
        assertTrue(manual.engine.view().allocation(work).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "canceled", "timed out"})
    void theWorkerRunsOnlyWhatFitsBesideItUntilItReturns(String state) {
        Session worker = new Session(node("n1", 3), "first");
        TaskId<String> task = submit(state.equals("timed out") ? ECHO.withTimeLimit(Duration.ofSeconds(1)) : ECHO);
        if (state.equals("canceled")) {
            cancel(task);
        }
        passSeconds(5);
        AllocationId stubborn = worker.loseLease();
        IntStream.range(0, 5).forEach(_ -> submit(ECHO));

        worker.reconnect();
        assertEquals(3, worker.runningCount());
        assertTrue(worker.reports.containsKey(stubborn));

        worker.end(stubborn);
        assertEquals(3, worker.runningCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noTaskWaitsInItsRoomSoAnotherWorkerRunsIt(boolean isLeaderNew) {
        Session worker = new Session(node("n1", 1), "first");
        TaskId<String> task = submit(ECHO);
        worker.loseLease();
        worker.reconnect();
        if (isLeaderNew) {
            manual.restart();
        }
        submit(ECHO.withPriority(90));
        passSeconds(30);

        Session other = new Session(node("n2", 2), "other");

        assertEquals(1, worker.runningCount());
        assertEquals(2, other.runningCount());
        assertTrue(manual.engine
                        .view()
                        .allocations(TaskJobs.keyOf("default", task))
                        .size()
                <= 3);
    }

    @Test
    void noOtherTaskGetsItsGpu() {
        List<DeviceGroup.Instance> instances =
                List.of(new DeviceGroup.Instance("gpu-0", true), new DeviceGroup.Instance("gpu-1", true));
        Equipment gpus = Equipment.PLAIN.toBuilder()
                .devices(List.of(new DeviceGroup("nvidia", "gpu", "a100", instances, new TreeMap<>())))
                .build();
        Session worker = new Session(node("n1", 4).toBuilder().equipment(gpus).build(), "first");
        submit(ECHO.withGpus(1));
        AllocationId stubborn = worker.loseLease();
        submit(ECHO.withGpus(1));
        submit(ECHO);

        worker.reconnect();
        assertEquals(2, worker.runningCount());

        worker.end(stubborn);
        assertEquals(3, worker.runningCount());
    }

    /** If the task is collected before the worker is back, its size is unknown. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itKeepsItsRoomAfterItsTaskIsCollected(boolean isBackFirst) {
        Session worker = new Session(node("n1", 2), "first");
        TaskId<String> task = submit(ECHO);
        AllocationId stubborn = worker.loseLease();
        cancel(task);
        if (isBackFirst) {
            worker.reconnect();
            collect(stubborn);
        } else {
            collect(stubborn);
            worker.reconnect();
        }

        IntStream.range(0, 3).forEach(_ -> submit(ECHO));
        assertEquals(isBackFirst ? 2 : 1, worker.runningCount());

        worker.end(stubborn);
        assertEquals(2, worker.runningCount());
    }

    @Test
    void aNewWorkerHasTheWholeNode() {
        Session worker = new Session(node("n1", 1), "first");
        submit(ECHO);
        worker.loseLease();
        worker.reconnect();
        connected.clear();

        assertEquals(1, new Session(node("n1", 1), "second").runningCount());
    }

    /** After its second loss, a node gets no work for a minute. A collection removes every node that is down. */
    @Test
    void itKeepsOnlyItsOwnRoomIfItIsCollectedBeforeItsNodeIsReadyAgain() {
        Session worker = new Session(node("n1", 4), "first");
        connected.clear();
        passSeconds(30);
        worker.reconnect();
        cancel(submit(ECHO));
        AllocationId stubborn = worker.loseLease();

        connected.add(worker);
        passSeconds(1);
        collect(stubborn);
        IntStream.range(0, 5).forEach(_ -> submit(ECHO));
        passSeconds(70);

        assertEquals(4, worker.runningCount());
    }

    /** A drain has stopped the task, and its next run waits for the handler. The sweep must not be needed. */
    @ParameterizedTest
    @ValueSource(strings = {"report", "down", "disconnected", "new session", "election", "removal"})
    void theNextRunIsPlacedOnceTheHandlerIsGivenUp(String how) {
        Session worker = new Session(node("n1", 2), "first");
        if (how.equals("disconnected")) {
            TaskGroup group = TaskGroup.of("g", 1, Task.of("run", "handler", 100, 100));
            Disconnect patient = new Disconnect(3_600_000, 0, false, Disconnect.Keep.KEEP_ORIGINAL);
            Job job = Job.of("patient", group.withPolicies(group.policies().withDisconnect(patient)));
            manual.submit(job.withType(JobType.SYSTEM));
        }
        JobKey task = TaskJobs.keyOf("default", submit(ECHO));
        AllocationId stubborn = manual.live(task.id()).getFirst().id();
        manual.must(manual.engine.drain("n1", DrainSpec.atOnce().ignoringSystemJobs()));
        Session other = new Session(node("n2", 2), "other");
        passSeconds(20);
        assertEquals(List.of(), manual.nodesOf(task.id()));

        switch (how) {
            case "report" -> worker.end(stubborn);
            case "election" -> {
                manual.restart();
                worker.end(stubborn);
            }
            case "removal" -> {
                connected.remove(worker);
                manual.must(manual.engine.removeNode("n1"));
                passSeconds(3);
            }
            case "new session" -> {
                connected.remove(worker);
                assertEquals(0, new Session(node("n1", 2), "second").runningCount());
            }
            default -> {
                connected.remove(worker);
                passSeconds(30);
                NodeStatus status =
                        manual.engine.view().node("n1").orElseThrow().status();
                assertEquals(how, status.name().toLowerCase(Locale.ROOT));
            }
        }

        assertTrue(other.reports.containsKey(manual.live(task.id()).getFirst().id()));
        assertTrue(manual.engine.view().evaluations(task).stream()
                .noneMatch(row -> row.trigger() == Evaluation.Trigger.SWEEP));
    }

    @Test
    void aNewVersionOfItsTaskIsPlacedOnlyAfterItHasReturned() {
        Session worker = new Session(node("n1", 4), "first");
        JobKey task = TaskJobs.keyOf("default", submit(ECHO));
        AllocationId stubborn = manual.live(task.id()).getFirst().id();
        Job job = manual.engine.view().job(task).orElseThrow().spec();
        manual.submit(job.withGroups(List.of(job.groups().getFirst().withMeta(new TreeMap<>(Map.of("k", "v"))))));
        passSeconds(20);
        assertEquals(List.of(), manual.nodesOf(task.id()));

        worker.end(stubborn);

        assertEquals(List.of("n1"), manual.nodesOf(task.id()));
    }
}
