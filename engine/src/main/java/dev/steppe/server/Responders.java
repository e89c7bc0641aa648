package dev.steppe.server;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of workers' calls, which compare a request with the state and build its response. An engine with
 * dedicated threads has a pool for that, so that the calls of many workers use many cores. Any other engine has few
 * cores, and runs the steps among its callbacks. Any thread.
 */
final class Responders implements Executor {
    private static final int CORES_FOR_THREAD = 4;
    private static final long IDLE_MAX_MS = 10_000;
    private static final long END_WAIT_MS = 1_000;

    private final Callbacks callbacks;
    /** The pool of an engine with dedicated threads. Its queue has at most a few steps for each open call. */
    private final @Nullable ThreadPoolExecutor pool;

    Responders(EngineConfig config, Callbacks callbacks) {
        this.callbacks = callbacks;
        pool = config.threads() == EngineThreads.DEDICATED ? newPool(config.region() + "-responses") : null;
    }

    private ThreadPoolExecutor newPool(String name) {
        int count = Math.max(2, Runtime.getRuntime().availableProcessors() / CORES_FOR_THREAD);
        ThreadPoolExecutor made = new ThreadPoolExecutor(
                count,
                count,
                IDLE_MAX_MS,
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                new NamedThreads(name, HaltSwitch.log()),
                (step, closed) -> callbacks.execute(step));
        made.allowCoreThreadTimeOut(true);
        return made;
    }

    @Override
    public void execute(Runnable step) {
        (pool == null ? callbacks : pool).execute(step);
    }

    /** The future for the embedder, which completes among the callbacks. */
    <T> CompletableFuture<T> delivered(CompletableFuture<T> response) {
        return pool == null || response.isDone() ? response : response.thenApplyAsync(given -> given, callbacks);
    }

    /** Waits for the steps that the pool has accepted. Later steps run among the callbacks. */
    void close() {
        if (pool == null) {
            return;
        }
        pool.shutdown();
        boolean isInterrupted = Thread.interrupted();
        try {
            var _ = pool.awaitTermination(END_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            isInterrupted = true;
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
