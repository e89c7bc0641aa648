package dev.steppe.micrometer;

import dev.steppe.metrics.DurationHistogram;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A timer of Micrometer that follows a histogram of the server. Used by one thread at a time.
 *
 * <p>Micrometer cannot adopt bucket counts, and the server's agents must not call it. So each duration that the
 * histogram has gained is recorded again, with a value from its bucket. All values lie at the same fraction of their
 * buckets, which is chosen so that they add up to the gain of the histogram's sum. If the buckets (32, 34] µs and (64,
 * 68] µs have gained one duration each, and the sum 99 µs, the fraction is a half: 33 µs and 66 µs. Counts and buckets
 * are thus exact, the sum is exact but for rounding, and the timer's maximum is within its bucket: 6.25 %, or a
 * microsecond.
 */
final class ReplayedTimer {
    private static final int LAST_BUCKET = DurationHistogram.BUCKET_COUNT - 1;

    private final DurationHistogram histogram;
    private final Timer timer;
    private final long[] replayedCounts = new long[DurationHistogram.BUCKET_COUNT];
    private long replayedSumNs;

    ReplayedTimer(String name, Tags tags, DurationHistogram histogram, MeterRegistry registry) {
        this.histogram = histogram;
        Duration[] bounds = IntStream.range(0, LAST_BUCKET)
                .filter(bucket -> DurationHistogram.isCoarse(DurationHistogram.boundUs(bucket)))
                .mapToObj(bucket -> Duration.ofNanos(highestNs(bucket)))
                .toArray(Duration[]::new);
        timer = Timer.builder(name).tags(tags).serviceLevelObjectives(bounds).register(registry);
    }

    Timer timer() {
        return timer;
    }

    /** Takes time in proportion to the durations that the histogram has gained. */
    void catchUp() {
        long[] gains = new long[replayedCounts.length];
        double lowestSumNs = 0;
        double widthSumNs = 0;
        for (int bucket = 0; bucket < gains.length; bucket++) {
            gains[bucket] = histogram.countIn(bucket) - replayedCounts[bucket];
            lowestSumNs += (double) gains[bucket] * lowestNs(bucket);
            widthSumNs += (double) gains[bucket] * widthNs(bucket);
        }
        // The sum is not read together with the counts. If the fraction is clamped here, the next call makes up for the
        // difference.
        double fraction =
                Math.max(0, Math.min(1, (histogram.sumNs() - replayedSumNs - lowestSumNs) / Math.max(1, widthSumNs)));
        for (int bucket = 0; bucket < gains.length; bucket++) {
            long durationNs = lowestNs(bucket) + Math.round(fraction * widthNs(bucket));
            for (long i = 0; i < gains[bucket]; i++) {
                timer.record(durationNs, TimeUnit.NANOSECONDS);
            }
            replayedCounts[bucket] += gains[bucket];
            replayedSumNs += gains[bucket] * durationNs;
        }
    }

    private static long lowestNs(int bucket) {
        return bucket == 0 ? 0 : highestNs(bucket - 1) + 1;
    }

    /** The last bucket has no bound, and ends at a day here. */
    private static long highestNs(int bucket) {
        return bucket == LAST_BUCKET ? TimeUnit.DAYS.toNanos(1) : DurationHistogram.boundUs(bucket) * 1_000;
    }

    private static long widthNs(int bucket) {
        return highestNs(bucket) - lowestNs(bucket);
    }
}
