package dev.steppe.agent.state;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Lets requests wait briefly for something rare that nobody announces, such as a new leader. One task checks all
 * conditions, and only while some request waits. Thread-safe.
 */
public final class StatePoller {
    private static final long PERIOD_MS = 25;

    private final ScheduledExecutorService executor;
    /** Owned by the executor. */
    private final List<Waiter> waiters = new ArrayList<>();

    private record Waiter(BooleanSupplier condition, long deadlineNs, CompletableFuture<Void> end) {
        boolean tryEnd() {
            try {
                if (condition.getAsBoolean() || System.nanoTime() - deadlineNs >= 0) {
                    end.complete(null);
                }
            } catch (RuntimeException fault) {
                end.completeExceptionally(fault); // Thrown on, it would end the polling for all requests.
            }
            return end.isDone();
        }
    }

    /** {@code executor} runs one task at a time. */
    public StatePoller(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    /**
     * Completes on the executor when the condition holds or the time has passed, so what follows must be quick. Fails
     * if the condition throws.
     */
    public CompletionStage<Void> await(BooleanSupplier condition, long timeoutMs) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        Waiter waiter = new Waiter(condition, deadlineNs, new CompletableFuture<>());
        executor.execute(() -> {
            waiters.add(waiter);
            if (waiters.size() == 1) {
                poll();
            }
        });
        return waiter.end();
    }

    private void poll() {
        waiters.removeIf(Waiter::tryEnd);
        if (!waiters.isEmpty()) {
            ScheduledFuture<?> _ = executor.schedule(this::poll, PERIOD_MS, TimeUnit.MILLISECONDS);
        }
    }
}
