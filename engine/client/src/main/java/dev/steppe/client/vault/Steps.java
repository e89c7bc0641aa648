package dev.steppe.client.vault;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The next step of one activity: a timer or a response. Setting a step cancels the pending one, so an activity never
 * sees an outdated response. Owned by the provider's thread.
 */
final class Steps {
    private static final long RETRY_MIN_MS = 500;
    private static final long RETRY_MAX_MS = 30_000;

    private final VaultThread thread;
    private @Nullable Future<?> timer;
    private long stepCount;
    private long retryMs = RETRY_MIN_MS;

    Steps(VaultThread thread) {
        this.thread = thread;
    }

    /** Follows a success: the next retry is quick again. */
    void after(long delayMs, Runnable step) {
        retryMs = RETRY_MIN_MS;
        schedule(delayMs, step);
    }

    /** Follows a failure. The delay doubles each time, and is partly random, as an outage hits all nodes at once. */
    void retry(Runnable step) {
        schedule(ThreadLocalRandom.current().nextLong(retryMs / 2, retryMs), step);
        retryMs = Math.min(2 * retryMs, RETRY_MAX_MS);
    }

    private void schedule(long delayMs, Runnable step) {
        cancel();
        timer = thread.after(delayMs, step);
    }

    /** {@code result} never completes with a fault. */
    <T> void await(CompletionStage<T> result, Consumer<T> step) {
        cancel();
        long number = stepCount;
        result.thenAccept(value -> thread.execute(() -> {
            if (number == stepCount) {
                step.accept(value);
            }
        }));
    }

    void cancel() {
        stepCount++;
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
