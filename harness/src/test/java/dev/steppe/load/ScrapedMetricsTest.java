package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Stages from the difference of two scrapes. */
final class ScrapedMetricsTest {
    private static ScrapedMetrics scrape(int fastCount, int count, double sumSeconds) {
        return ScrapedMetrics.parse("""
                # TYPE steppe_stage_seconds histogram
                steppe_stage_seconds_bucket{region="a b",stage="plan",le="1.0E-6"} %d
                steppe_stage_seconds_bucket{region="a b",stage="plan",le="0.002"} %d
                steppe_stage_seconds_bucket{region="a b",stage="plan",le="+Inf"} %<d
                steppe_stage_seconds_sum{region="a b",stage="plan"} %s
                steppe_stage_seconds_bucket{region="a b",stage="planQueue",le="+Inf"} 7
                steppe_stage_seconds_sum{region="a b",stage="planQueue"} 9.0
                """.formatted(fastCount, count, sumSeconds));
    }

    @Test
    void takesPercentilesFromTheBucketsThatGrewAndTheMeanFromTheSum() {
        RemoteReport.Stage plan =
                scrape(13, 24, 0.5012).since(scrape(10, 20, 0.5)).stage("plan", "plan");
        assertEquals(4, plan.nanoseconds().getTotalCount());
        assertEquals(1_000, plan.nanoseconds().getValueAtPercentile(75));
        assertEquals(2_000_000, plan.nanoseconds().getMaxValue(), 2_000);
        assertEquals(300_000, plan.meanNs(), 1);
    }

    @Test
    void hasNothingThatTheServerDidNotObserve() {
        ScrapedMetrics gained = scrape(1, 2, 1).since(scrape(0, 0, 0));
        assertNull(gained.stage("planQueue", "planQueue"));
        assertNull(gained.stage("verify", "verify"));
        assertTrue(Double.isNaN(gained.sum("process_cpu_seconds_total")));
    }
}
