package dev.steppe.gate.fork;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Adds the size of each iteration to JMH's results. An iteration with a stall is longer and has fewer operations, so a
 * mean over the iterations needs these weights. Created and owned by JMH.
 */
public final class IterationProfiler implements InternalProfiler {
    /** Begins the name of each result. */
    public static final String PREFIX = "iteration.";
    /** The duration, fixtures included. */
    public static final String ELAPSED_NS = PREFIX + "elapsed";
    /** The operations of all threads. */
    public static final String OPERATIONS = PREFIX + "operations";
    /** Followed by the name of a method in a {@code @Group}: the number of its samples. */
    public static final String SAMPLES = PREFIX + "samples.";

    private long startNs;

    /** For JMH. */
    public IterationProfiler() {}

    @Override
    public String getDescription() {
        return "duration, operations and samples of an iteration";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        startNs = System.nanoTime();
    }

    @Override
    public Collection<? extends Result<?>> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        List<ScalarResult> added = new ArrayList<>();
        added.add(sum(ELAPSED_NS, System.nanoTime() - startNs, "ns"));
        added.add(sum(OPERATIONS, result.getMetadata().getAllOps(), "ops"));
        for (String method : benchmark.getThreadGroupLabels()) {
            Result<?> ofMethod = result.getSecondaryResults().get(method);
            if (ofMethod != null) {
                added.add(sum(SAMPLES + method, ofMethod.getSampleCount(), "samples"));
            }
        }
        return added;
    }

    private static ScalarResult sum(String name, long amount, String unit) {
        return new ScalarResult(name, (double) amount, unit, AggregationPolicy.SUM);
    }
}
