package dev.steppe.server;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.runtime.GuardedFuture;
import dev.steppe.runtime.NamedThreads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of an engine, which runs the embedder's callbacks, so that a callback that blocks stops neither
 * the agents nor other callbacks. Any thread.
 *
 * <p>Without an executor of the embedder, {@link CallbackThreads} complete them, and the callback of a response that
 * waits for a future fails. On the embedder's executor a callback may wait. If the executor then has no thread left for
 * the completions, the waiting thread runs them itself.
 */
final class Callbacks implements Executor {
    /** Callbacks that run inside waiting callbacks on one thread; bounds the stack. */
    private static final int DEPTH_MAX = 16;

    // The state of a thread is an array: a class of Steppe in the embedder's threads would retain its class loader.
    /** Above 0 while the engine needs the thread to complete further futures. */
    private static final int COMPLETING = 0;
    /** 1 once the thread has run a task for the embedder's executor. */
    private static final int OF_EXECUTOR = 1;
    /** How many completions the thread runs inside its waits. */
    private static final int DEPTH = 2;

    @SuppressWarnings("ThreadLocalUsage") // A thread may serve one engine and wait for another.
    private final ThreadLocal<int[]> states = ThreadLocal.withInitial(() -> new int[DEPTH + 1]);

    private final @Nullable Executor executor;
    private final boolean isInvoked;
    private final CallbackThreads threads;
    /**
     * The threads that complete the ends of jobs. Their callbacks may wait, since no response is queued behind them.
     */
    private final CallbackThreads endThreads;
    /** Completions that the embedder's executor has not begun. It has one {@link #runNext} for each. */
    private final Queue<Runnable> pending = new ConcurrentLinkedQueue<>();

    private final Runnable runNext = this::runNext;
    private volatile boolean isClosing;

    Callbacks(EngineConfig config) {
        executor = config.callbacks();
        isInvoked = config.threads() == EngineThreads.INVOKED;
        threads = new CallbackThreads(config.region() + "-callbacks", this::complete);
        endThreads = new CallbackThreads(config.region() + "-ends", Runnable::run);
    }

    /** Runs a task that completes a future. */
    @Override
    public void execute(Runnable completion) {
        execute(completion, threads);
    }

    /** Runs a task that completes the future of a job's end. */
    void executeEnd(Runnable completion) {
        execute(completion, endThreads);
    }

    private void execute(Runnable completion, CallbackThreads own) {
        if (executor != null) {
            pending.add(completion);
            complete(this::handOver);
        } else if (!isInvoked && (isClosing || NamedThreads.isCurrent())) {
            own.execute(completion);
        } else {
            complete(completion); // The caller drives the engine, or its request is answered before it returns.
        }
    }

    private void handOver() {
        try {
            if (executor != null) {
                executor.execute(runNext);
            }
        } catch (RejectedExecutionException e) {
            runNext(); // No future stays open because its executor was shut down first.
        }
    }

    private void complete(Runnable completion) {
        int[] state = states.get();
        state[COMPLETING]++;
        try {
            completion.run();
        } finally {
            state[COMPLETING]--;
        }
    }

    private void runNext() {
        Runnable completion = pending.poll();
        if (completion != null) {
            runOnExecutor(completion);
        }
    }

    private void runOnExecutor(Runnable task) {
        int[] state = states.get();
        if (state[COMPLETING] == 0) {
            state[OF_EXECUTOR] = 1;
        }
        task.run();
    }

    /**
     * The executor for a listener that is to run on {@code chosen}, which may be the executor that completes futures.
     */
    Executor forListener(Executor chosen) {
        return chosen == executor ? task -> chosen.execute(() -> runOnExecutor(task)) : chosen;
    }

    /** Whether the calling thread is one that the engine has started for the callbacks of responses. */
    boolean isOwnThread() {
        return threads.isCurrent();
    }

    /** Whether further futures complete only after the calling thread has left its callback. */
    boolean needsCurrentThread() {
        return states.get()[COMPLETING] > 0;
    }

    /** The work of the calling thread while it waits for a future; see {@link GuardedFuture.Guard}. */
    @Nullable
    BooleanSupplier workWhileWaiting() {
        return states.get()[OF_EXECUTOR] == 0 ? null : new Substitute();
    }

    /** From now on no callback runs on the thread that closes the engine, which has other requests to end. */
    void beginClosing() {
        isClosing = true;
    }

    /** Returns when the futures are complete, unless the embedder's executor completes them. Idempotent. */
    void close() {
        threads.close();
        endThreads.close();
    }

    /** Runs the pending completions from the moment when the executor has left one of them waiting for a whole poll. */
    private final class Substitute implements BooleanSupplier {
        private @Nullable Runnable seen;
        private boolean isStalled;

        @Override
        public boolean getAsBoolean() {
            Runnable next = pending.peek();
            isStalled = next != null && (isStalled || next == seen);
            seen = next;
            if (isStalled) {
                int[] state = states.get();
                if (state[DEPTH] == DEPTH_MAX) {
                    throw GuardedFuture.refusal("engine");
                }
                state[DEPTH]++;
                try {
                    runNext();
                } finally {
                    state[DEPTH]--;
                }
            }
            return isStalled;
        }
    }
}
