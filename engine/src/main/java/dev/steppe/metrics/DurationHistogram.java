package dev.steppe.metrics;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts durations in fixed buckets: one for each microsecond up to 32, then 16 in each octave up to 2^30 microseconds
 * (18 minutes), then one without a bound. A bucket includes its upper bound. Counts only grow, so the difference of two
 * readings is the histogram of the time between them.
 *
 * <p>Not an HdrHistogram: a collector needs the exact sum, and must read without making the writer pay for a lock or a
 * phaser. Any thread reads; the sum may then lag behind the counts by the durations that are being recorded.
 */
public final class DurationHistogram {
    /** The last bucket has no bound. */
    public static final int BUCKET_COUNT = 433;

    private static final int STEP_BITS = 4;
    private static final int STEP_COUNT = 1 << STEP_BITS;
    private static final int SUM_SLOT = BUCKET_COUNT;

    private final AtomicLongArray slots = new AtomicLongArray(BUCKET_COUNT + 1);

    /** Records a duration, which must not be negative. Only for a histogram that has a single writer. */
    public void record(long durationNs) {
        int bucket = bucketOf(durationNs);
        slots.setOpaque(bucket, slots.getPlain(bucket) + 1);
        slots.setOpaque(SUM_SLOT, slots.getPlain(SUM_SLOT) + durationNs);
    }

    /** Records a duration in a histogram that several threads write. */
    public void recordConcurrently(long durationNs) {
        slots.getAndIncrement(bucketOf(durationNs));
        slots.getAndAdd(SUM_SLOT, durationNs);
    }

    private static int bucketOf(long durationNs) {
        long belowUs = (durationNs - 1) / 1_000;
        int shift = Math.max(0, Long.SIZE - 1 - STEP_BITS - Long.numberOfLeadingZeros(belowUs));
        return (int) Math.min(BUCKET_COUNT - 1, (long) shift * STEP_COUNT + (belowUs >> shift));
    }

    /** The upper bound of a bucket in microseconds; {@link Long#MAX_VALUE} for the last one. */
    public static long boundUs(int bucket) {
        int shift = Math.max(0, bucket / STEP_COUNT - 1);
        return bucket == BUCKET_COUNT - 1 ? Long.MAX_VALUE : (bucket - (long) shift * STEP_COUNT + 1) << shift;
    }

    /** Whether collectors store this bound: the powers of two, and the values halfway between them. */
    public static boolean isCoarse(long boundUs) {
        return boundUs >> Long.numberOfTrailingZeros(boundUs) <= 3;
    }

    /** The durations in one bucket, without those in lower buckets. */
    public long countIn(int bucket) {
        return slots.getOpaque(bucket);
    }

    /** The number of all durations. */
    public long count() {
        long count = 0;
        for (int bucket = 0; bucket < BUCKET_COUNT; bucket++) {
            count += countIn(bucket);
        }
        return count;
    }

    /** The sum of all durations. It starts again at 0 after 2^63 ns, which collectors take for a reset. */
    public long sumNs() {
        return slots.getOpaque(SUM_SLOT) & Long.MAX_VALUE;
    }
}
