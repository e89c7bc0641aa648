package dev.steppe.client.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which readings make a measurement; the counter counts its readings, and the clock is manual. */
final class SamplerTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final AtomicInteger readingCount = new AtomicInteger();
    private final AtomicBoolean isBroken = new AtomicBoolean();
    private final ThreadLoop loop = new ThreadLoop("sampler-test", nowNs::get);
    private final Sampler<Integer> sampler = new Sampler<>(
            () -> {
                if (isBroken.get()) {
                    throw new IOException("unreadable");
                }
                return readingCount.incrementAndGet();
            },
            new Sampler.Threads(loop, Runnable::run, nowNs::get, () -> 0));

    @BeforeEach
    void start() {
        loop.start();
    }

    @AfterEach
    void close() {
        loop.close();
    }

    /** Lets time pass only while the sampler waits for its second reading. */
    private String measureAfter(long delayMs) throws Exception {
        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(delayMs));
        CompletableFuture<Measurement<Integer>> result =
                CompletableFuture.supplyAsync(sampler::measure, loop).thenCompose(Function.identity());
        Eventually.holds("the measurement has ended", () -> {
            CompletableFuture.runAsync(() -> {}, loop)
                    .thenRunAsync(() -> {}, loop)
                    .get();
            if (!result.isDone()) {
                nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(Sampler.INTERVAL_MIN_MS));
                CompletableFuture.runAsync(() -> {}, loop).get();
            }
            return result.isDone();
        });
        return result.get().before() + " to " + result.get().now();
    }

    @Test
    void aMeasurementBeginsAtThePreviousReadingOnlyIfThatIsRecent() throws Exception {
        assertEquals("1 to 2", measureAfter(0));
        assertEquals("2 to 3", measureAfter(Sampler.INTERVAL_MIN_MS));
        assertEquals("2 to 3", measureAfter(Sampler.INTERVAL_MIN_MS - 1), "shared");
        assertEquals("4 to 5", measureAfter(Sampler.INTERVAL_MAX_MS));
    }

    @Test
    void aFaultIsReportedAndNotKept() throws Exception {
        isBroken.set(true);
        assertThrows(ExecutionException.class, () -> measureAfter(0));
        isBroken.set(false);
        assertEquals("1 to 2", measureAfter(0));
    }
}
