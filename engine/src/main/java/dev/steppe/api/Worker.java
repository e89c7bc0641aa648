package dev.steppe.api;

import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of one node ({@code engine/docs/embed/workers.md}). It registers the node, keeps its lease, runs each
 * piece of work on a thread, interrupts what must stop, and reports every end.
 *
 * <pre>{@code
 * Worker worker = Worker.builder(node, engine::exchange).start(context -> render(context.work().ordinal()));
 * worker.leave(Duration.ofMinutes(5)).join();
 * }</pre>
 *
 * <p>One thread owns its state, and keeps the JVM alive until the worker ends. The methods may be called from any
 * thread.
 */
public final class Worker implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final Transport transport;
    private final Handler handler;
    private final RunLauncher launcher;
    private final LongSupplier clockMs;
    private final WorkerSession session;
    /**
     * The events for the worker's thread. The queue is bounded by the runs and the calls, which have at most three
     * events each.
     */
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

    private final Map<AllocationId, WorkRun> runs = new LinkedHashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** The worker's thread; null if the worker is {@linkplain #step stepped}. */
    private final @Nullable Thread loop;

    private long dueMs = Long.MIN_VALUE;

    /** Does one piece of work. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns when the work has succeeded, and throws if it has failed. A service that returns is started again.
         * When its thread is interrupted, it must end soon, together with whatever it has started: the work keeps its
         * resources until then.
         */
        void run(WorkContext context) throws Exception;
    }

    /** Carries a request to {@link Engine#exchange}. In the engine's own process it is {@code engine::exchange}. */
    @FunctionalInterface
    public interface Transport {
        /** Must not block. A call that fails or hangs is repeated, so each call should try another member. */
        CompletableFuture<SessionResponse> exchange(SessionRequest request) throws Exception;
    }

    /** A {@link Handler} that gets the whole job of its allocation. A service counts as ready when it is called. */
    @FunctionalInterface
    public interface Runner {
        /** Behaves as {@link Handler#run} does. */
        void run(Start start) throws Exception;
    }

    /** Carries a request to {@link Engine#sync}. */
    @FunctionalInterface
    public interface Connection {
        /** Must not block. A call that fails or hangs is repeated, so each call should try another member. */
        CompletableFuture<WorkerResponse> sync(WorkerRequest request) throws Exception;
    }

    private Worker(Builder builder, Node node, Handler handler) {
        this.handler = handler;
        transport = builder.transportOn.apply(events::add);
        launcher = new RunLauncher(node.id(), builder.executor);
        LongSupplier steppedClockMs = builder.steppedClockMs;
        long quietMs = steppedClockMs == null ? WorkerSession.QUIET_MS : 0; // The clock of a test may stand still.
        session = new WorkerSession(node, UUID.randomUUID().toString(), new Effects(), quietMs);
        long originNs = System.nanoTime();
        clockMs = steppedClockMs != null
                ? steppedClockMs
                : () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNs);
        loop = steppedClockMs != null ? null : new Thread(this::run, "steppe-worker-" + builder.node.id());
    }

    /** Begins a worker for that node, which reaches an engine through {@code transport}. */
    public static Builder builder(Node node, Transport transport) {
        Required.value("transport", transport);
        return new Builder(node, steps -> transport);
    }

    /**
     * Begins a worker in the process of that engine. If the engine is {@link EngineThreads#INVOKED}, the worker has no
     * thread: it follows the engine's clock, and it works inside {@link Engine#doWork()}. So do its handlers, unless it
     * gets an {@linkplain Builder#executor executor}.
     */
    public static Builder builder(Node node, Engine engine) {
        Required.value("engine", engine);
        if (!(engine instanceof WorkerHost host)) {
            return builder(node, engine::exchange);
        }
        WorkerHost.Slot slot = host.newSlot();
        if (slot == null) {
            return new Builder(node, steps -> request -> host.exchange(request, steps));
        }
        Builder builder = builder(node, slot).stepped(slot.clockMs()).executor(HandlerThreads::runInPlace);
        builder.onStart = slot::drive;
        return builder;
    }

    /** Starts a worker that makes the call {@link Engine#sync}, in which each start has its whole job. */
    public static Worker start(Node node, Runner runner, Connection connection) {
        Required.value("runner", runner);
        Required.value("connection", connection);
        Transport transport =
                request -> connection.sync(ReleasedCalls.released(request)).thenApply(ReleasedCalls::current);
        return builder(node, transport).start(context -> {
            context.ready();
            runner.run(ReleasedCalls.released(context.work()));
        });
    }

    /**
     * Completes when the worker and all its tasks have ended: after it has left, or exceptionally with an
     * {@code IllegalStateException} if the engine has refused the node or another worker has taken it.
     */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * Takes no more work, lets the running tasks end within {@code grace}, and leaves. Services go on until the last
     * task has ended. What still runs then is interrupted, and runs again elsewhere. The node gets work again when a
     * new worker starts for it. A second call can only shorten the time.
     *
     * @return the same as {@link #ended}
     */
    public CompletableFuture<Void> leave(Duration grace) {
        if (Required.value("grace", grace).isNegative()) {
            throw new IllegalArgumentException("the time to leave is " + grace + "; it must not be negative");
        }
        long graceMs = Math.min(TimeUnit.MILLISECONDS.convert(grace), WorkerResponse.UNLIMITED);
        events.add(() -> session.leave(nowMs() + graceMs));
        return ended();
    }

    /**
     * {@linkplain #leave Leaves} at once: interrupts the tasks, waits for their ends, and tries for ten seconds to tell
     * an engine. Called by one of its own tasks, it does not wait.
     */
    @Override
    public void close() {
        CompletableFuture<Void> end = leave(Duration.ZERO);
        if (loop != null && !isOwnThread() && !WorkRun.isInside(this)) {
            end.exceptionally(reported -> null).join();
        }
    }

    /**
     * Runs one cycle of a {@linkplain Builder#stepped stepped} worker if an event or a deadline is due, and returns
     * whether it did.
     */
    @Internal
    public boolean step() {
        Runnable first = events.poll();
        if (ended.isDone() || (first == null && nowMs() < dueMs)) {
            return false;
        }
        cycle(first);
        return true;
    }

    /** When a stepped worker has something to do even if nothing happens, by its clock. */
    @Internal
    public long dueMs() {
        return dueMs;
    }

    private void run() {
        cycle(null);
        while (!ended.isDone()) {
            try {
                cycle(events.poll(dueMs - nowMs(), TimeUnit.MILLISECONDS));
            } catch (InterruptedException interrupted) {
                cycle(() -> session.leave(nowMs()));
            }
        }
    }

    private void runEvents(@Nullable Runnable first) {
        for (Runnable event = first; event != null; event = events.poll()) {
            try {
                event.run();
            } catch (RuntimeException e) {
                session.fail("a response cannot be used: " + e);
            }
        }
    }

    private void cycle(@Nullable Runnable first) {
        runEvents(first);
        launcher.awaitBegun();
        runEvents(events.poll());
        if (launcher.isShutDown()) {
            giveBackRuns();
        }
        dueMs = Math.min(session.onTime(nowMs()), launcher.offerAgain(nowMs()));
        if (session.isOver()) {
            launcher.close();
            String fault = session.fault();
            if (fault == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(new IllegalStateException(fault));
            }
        }
    }

    /** No run will begin any more, so the worker leaves, and lets the runs finish that have begun. */
    private void giveBackRuns() {
        session.leave(nowMs() + WorkerResponse.UNLIMITED);
        runs.values().forEach(WorkRun::giveBack);
    }

    RunLauncher launcher() {
        return launcher;
    }

    private long nowMs() {
        return clockMs.getAsLong();
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isOwnThread() {
        return Thread.currentThread() == loop;
    }

    void onReady(WorkRun run) {
        whileCurrent(run, () -> session.onReady(run.work().id(), nowMs()));
    }

    void onProgress(WorkRun run) {
        whileCurrent(
                run, () -> session.onProgress(run.work().id(), Objects.requireNonNullElse(run.takeProgress(), "")));
    }

    /** A thread that a handler has left behind must not speak for the next run of its service. */
    @SuppressWarnings("ReferenceEquality")
    private void whileCurrent(WorkRun run, Runnable event) {
        events.add(() -> {
            if (runs.get(run.work().id()) == run) {
                event.run();
            }
        });
    }

    void onEnd(WorkReport end) {
        events.add(() -> {
            runs.remove(end.id());
            session.onEnd(end, nowMs());
        });
    }

    private final class Effects implements WorkerSession.Effects {
        @Override
        public void send(long callNumber, SessionRequest request) {
            try {
                var _ = transport
                        .exchange(request)
                        .whenComplete((response, failure) -> onResponse(callNumber, response, failure));
            } catch (Throwable failure) {
                onResponse(callNumber, null, failure);
            }
        }

        private void onResponse(long callNumber, @Nullable SessionResponse response, @Nullable Throwable failure) {
            if (response != null) {
                events.add(() -> session.onResponse(callNumber, response, nowMs()));
                return;
            }
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            String reason = cause == null ? "the response is null" : new FailureText(cause).brief();
            events.add(() -> session.onFailure(callNumber, reason, nowMs()));
        }

        @Override
        public void start(Work work) {
            WorkRun run = new WorkRun(Worker.this, work, handler);
            runs.put(work.id(), run);
            launcher.launch(run);
        }

        @Override
        public void stop(AllocationId id) {
            Objects.requireNonNull(runs.get(id)).stop();
        }

        @Override
        public void log(Level level, String message) {
            LOG.log(level, message);
        }
    }

    /** Builds a worker. Used by one thread. */
    public static final class Builder {
        private final Node node;
        /**
         * Creates the transport from an executor for the worker's thread. An engine of this process builds its
         * responses on that thread, and wakes no other thread.
         */
        private final Function<Executor, Transport> transportOn;

        private @Nullable Executor executor;
        private @Nullable LongSupplier steppedClockMs;
        private TaskHandlers handlers = TaskHandlers.NONE;
        private Consumer<Worker> onStart = worker -> {};

        private Builder(Node node, Function<Executor, Transport> transportOn) {
            this.node = Required.value("node", node);
            this.transportOn = transportOn;
        }

        /** Runs the tasks of that type with this handler. A task goes only to workers that have its handler. */
        public <I extends @Nullable Object, O extends @Nullable Object> Builder handle(
                TaskType<I, O> type, TaskHandler<I, O> handler) {
            handlers = handlers.with(Required.value("type", type), Required.value("handler", handler));
            return this;
        }

        /**
         * Runs the handlers on that executor, such as one of virtual threads; by default on threads that the worker
         * reuses. It should have a thread for all that fits on the node. Work that it rejects waits, and is offered
         * again. The worker does not shut it down, and leaves if somebody else does.
         */
        public Builder executor(Executor value) {
            executor = Required.value("executor", value);
            return this;
        }

        /** Gives the worker no thread: one thread at a time calls {@link Worker#step}, and the time is this clock's. */
        @Internal
        public Builder stepped(LongSupplier clockMs) {
            steppedClockMs = clockMs;
            return this;
        }

        /**
         * Opens a new session of the node, which gets only tasks for the handlers of {@link #handle}. What an earlier
         * worker of the node had started is lost, and runs again.
         */
        public Worker start() {
            if (handlers.isEmpty()) {
                throw new IllegalStateException(
                        "the worker of node " + node.id() + " has no handler: call handle first");
            }
            return start(handlers.announcedBy(node, /* runsJobs= */ false), context -> {
                throw new IllegalStateException("the worker of node " + node.id() + " runs only tasks with a handler");
            });
        }

        /** Like {@link #start()}, for a worker that also runs the allocations of jobs, with {@code handler}. */
        public Worker start(Handler handler) {
            return start(handlers.announcedBy(node, /* runsJobs= */ true), Required.value("handler", handler));
        }

        private Worker start(Node announced, Handler ofJobs) {
            Worker worker = new Worker(this, announced, handlers.before(ofJobs));
            onStart.accept(worker);
            if (worker.loop != null) {
                worker.loop.setDaemon(false);
                worker.loop.start();
            }
            return worker;
        }
    }
}
