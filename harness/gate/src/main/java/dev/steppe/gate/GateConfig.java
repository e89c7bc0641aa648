package dev.steppe.gate;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How a gate measures and decides.
 *
 * @param thresholds by {@link MetricName} with {@code *} for any characters: a change for the worse up to this fraction
 *     is allowed; the longest matching name counts
 * @param higherIsBetter names of counters of which more is better
 * @param ignored names of metrics that are not compared
 * @param clock which times are compared
 * @param effort how long to measure
 * @param othersMaxPct a pair of forks is repeated if other processes used more of the machine meanwhile, percent
 * @param include the benchmarks, as JMH's regular expression; empty: those that the jar names, or else all
 * @param arguments further arguments for JMH
 */
public record GateConfig(
        SortedMap<String, Double> thresholds,
        List<String> higherIsBetter,
        List<String> ignored,
        Clock clock,
        Effort effort,
        int othersMaxPct,
        String include,
        List<String> arguments) {
    /** For times: forks of one build differ by a few percent even on a calm machine. */
    private static final double TIME_THRESHOLD = 0.05;

    private static final double TAIL_THRESHOLD = 0.2;
    /** For counters, which do not depend on the machine. */
    private static final double COUNTER_THRESHOLD = 0.01;

    /** What applies without a file. */
    public static final GateConfig DEFAULT =
            new GateConfig(new TreeMap<>(), List.of(), List.of(), Clock.ELAPSED, Effort.DEFAULT, 25, "", List.of());

    /** Which times are compared. */
    public enum Clock {
        /** Elapsed time as JMH measures it, and processor time; needs a calm machine. */
        ELAPSED,
        /** Processor time alone, for machines that are never calm. Waiting for locks and disks costs nothing then. */
        CPU
    }

    /**
     * How long to measure.
     *
     * @param pairs forks of each build in a round; twice as many if the results are not clear
     * @param warmupIterations unmeasured iterations in each fork
     * @param iterations measured iterations in each fork
     * @param iterationMs duration of an iteration
     * @param timeMaxMs when to stop, whatever was measured by then
     */
    public record Effort(int pairs, int warmupIterations, int iterations, long iterationMs, long timeMaxMs) {
        /** About a minute for each benchmark. */
        public static final Effort DEFAULT = new Effort(6, 5, 10, 200, 1_800_000);
    }

    /** Takes ordered copies. */
    public GateConfig {
        thresholds = Collections.unmodifiableSortedMap(new TreeMap<>(thresholds));
        higherIsBetter = List.copyOf(higherIsBetter);
        ignored = List.copyOf(ignored);
        arguments = List.copyOf(arguments);
    }

    /** The same with other benchmarks. */
    public GateConfig including(String newInclude) {
        return new GateConfig(thresholds, higherIsBetter, ignored, clock, effort, othersMaxPct, newInclude, arguments);
    }

    boolean isIgnored(MetricName name, String unit) {
        boolean isElapsed = Reading.isTime(unit) && !name.part().equals(ProcessorTimeProfiler.METRIC);
        return (clock == Clock.CPU && isElapsed) || matchesAny(ignored, name);
    }

    /** Whether the machine was calm enough while others used this much of it. */
    boolean isCalm(double othersPct) {
        return clock == Clock.CPU || othersPct <= othersMaxPct;
    }

    boolean isHigherBetter(MetricName name, String unit) {
        return Reading.isThroughput(unit) || matchesAny(higherIsBetter, name);
    }

    private static boolean matchesAny(List<String> patterns, MetricName name) {
        return patterns.stream().anyMatch(pattern -> NamePattern.matches(pattern, name.toString()));
    }

    /** The change for the worse that is allowed, as a fraction. */
    double threshold(MetricName name, String unit) {
        double defaultValue = !Reading.isTime(unit)
                ? COUNTER_THRESHOLD
                : name.part().equals(JmhResults.TAIL) ? TAIL_THRESHOLD : TIME_THRESHOLD;
        return thresholds.keySet().stream()
                .filter(pattern -> NamePattern.matches(pattern, name.toString()))
                .max(Comparator.comparing(String::length))
                .map(pattern -> thresholds.getOrDefault(pattern, defaultValue))
                .orElse(defaultValue);
    }

    /** The names in this configuration that match none of {@code metrics}, perhaps because of a typing error. */
    List<String> unused(Iterable<MetricName> metrics) {
        TreeSet<String> unused = new TreeSet<>(thresholds.keySet());
        unused.addAll(higherIsBetter);
        unused.addAll(ignored);
        for (MetricName name : metrics) {
            unused.removeIf(pattern -> NamePattern.matches(pattern, name.toString()));
        }
        return List.copyOf(unused);
    }
}
