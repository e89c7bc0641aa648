package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.model.placement.Allocation.ClientStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * What every server spends on each step in the life of an allocation: the CPU time and the allocated bytes of applying
 * a {@link RecordedLog} of services with two ports and a deployment.
 */
@Command(
        description = {
            "What every server spends on each step in the life of an allocation: the CPU time and the"
                    + " allocated bytes of apply.",
            "Baseline: another build, through fixture.PairedMain."
        },
        footer = "Generated from a fixed seed: the nodes of steppe load with 20 allocations each, of services"
                + " with two ports and a deployment.")
@Positional({"--rounds", "--nodes"})
public final class LifeMain extends BenchmarkProgram {
    private static final int JOB_SIZE = 100;
    private static final int ALLOCATIONS_PER_NODE = 20;

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 10;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 2_000;

    LifeMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new LifeMain().launch(arguments);
    }

    @Override
    protected void measure() {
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
        println("| step | apply, ns | allocated, B |\n|---|--:|--:|");
        for (String step : endsOfSteps.keySet()) {
            printf("| %s | %,.0f | %,.0f |%n", step, runs.ns(step), runs.bytes(step));
        }
    }
}
