package dev.steppe.gate.compare;

import dev.steppe.gate.fork.CallProbes;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The name of a metric, {@code BENCHMARK:PART}.
 *
 * @param benchmark class and method, with the parameters in brackets
 * @param part a mode of JMH such as {@code avgt}, a percentile such as {@code p99}, or the name of a counter
 */
public record MetricName(String benchmark, String part) implements Comparable<MetricName> {
    /** The part with the executed bytecodes of an operation. */
    public static final String BYTECODES = "bytecodes";
    /** The part with the bytes that an operation allocates in a counted fork. */
    public static final String ALLOCATED = "allocated";
    /** The part with the bytes that an operation allocates in a timed fork, as JMH names it. */
    public static final String ALLOCATED_WHEN_TIMED = "gc.alloc.rate.norm";
    /** The part with the forces of files for each operation of a load. */
    public static final String FSYNCS = "fsyncs";
    /** The part with the processor's instructions for an operation. */
    public static final String INSTRUCTIONS = "instructions";
    /** The part with the median duration. */
    public static final String MEDIAN = "p50";
    /** The part with a high percentile of the durations. */
    public static final String TAIL = "p99";
    /** Begins the name of a load, where a benchmark has its class. */
    public static final String LOAD = "load ";

    private static final Set<String> OF_CALLS =
            Set.of(CallProbes.SLEEPS, CallProbes.PARKS, CallProbes.FORCES, CallProbes.COPIED);
    private static final Set<String> WORK =
            Set.of(BYTECODES, ALLOCATED, ALLOCATED_WHEN_TIMED, INSTRUCTIONS, CallProbes.COPIED);
    private static final Set<String> WAITS = Set.of(CallProbes.SLEEPS, CallProbes.PARKS, CallProbes.FORCES, FSYNCS);
    private static final Set<String> TYPICAL_TIMES = Set.of("avgt", "thrpt", "ss", MEDIAN);

    private static final Comparator<MetricName> ORDER =
            Comparator.comparing(MetricName::benchmark).thenComparing(MetricName::part);

    /** The benchmark without its parameters. */
    String method() {
        return benchmark.substring(0, parametersAt());
    }

    /** Each as {@code name=value}; a value with commas gives several. */
    List<String> parameters() {
        return parametersAt() == benchmark.length()
                ? List.of()
                : List.of(benchmark
                        .substring(parametersAt() + 1, benchmark.length() - 1)
                        .split(",", -1));
    }

    private int parametersAt() {
        int bracketAt = benchmark.indexOf('[');
        return bracketAt < 0 || !benchmark.endsWith("]") || isOfLoad() ? benchmark.length() : bracketAt;
    }

    boolean isOfLoad() {
        return benchmark.startsWith(LOAD);
    }

    /** Whether this counts calls whose cost no bytecode shows. */
    boolean isOfCalls() {
        return OF_CALLS.contains(part);
    }

    boolean countsWork() {
        return WORK.contains(part);
    }

    boolean countsWaits() {
        return WAITS.contains(part);
    }

    /** Whether this is the elapsed time of a typical operation, or its inverse. */
    boolean isTypicalTime() {
        return TYPICAL_TIMES.contains(part);
    }

    /** Whether this is the count that can stand for its benchmark in a verdict. */
    boolean isDecisive() {
        return part.equals(isOfLoad() ? FSYNCS : BYTECODES);
    }

    @Override
    public int compareTo(MetricName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return benchmark + ":" + part;
    }
}
