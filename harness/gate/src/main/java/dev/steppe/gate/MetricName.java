package dev.steppe.gate;

import java.util.Comparator;

/**
 * The name of a metric, {@code BENCHMARK:PART}.
 *
 * @param benchmark class and method, with the parameters in brackets
 * @param part a mode of JMH such as {@code avgt}, a percentile such as {@code p99}, or the name of a counter
 */
public record MetricName(String benchmark, String part) implements Comparable<MetricName> {
    private static final Comparator<MetricName> ORDER =
            Comparator.comparing(MetricName::benchmark).thenComparing(MetricName::part);

    @Override
    public int compareTo(MetricName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return benchmark + ":" + part;
    }
}
