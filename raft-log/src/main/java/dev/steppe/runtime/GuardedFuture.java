package dev.steppe.runtime;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A future for embedders, which consults a {@link Guard} before a thread waits for it: the thread that is to complete
 * it would wait for ever. Dependent stages have the same guard. The results of static methods such as {@code allOf} do
 * not. Any thread.
 *
 * @param <T> the result
 */
public final class GuardedFuture<T> extends CompletableFuture<T> {
    /** How long a thread waits before it looks for its own work again. */
    private static final long POLL_NS = 20_000_000;

    private final Guard guard;

    /** Decides how the calling thread waits for a future that is not done. */
    @FunctionalInterface
    public interface Guard {
        /**
         * Returns null if the thread may simply wait. Otherwise returns work that the future may depend on, and that
         * the thread does while it waits: each call does one step, and returns whether more is due at once.
         *
         * @throws IllegalStateException if the thread must not wait
         */
        @Nullable
        BooleanSupplier beforeWait();
    }

    /** A future that is not done. */
    public GuardedFuture(Guard guard) {
        this.guard = guard;
    }

    /**
     * The exception that a guard throws; {@code owner} names the component that has invoked the callback, such as
     * {@code engine}.
     */
    public static IllegalStateException refusal(String owner) {
        return new IllegalStateException("a callback of this " + owner + " waits for one of its futures on thread "
                + Thread.currentThread().getName() + ", which the " + owner + " needs to complete it: chain the future"
                + " with thenCompose, or wait on a thread of your own");
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new GuardedFuture<>(guard);
    }

    @Override
    public T join() {
        BooleanSupplier work = isDone() ? null : guard.beforeWait();
        boolean isInterrupted = false;
        try {
            while (work != null && !isDone()) {
                try {
                    workWhileWaiting(work, Long.MAX_VALUE);
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
            return super.join();
        } catch (CancellationException e) {
            throw withReason(e);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        BooleanSupplier work = isDone() ? null : guard.beforeWait();
        if (work != null) {
            workWhileWaiting(work, Long.MAX_VALUE);
        }
        try {
            return super.get();
        } catch (CancellationException e) {
            throw withReason(e);
        }
    }

    @Override
    public T get(long limit, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long limitNs = unit.toNanos(limit);
        BooleanSupplier work = isDone() || limitNs <= 0 ? null : guard.beforeWait();
        if (work != null) {
            workWhileWaiting(work, limitNs);
        }
        try {
            return super.get(work == null ? limitNs : 0, TimeUnit.NANOSECONDS);
        } catch (CancellationException e) {
            throw withReason(e);
        }
    }

    /** Returns when this future is done, or after {@code limitNs}. */
    private void workWhileWaiting(BooleanSupplier work, long limitNs) throws InterruptedException {
        long startNs = System.nanoTime();
        for (long leftNs = limitNs; leftNs > 0 && !isDone(); leftNs = limitNs - (System.nanoTime() - startNs)) {
            if (!work.getAsBoolean()) {
                awaitDone(Math.min(leftNs, POLL_NS));
            }
        }
    }

    private void awaitDone(long limitNs) throws InterruptedException {
        try {
            super.get(limitNs, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | CancellationException | TimeoutException e) {
            return; // The caller reads the outcome.
        }
    }

    /**
     * Unwraps the original cancellation. From Java 23 on, it arrives inside another {@code CancellationException},
     * whose message is only the name of the method.
     */
    private static CancellationException withReason(CancellationException thrown) {
        return thrown.getCause() instanceof CancellationException original ? original : thrown;
    }
}
