package dev.steppe.gate.fork;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.AverageTimeResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.ScalarResult;
import org.openjdk.jmh.results.ThroughputResult;

/**
 * Adds two costs of one operation to JMH's results: its processor time, and its share of each {@code @AuxCounters}
 * field. JMH reports those for an iteration or a second, where they rise when the code gets faster. Created and owned
 * by JMH.
 */
public final class OperationProfiler implements InternalProfiler {
    /** The name of the processor time. */
    public static final String CPU = "cpu";
    /** Follows the name of a counter. */
    public static final String PER_OPERATION = "/op";

    private ProcessorTime before = new ProcessorTime();

    /** For JMH. */
    public OperationProfiler() {}

    @Override
    public String getDescription() {
        return "processor time and counters of an operation";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        before = new ProcessorTime();
    }

    @Override
    public Collection<? extends Result<?>> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        long usedNs = new ProcessorTime().usedNsSince(before);
        double operationCount = (double) result.getMetadata().getAllOps();
        List<ScalarResult> added = new ArrayList<>();
        if (operationCount == 0) {
            return added;
        }
        added.add(new ScalarResult(CPU, usedNs / operationCount, "ns/op", AggregationPolicy.AVG));
        // A single shot has a fixed number of operations.
        if (benchmark.getMode() != Mode.SingleShotTime) {
            result.getSecondaryResults().forEach((label, counter) -> {
                double total = total(counter, result);
                if (!Double.isNaN(total) && !benchmark.getThreadGroupLabels().contains(label)) {
                    added.add(new ScalarResult(
                            label + PER_OPERATION, total / operationCount, "#/op", AggregationPolicy.AVG));
                }
            });
        }
        return added;
    }

    /** What a counter has counted in the iteration; not a number for other results. */
    private static double total(Result<?> counter, IterationResult result) {
        double share = counter.getScore() / result.getPrimaryResult().getScore();
        if (counter instanceof ThroughputResult) {
            return result.getMetadata().getMeasuredOps() * share;
        }
        if (counter instanceof AverageTimeResult) {
            // The time for each event is infinite or no number without an event.
            return Double.isFinite(share) ? result.getMetadata().getMeasuredOps() / share : 0;
        }
        return counter.getScoreUnit().equals("#") ? counter.getScore() : Double.NaN;
    }
}
