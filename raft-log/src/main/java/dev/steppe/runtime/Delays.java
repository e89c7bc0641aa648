package dev.steppe.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * Runs tasks later, like {@link CompletableFuture#delayedExecutor}. The timer of that method is a thread that never
 * ends, and it retains the class loader of whoever used it first. On two processors it also starts a thread for each
 * task. These threads are reused, and end when no task is left. A task that blocks delays no other. Any thread.
 */
public final class Delays {
    private static final DelayTimer TIMER = new DelayTimer("delays", 100);

    private Delays() {}

    /** Runs each task after {@code delayMs}. */
    public static Executor after(long delayMs) {
        return task -> {
            var _ = schedule(delayMs, task);
        };
    }

    /** Runs {@code task} after {@code delayMs}. If the result is cancelled, the timer forgets the task at once. */
    public static Future<?> schedule(long delayMs, Runnable task) {
        return TIMER.schedule(delayMs, task);
    }
}
