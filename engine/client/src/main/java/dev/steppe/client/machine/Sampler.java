package dev.steppe.client.machine;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Reads counters on demand, so an unwatched client measures nothing. A measurement begins at the previous reading if
 * that is recent; otherwise it takes two readings. Owned by the client's thread.
 */
public final class Sampler<T> {
    /** Long enough for the kernel's ticks and for a task that is throttled. */
    static final long INTERVAL_MIN_MS = 500;

    /** A longer average would not be what the task uses now. */
    static final long INTERVAL_MAX_MS = 15_000;

    private final Callable<T> counters;
    private final Threads threads;
    private @Nullable Reading<T> last;
    private @Nullable CompletableFuture<Measurement<T>> measurement;

    /** {@code readers} may block. */
    public record Threads(EventLoop loop, Executor readers, NanoClock nanoClock, EpochClock epochClock) {}

    private record Reading<T>(T value, long atNs) {}

    public Sampler(Callable<T> counters, Threads threads) {
        this.counters = counters;
        this.threads = threads;
    }

    /** Whether the next measurement would need two readings. */
    public boolean isCold() {
        return ageMs() > INTERVAL_MAX_MS;
    }

    /** Requests share a measurement that is under way or has just ended. */
    public CompletionStage<Measurement<T>> measure() {
        CompletableFuture<Measurement<T>> result = measurement;
        if (result == null || (result.isDone() && ageMs() >= INTERVAL_MIN_MS)) {
            result = new CompletableFuture<>();
            measurement = result;
            read(isCold() ? null : last, result);
        }
        return result;
    }

    private long ageMs() {
        return last == null
                ? Long.MAX_VALUE
                : TimeUnit.NANOSECONDS.toMillis(threads.nanoClock().nanoTime() - last.atNs());
    }

    private void read(@Nullable Reading<T> before, CompletableFuture<Measurement<T>> result) {
        threads.readers().execute(() -> {
            try {
                Reading<T> now =
                        new Reading<>(counters.call(), threads.nanoClock().nanoTime());
                threads.loop().execute(() -> onReading(before, now, result));
            } catch (Exception fault) { // The caller's to report, whatever a driver throws.
                result.completeExceptionally(fault);
            }
        });
    }

    private void onReading(@Nullable Reading<T> before, Reading<T> now, CompletableFuture<Measurement<T>> result) {
        last = now;
        if (before == null) {
            threads.loop().after(INTERVAL_MIN_MS, () -> read(now, result));
        } else {
            long elapsedNs = now.atNs() - before.atNs();
            result.complete(new Measurement<>(
                    before.value(), now.value(), elapsedNs, threads.epochClock().time()));
        }
    }
}
