package dev.steppe.agent.metrics;

import dev.steppe.api.Gauge;
import dev.steppe.metrics.DurationHistogram;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.metrics.Stage;
import dev.steppe.server.RegionGauges;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The metrics of one response, each with the region as a label. Used by one thread at a time. */
public final class Scrape {
    private final String region;
    private final RegionGauges gauges;
    private final List<Timing> timings = new ArrayList<>();

    /**
     * Durations: a histogram or, without buckets, a summary.
     *
     * @param buckets the count in each bucket alone, by its upper bound in seconds
     */
    record Timing(
            String name,
            SortedMap<String, String> labels,
            long count,
            double sumSeconds,
            SortedMap<Double, Long> buckets) {}

    /** Which bounds of a {@link DurationHistogram} are exposed. */
    public enum Resolution {
        /** Powers of two and the values halfway between them: 61 series, few enough to store. */
        COARSE,
        /** All 433, for percentiles within 6.25 %. */
        FINE;

        private boolean exposes(long boundUs) {
            return this == FINE || DurationHistogram.isCoarse(boundUs);
        }
    }

    /** Begins without a metric. */
    public Scrape(String region) {
        this.region = region;
        gauges = new RegionGauges(region);
    }

    /** Takes the gauges and counters. */
    public RegionGauges gauges() {
        return gauges;
    }

    /** Adds the histogram of each stage. */
    public void addStages(ServerMeter meter, Resolution resolution) {
        for (Stage stage : Stage.values()) {
            addHistogram("steppe_stage_seconds", Map.of("stage", stage.text()), meter.times(stage), resolution);
        }
    }

    void addHistogram(String name, Map<String, String> labels, DurationHistogram histogram, Resolution resolution) {
        SortedMap<Double, Long> buckets = new TreeMap<>();
        long count = 0;
        long exposedCount = 0;
        for (int bucket = 0; bucket < DurationHistogram.BUCKET_COUNT; bucket++) {
            count += histogram.countIn(bucket);
            long boundUs = DurationHistogram.boundUs(bucket);
            boolean isLast = boundUs == Long.MAX_VALUE;
            if (isLast || resolution.exposes(boundUs)) {
                buckets.put(isLast ? Double.POSITIVE_INFINITY : boundUs / 1e6, count - exposedCount);
                exposedCount = count;
            }
        }
        timings.add(new Timing(name, withRegion(labels), count, histogram.sumNs() / 1e9, buckets));
    }

    void addSummary(String name, Map<String, String> labels, long count, double sumSeconds) {
        timings.add(new Timing(name, withRegion(labels), count, sumSeconds, Collections.emptySortedMap()));
    }

    private SortedMap<String, String> withRegion(Map<String, String> labels) {
        SortedMap<String, String> all = new TreeMap<>(labels);
        all.put("region", region);
        return all;
    }

    List<Timing> timings() {
        return timings;
    }

    /** Everything as single numbers, ordered by name. Of durations, only count and sum remain. */
    public List<Gauge> flattened() {
        List<Gauge> all = new ArrayList<>(gauges.toList());
        for (Timing timing : timings) {
            all.add(new Gauge(timing.name() + "_count", timing.labels(), (double) timing.count()));
            all.add(new Gauge(timing.name() + "_sum", timing.labels(), timing.sumSeconds()));
        }
        all.sort(Comparator.comparing(Gauge::name));
        return all;
    }
}
