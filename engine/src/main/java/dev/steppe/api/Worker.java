package dev.steppe.api;

import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.base.Required;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of one node ({@code engine/docs/embed/workers.md}). It registers the node, keeps its lease, runs each
 * allocation on a thread of its own, interrupts what must stop, and reports every end.
 *
 * <pre>{@code Worker worker = Worker.start(node, start -> render(start.slot().ordinal()), engine::sync);}</pre>
 *
 * <p>One thread owns its state, and keeps the JVM alive until the worker ends. The methods may be called from any
 * thread.
 */
public final class Worker implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final long WAIT_MAX_MS = 10_000;
    /** A call waits for this part of the lease. After twice as long it is given up, which leaves time for two more. */
    private static final int WAITS_IN_LEASE = 6;

    private static final long RETRY_MIN_MS = 20;
    private static final long RETRY_MAX_MS = 1_000;
    /** How long a worker that is closed tries to report the ends of its tasks. */
    private static final long FAREWELL_MS = 10_000;

    private final String nodeId;
    private final Runner runner;
    private final Connection connection;
    private final WorkerSession session;
    /** Bounded by the tasks and the calls, which add one event each. */
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

    private final Map<AllocationId, Thread> threads = new HashMap<>(); // look-up only
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread loop;
    private final long originNs = System.nanoTime();
    private @Nullable Call call;
    /** When the call is given up; without a call, when the next one is sent. */
    private long dueMs;

    private long waitMs = 1_000;
    private long retryMs;
    private boolean isClosing;
    private long farewellEndMs = Long.MAX_VALUE;
    private @Nullable String fault;

    /** Does the work of an allocation. */
    @FunctionalInterface
    public interface Runner {
        /**
         * Returns when the work has succeeded, and throws if it has failed. When its thread is interrupted, it must end
         * soon, together with whatever it has started: the allocation keeps its resources until then.
         */
        void run(Start start) throws Exception;
    }

    /** Carries a request to {@link Engine#sync}. */
    @FunctionalInterface
    public interface Connection {
        /** Must not block. A call that fails or hangs is repeated, so each call should try another member. */
        CompletableFuture<WorkerResponse> sync(WorkerRequest request) throws Exception;
    }

    /** Carries a request to {@link Engine#exchange}. In the engine's own process it is {@code engine::exchange}. */
    @FunctionalInterface
    public interface Transport {
        /** Must not block. A call that fails or hangs is repeated, so each call should try another member. */
        CompletableFuture<SessionResponse> exchange(SessionRequest request) throws Exception;
    }

    private record Call(WorkerRequest request, long sentMs) {}

    private Worker(Node node, Runner runner, Connection connection) {
        this.nodeId = node.id();
        this.runner = runner;
        this.connection = connection;
        session = new WorkerSession(node, UUID.randomUUID().toString(), new TaskThreads());
        loop = new Thread(this::run, "steppe-worker-" + nodeId);
        loop.setDaemon(false);
    }

    /** Opens a new session of the node. What an earlier worker of the node had started is lost, and runs again. */
    public static Worker start(Node node, Runner runner, Connection connection) {
        Worker worker = new Worker(
                Required.value("node", node),
                Required.value("runner", runner),
                Required.value("connection", connection));
        worker.loop.start();
        return worker;
    }

    /**
     * Completes when the worker and all its tasks have ended: after {@link #close}, or exceptionally with an
     * {@code IllegalStateException} if the engine has refused the node or another worker has taken it.
     */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * Interrupts the tasks, waits for their ends, and tries for ten seconds to report them as lost. The node stays
     * registered. Called by one of its own tasks, it does not wait.
     */
    @Override
    public void close() {
        events.add(this::beginClosing);
        if (Thread.currentThread() != loop && !(Thread.currentThread() instanceof TaskThread task && task.isOf(this))) {
            ended.exceptionally(reported -> null).join();
        }
    }

    private void beginClosing() {
        isClosing = true;
        session.close();
    }

    private void run() {
        while (!isOver()) {
            long nowMs = nowMs();
            if (fault == null && (nowMs >= dueMs || isOutdated(call))) {
                send(nowMs);
            }
            long wakeMs =
                    Math.min(Math.min(fault == null ? dueMs : Long.MAX_VALUE, farewellEndMs), session.onTime(nowMs));
            try {
                for (Runnable event = events.poll(wakeMs - nowMs, TimeUnit.MILLISECONDS);
                        event != null;
                        event = events.poll()) {
                    event.run();
                }
            } catch (InterruptedException interrupted) {
                beginClosing();
            } catch (RuntimeException e) {
                fail("a response cannot be used: " + e);
            }
        }
        if (fault == null) {
            ended.complete(null);
        } else {
            ended.completeExceptionally(new IllegalStateException(fault));
        }
    }

    private boolean isOver() {
        if (!isClosing || session.hasTasks()) {
            return false;
        }
        farewellEndMs = Math.min(farewellEndMs, nowMs() + FAREWELL_MS);
        return fault != null || !session.hasEnds() || nowMs() >= farewellEndMs;
    }

    /** An end does not wait for a call that waits. */
    private boolean isOutdated(@Nullable Call sent) {
        return sent != null && sent.request().waitMs() > 0 && session.hasEnds();
    }

    private void send(long nowMs) {
        if (call != null && !isOutdated(call)) {
            onFailure("no response within " + (nowMs - call.sentMs()) + " ms");
        }
        Call sent = new Call(session.request(waitMs), nowMs);
        call = sent;
        // After a failure the call gets longer, or a slow engine would never be heard.
        dueMs = nowMs + sent.request().waitMs() + waitMs + 4 * retryMs;
        try {
            var unused = connection
                    .sync(sent.request())
                    .whenComplete((response, failure) -> events.add(() -> onResponse(sent, response, failure)));
        } catch (Exception e) {
            onResponse(sent, null, e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Two calls may be equal.
    private void onResponse(Call sent, @Nullable WorkerResponse response, @Nullable Throwable failure) {
        if (sent != call) {
            return;
        }
        call = null;
        dueMs = nowMs();
        if (response == null) {
            onFailure(String.valueOf(failure instanceof CompletionException ? failure.getCause() : failure));
            return;
        }
        switch (response.status()) {
            case ACCEPTED -> {
                retryMs = 0;
                waitMs = Math.max(1, Math.min(WAIT_MAX_MS, response.leaseMs() / WAITS_IN_LEASE));
                session.onAccepted(sent.request(), response, sent.sentMs(), nowMs());
            }
            case NO_SESSION -> session.onNoSession(response);
            case BUSY -> onFailure(response.message());
            case SUPERSEDED, REFUSED -> fail(response.message());
        }
    }

    /** Warns once the delay has grown to its maximum: an election is not worth a warning. */
    private void onFailure(String reason) {
        long beforeMs = retryMs;
        retryMs = Math.min(RETRY_MAX_MS, Math.max(RETRY_MIN_MS, 2 * retryMs));
        dueMs = nowMs() + Math.min(retryMs, waitMs);
        Level level = retryMs == RETRY_MAX_MS && beforeMs < retryMs ? Level.WARNING : Level.DEBUG;
        LOG.log(level, () -> "the worker of node " + nodeId + " reaches no engine, and tries again: " + reason);
    }

    private void fail(String reason) {
        fault = "the worker of node " + nodeId + " ends: " + reason;
        LOG.log(Level.ERROR, fault);
        beginClosing();
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNs);
    }

    private final class TaskThreads implements WorkerSession.Tasks {
        @Override
        public void start(Start start) {
            TaskThread thread = new TaskThread(start);
            threads.put(start.id(), thread);
            try {
                thread.start();
            } catch (OutOfMemoryError noThread) {
                thread.end(noThread.toString());
            }
        }

        @Override
        public void stop(AllocationId id) {
            Objects.requireNonNull(threads.get(id)).interrupt();
        }
    }

    private final class TaskThread extends Thread {
        private final Start work;

        TaskThread(Start work) {
            super("steppe-task-" + work.slot().name());
            this.work = work;
        }

        @SuppressWarnings("ReferenceEquality")
        boolean isOf(Worker worker) {
            return worker == Worker.this;
        }

        @Override
        public void run() {
            try {
                runner.run(work);
                end(null);
            } catch (Throwable failure) {
                end(failure.toString());
            }
        }

        void end(@Nullable String failure) {
            events.add(() -> {
                threads.remove(work.id());
                session.onEnd(work.id(), failure);
            });
        }
    }
}
