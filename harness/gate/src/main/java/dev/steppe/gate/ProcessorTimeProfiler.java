package dev.steppe.gate;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Measures the processor time that an operation takes in all Java threads, which hardly depends on other processes.
 * Runs inside of JMH, to which {@link JmhForks} gives this class alone: it uses no other class of Steppe. Created and
 * owned by JMH.
 */
public final class ProcessorTimeProfiler implements InternalProfiler {
    /** The name of the metric. */
    static final String METRIC = "cpu";

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private Map<Long, Long> before = Map.of();

    /** For JMH. */
    public ProcessorTimeProfiler() {}

    @Override
    public String getDescription() {
        return "processor time of an operation";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        before = usedNs();
    }

    @Override
    public Collection<? extends Result<?>> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        long usedNs = 0;
        for (Map.Entry<Long, Long> thread : usedNs().entrySet()) {
            usedNs += thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
        }
        long operationCount = result.getMetadata().getAllOps();
        return operationCount == 0
                ? List.of()
                : List.of(new ScalarResult(METRIC, (double) usedNs / operationCount, "ns/op", AggregationPolicy.AVG));
    }

    /** By thread. */
    private Map<Long, Long> usedNs() {
        Map<Long, Long> used = new HashMap<>();
        for (long id : threads.getAllThreadIds()) {
            used.put(id, Math.max(0, threads.getThreadCpuTime(id)));
        }
        return used;
    }
}
