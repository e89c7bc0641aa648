package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.model.placement.Allocation.ClientStatus;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * What every server spends on each step in the life of an allocation: the CPU time and the allocated bytes of applying
 * a {@link RecordedLog} of services with two ports and a deployment.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.place.LifeMain [ROUNDS [NODES]]} with the
 * exports of {@code steppe.jvm.flags}. Default: 10 measured rounds after as many unmeasured ones, on 2,000 nodes with
 * 20 allocations each. Baseline: another build, through {@link dev.steppe.benchmarks.fixture.PairedMain}.
 */
public final class LifeMain {
    private static final int JOB_SIZE = 100;
    private static final int ALLOCATIONS_PER_NODE = 20;

    private LifeMain() {}

    /** Takes the number of measured rounds and the number of nodes. */
    public static void main(String[] arguments) {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10;
        int nodeCount = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 2_000;
        RecordedLog log = RecordedLog.ofServices(nodeCount, nodeCount * ALLOCATIONS_PER_NODE / JOB_SIZE, JOB_SIZE);
        Map<String, Integer> endsOfSteps = new LinkedHashMap<>();
        endsOfSteps.put("placed", log.entryCount());
        log.report(ClientStatus.RUNNING);
        endsOfSteps.put("running", log.entryCount());
        log.stop();
        endsOfSteps.put("stopped", log.entryCount());
        log.report(ClientStatus.COMPLETE);
        endsOfSteps.put("complete", log.entryCount());
        log.collect();
        endsOfSteps.put("collected", log.entryCount());
        if (log.view().content().allocationCount() > 0) {
            throw new IllegalStateException("not every allocation was collected");
        }

        InterleavedRuns runs = new InterleavedRuns().with("rewind", () -> {
            log.rewind();
            return 1;
        });
        endsOfSteps.forEach((step, end) -> runs.with(step, () -> log.applyUntil(end)));
        runs.run(rounds, rounds);
        System.out.println("| step | apply, ns | allocated, B |\n|---|--:|--:|");
        for (String step : endsOfSteps.keySet()) {
            System.out.printf(Locale.ROOT, "| %s | %,.0f | %,.0f |%n", step, runs.ns(step), runs.bytes(step));
        }
    }
}
