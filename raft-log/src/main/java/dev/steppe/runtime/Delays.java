package dev.steppe.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks later, like {@link CompletableFuture#delayedExecutor}. The timer of that method is a thread that never
 * ends, and it retains the class loader of whoever used it first. This timer ends when no task is left. Any thread.
 */
public final class Delays {
    private static final long IDLE_MAX_MS = 100;
    /** The timer only hands tasks over, so a task that blocks delays no other. */
    private static final Executor WORKERS = new CompletableFuture<>().defaultExecutor();

    private static final ScheduledThreadPoolExecutor TIMER = newTimer();

    private Delays() {}

    private static ScheduledThreadPoolExecutor newTimer() {
        var timer = new ScheduledThreadPoolExecutor(1, new NamedThreads("delays", HaltSwitch.log()));
        timer.setKeepAliveTime(IDLE_MAX_MS, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /** Runs each task after {@code delayMs}, on the default executor of futures. */
    public static Executor after(long delayMs) {
        return task -> {
            var unused = schedule(delayMs, task);
        };
    }

    /** The same for one task. If the result is cancelled, the timer forgets the task at once. */
    public static Future<?> schedule(long delayMs, Runnable task) {
        return TIMER.schedule(() -> WORKERS.execute(task), delayMs, TimeUnit.MILLISECONDS);
    }
}
