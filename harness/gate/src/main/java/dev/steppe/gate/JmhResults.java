package dev.steppe.gate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The metrics of one fork in the JSON that JMH writes.
 *
 * <p>Other processes can only slow an iteration down, so a time counts by the lower quartile of its iterations, and a
 * throughput by the upper one. Counters count by their mean.
 */
final class JmhResults {
    /** The part of a metric that is a high percentile. */
    static final String TAIL = "p99";

    private static final String MEDIAN = "p50";
    private static final String ALLOCATED = "gc.alloc.rate.norm";
    private static final String ALLOCATION_RATE = "gc.alloc.rate";
    /** JMH itself allocates up to this much in a second, MB. */
    private static final double OWN_ALLOCATION_RATE = 1;

    private JmhResults() {}

    /** The metrics by name. Values that JMH could not measure are absent. */
    static SortedMap<MetricName, Reading> readings(JsonNode results) {
        SortedMap<MetricName, Reading> readings = new TreeMap<>();
        for (JsonNode result : results) {
            String benchmark = benchmark(result);
            JsonNode primary = result.path("primaryMetric");
            if (primary.has("rawDataHistogram")) {
                put(readings, new MetricName(benchmark, MEDIAN), percentile(primary, 0.5), 0, unit(primary));
                put(readings, new MetricName(benchmark, TAIL), percentile(primary, 0.99), 0, unit(primary));
            } else {
                String mode = result.path("mode").asText();
                put(readings, new MetricName(benchmark, mode), best(values(primary), unit(primary)), 0, unit(primary));
            }
            JsonNode secondary = result.path("secondaryMetrics");
            secondary.properties().forEach(entry -> addSecondary(benchmark, entry.getKey(), secondary, readings));
        }
        return readings;
    }

    private static void addSecondary(
            String benchmark, String key, JsonNode secondary, SortedMap<MetricName, Reading> readings) {
        String part = plain(key);
        JsonNode metric = secondary.path(key);
        List<Double> values = values(metric);
        String unit = unit(metric);
        if (part.equals(ALLOCATED)) {
            double bytes = quantile(values, 0.5);
            String rateKey = key.substring(0, key.length() - ALLOCATED.length()) + ALLOCATION_RATE;
            double rate = quantile(values(secondary.path(rateKey)), 0.5);
            double own = rate > 0 ? bytes / rate * OWN_ALLOCATION_RATE : 0;
            put(readings, new MetricName(benchmark, part), bytes, own, unit);
        } else if (!part.startsWith("gc.") && !isOwnPercentile(part)) {
            double mean = values.stream().mapToDouble(value -> value).average().orElse(Double.NaN);
            double value = Reading.isTime(unit) ? best(values, unit) : mean;
            put(readings, new MetricName(benchmark, part), value, 0, unit);
        }
    }

    /**
     * Whether JMH itself has added the metric in the mode {@code sample}, from {@code p0.00} to {@code p1.00}, in older
     * releases after the name of the method. These are no counters, and the highest is one operation's bad luck.
     */
    private static boolean isOwnPercentile(String part) {
        String last = part.substring(Math.max(part.lastIndexOf('·'), part.lastIndexOf(':')) + 1);
        return last.equals("p1.00")
                || (last.startsWith("p0.") && last.chars().skip("p0.".length()).allMatch(Character::isDigit));
    }

    /** Releases of JMH before 1.36 put a dot before the names of profilers' metrics. */
    private static String plain(String key) {
        return key.startsWith("·") ? key.substring(1) : key;
    }

    private static void put(
            SortedMap<MetricName, Reading> readings, MetricName name, double value, double offset, String unit) {
        if (Double.isFinite(value)) {
            readings.putIfAbsent(name, new Reading(value, offset, unit));
        }
    }

    /** Class, method and parameters, for instance {@code a.Copy.bytes[length=8]}. */
    static String benchmark(JsonNode result) {
        List<String> parameters = new ArrayList<>();
        result.path("params")
                .properties()
                .forEach(entry ->
                        parameters.add(entry.getKey() + "=" + entry.getValue().asText()));
        String name = result.path("benchmark").asText();
        return parameters.isEmpty() ? name : name + parameters.stream().collect(Collectors.joining(",", "[", "]"));
    }

    private static String unit(JsonNode metric) {
        return metric.path("scoreUnit").asText();
    }

    private static List<Double> values(JsonNode metric) {
        List<Double> values = new ArrayList<>();
        metric.path("rawData")
                .forEach(fork -> fork.forEach(sample -> {
                    if (sample.isNumber()) {
                        values.add(sample.asDouble());
                    }
                }));
        return values;
    }

    private static double best(List<Double> values, String unit) {
        return quantile(values, Reading.isThroughput(unit) ? 0.75 : 0.25);
    }

    /** A percentile of the durations in each iteration, and of these the lower quartile. */
    private static double percentile(JsonNode metric, double part) {
        List<Double> ofIterations = new ArrayList<>();
        metric.path("rawDataHistogram")
                .forEach(fork -> fork.forEach(iteration -> ofIterations.add(percentileOf(iteration, part))));
        return quantile(ofIterations, 0.25);
    }

    /** {@code counted}: pairs of a value and its count, by value. */
    private static double percentileOf(JsonNode counted, double part) {
        long count = 0;
        for (JsonNode sample : counted) {
            count += sample.path(1).asLong();
        }
        long rank = (long) Math.ceil(count * part);
        for (JsonNode sample : counted) {
            rank -= sample.path(1).asLong();
            if (rank <= 0) {
                return sample.path(0).asDouble();
            }
        }
        return Double.NaN;
    }

    /** Interpolates between the neighbours; not a number if there are no values. */
    static double quantile(List<Double> values, double part) {
        double[] sorted = values.stream().mapToDouble(value -> value).toArray();
        if (sorted.length == 0) {
            return Double.NaN;
        }
        Arrays.sort(sorted);
        double place = part * (sorted.length - 1);
        int below = (int) place;
        int above = Math.min(sorted.length - 1, below + 1);
        return sorted[below] + (place - below) * (sorted[above] - sorted[below]);
    }
}
