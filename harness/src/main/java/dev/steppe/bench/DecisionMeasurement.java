package dev.steppe.bench;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.bench.place.DecisionBenchmark;
import dev.steppe.bench.place.JmhRuns;
import dev.steppe.gate.fork.OperationProfiler;
import java.util.List;
import java.util.Objects;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * The planner's processor time for a placement, by size of fleet and job, beside a plain loop over the same nodes. Each
 * figure is from one fork of {@link DecisionBenchmark}, which inherits the flags of this JVM.
 */
final class DecisionMeasurement {
    static final List<Integer> JOB_SIZES = List.of(1, 64, 1_024);

    private static final TimeValue ITERATION = TimeValue.milliseconds(200);
    /** Warm-up iterations of the planner for each measured one: it needs the JIT compiler longer than the loop. */
    private static final int WARMING_FACTOR = 3;

    private DecisionMeasurement() {}

    static ObjectNode measure(int iterationCount, List<Integer> nodeCounts) {
        // The suite reports other load on the machine itself, and the lock file may belong to another user.
        System.setProperty("jmh.ignoreLock", "true");
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        ArrayNode fleets = document.putArray("fleets");
        for (int nodeCount : nodeCounts) {
            ObjectNode fleet = fleets.addObject().put("nodes", nodeCount);
            fleet.put("loopUs", cpuUs(DecisionBenchmark.Placer.TABLE_LOOP, nodeCount, 1, iterationCount));
            ArrayNode planner = fleet.putArray("planner");
            for (int jobSize : JOB_SIZES) {
                double cpuUs = cpuUs(DecisionBenchmark.Placer.PLANNER, nodeCount, jobSize, iterationCount);
                planner.addObject().put("jobSize", jobSize).put("cpuUs", cpuUs);
            }
        }
        return document;
    }

    /** For one allocation: the median of the iterations. */
    private static double cpuUs(DecisionBenchmark.Placer placer, int nodeCount, int jobSize, int iterationCount) {
        Options options = new OptionsBuilder()
                .include(DecisionBenchmark.class.getName())
                .param("fleet", "fleet" + nodeCount)
                .param("jobSize", String.valueOf(jobSize))
                .param("placer", placer.name())
                .forks(1)
                .warmupIterations(iterationCount * (placer == DecisionBenchmark.Placer.PLANNER ? WARMING_FACTOR : 1))
                .warmupTime(ITERATION)
                .measurementIterations(iterationCount)
                .measurementTime(ITERATION)
                .addProfiler(OperationProfiler.class)
                .build();
        RunResult result = JmhRuns.run(options).iterator().next();
        double jobNs = Objects.requireNonNull(result.getSecondaryResults().get(OperationProfiler.CPU))
                .getStatistics()
                .getPercentile(50);
        return jobNs / jobSize / 1_000;
    }
}
