package dev.steppe.api;

import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** A process around the production {@link WorkerSession}. Its calls may be lost, repeated and late. */
final class SimulatedWorker implements WorkerSession.Tasks {
    private static final long CALL_TIMEOUT_MS = 3_000;
    private static final long LATE_MAX_MS = 60_000;
    /** Below half of the grace, which is all that a task has after the lease. */
    private static final long STOP_MAX_MS = 3_000;

    private final Node node;
    private final Engine engine;
    private final TaskRecords records;
    private final SplittableRandom random;
    private final Map<AllocationId, Task> tasks = new LinkedHashMap<>();
    private final List<Late> lateCalls = new ArrayList<>();
    private WorkerSession session;
    private int sessionCount;
    private Call call;
    private long nowMs;
    private long cutUntilMs;
    private long downUntilMs;

    private record Task(Start start, long endMs, boolean isInterrupted) {}

    private record Late(WorkerRequest request, long arrivalMs) {}

    private record Call(
            WorkerRequest request, long sentMs, long answerMs, CompletableFuture<WorkerResponse> response) {}

    SimulatedWorker(Node node, Engine engine, TaskRecords records, SplittableRandom random) {
        this.node = node;
        this.engine = engine;
        this.records = records;
        this.random = random;
        crash(0);
    }

    /** Its tasks die with it, and it starts again after {@code downMs}. */
    void crash(long downMs) {
        tasks.values().forEach(task -> records.end(task.start(), false));
        tasks.clear();
        call = null;
        downUntilMs = nowMs + downMs;
        session = new WorkerSession(node, node.id() + "-" + sessionCount++, this);
    }

    void cut(long durationMs) {
        cutUntilMs = nowMs + durationMs;
    }

    /** @param faultPercent the share of the calls that meet each kind of fault */
    void step(long newNowMs, int faultPercent) {
        nowMs = newNowMs;
        lateCalls.removeIf(late -> late.arrivalMs() <= nowMs && engine.sync(late.request()) != null);
        if (nowMs < downUntilMs) {
            return;
        }
        session.onTime(nowMs);
        List.copyOf(tasks.values()).stream()
                .filter(task -> task.endMs() <= nowMs)
                .forEach(this::end);
        if (call != null && call.answerMs() <= nowMs && call.response().isDone()) {
            receive(call.response().join());
        }
        if (call == null || nowMs - call.sentMs() >= CALL_TIMEOUT_MS) {
            send(faultPercent);
        }
    }

    /** An interrupted task returns normally, like a careless one. */
    private void end(Task task) {
        boolean hasFailed = !task.isInterrupted() && random.nextInt(12) == 0;
        tasks.remove(task.start().id());
        records.end(task.start(), !hasFailed && !task.isInterrupted());
        session.onEnd(task.start().id(), hasFailed ? "it has failed" : null);
    }

    private void send(int faultPercent) {
        WorkerRequest request = session.request(0);
        boolean isLost = nowMs < cutUntilMs || random.nextInt(100) < faultPercent;
        if (random.nextInt(100) < faultPercent) {
            lateCalls.add(new Late(request, nowMs + random.nextLong(LATE_MAX_MS)));
        }
        long delayMs = random.nextInt(100) < 2 * faultPercent ? random.nextLong(2 * CALL_TIMEOUT_MS) : 0;
        call = new Call(request, nowMs, nowMs + delayMs, isLost ? new CompletableFuture<>() : engine.sync(request));
    }

    private void receive(WorkerResponse response) {
        Call answered = call;
        call = null;
        switch (response.status()) {
            case ACCEPTED -> session.onAccepted(answered.request(), response, answered.sentMs(), nowMs);
            case NO_SESSION -> session.onNoSession(response);
            case BUSY -> {}
            case SUPERSEDED, REFUSED -> throw new AssertionError(response.message());
        }
    }

    @Override
    public void start(Start start) {
        records.start(start);
        tasks.put(start.id(), new Task(start, nowMs + random.nextLong(20_000), false));
    }

    @Override
    public void stop(AllocationId id) {
        tasks.put(id, new Task(tasks.get(id).start(), nowMs + random.nextLong(STOP_MAX_MS), true));
    }
}
