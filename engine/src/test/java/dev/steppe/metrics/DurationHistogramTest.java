package dev.steppe.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class DurationHistogramTest {
    private static final int LAST = DurationHistogram.BUCKET_COUNT - 1;

    @Test
    void aBucketIncludesItsBoundAndNotANanosecondMore() {
        for (int bucket = 0; bucket < LAST; bucket++) {
            DurationHistogram histogram = new DurationHistogram();
            long boundNs = DurationHistogram.boundUs(bucket) * 1_000;
            histogram.record(boundNs);
            histogram.recordConcurrently(boundNs + 1);

            assertEquals(1, histogram.countIn(bucket), "bucket " + bucket);
            assertEquals(1, histogram.countIn(bucket + 1), "bucket " + bucket);
            assertEquals(2 * boundNs + 1, histogram.sumNs());
        }
    }

    @Test
    void aBucketSpansAMicrosecondOrAtMostASixteenthOfItsLowerBound() {
        for (int bucket = 1; bucket < LAST; bucket++) {
            long lowerUs = DurationHistogram.boundUs(bucket - 1);
            long widthUs = DurationHistogram.boundUs(bucket) - lowerUs;
            assertTrue(widthUs >= 1 && widthUs <= Math.max(1, lowerUs / 16), "bucket " + bucket);
        }
        assertEquals(1L << 30, DurationHistogram.boundUs(LAST - 1));
    }

    @Test
    void countsTheShortestAndTheLongestDuration() {
        DurationHistogram histogram = new DurationHistogram();
        histogram.record(0);
        histogram.record(Long.MAX_VALUE);

        assertEquals(1, histogram.countIn(0));
        assertEquals(1, histogram.countIn(LAST));
    }
}
