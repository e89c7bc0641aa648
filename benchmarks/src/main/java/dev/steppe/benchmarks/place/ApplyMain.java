package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * What every server spends on an allocation: the CPU time and the allocated bytes of applying a {@link RecordedLog},
 * and the heap that the state keeps. The figures include the allocation's share of its job and evaluation.
 */
@Command(
        description = {
            "What every server spends on an allocation: the CPU time and the allocated bytes of apply,"
                    + " and the heap that the state keeps.",
            "Baseline: another build, through fixture.PairedMain."
        },
        footer = "Generated from a fixed seed: the nodes and batch jobs of steppe load, planned once and"
                + " recorded as a log.")
@Positional({"--rounds", "--nodes"})
public final class ApplyMain extends BenchmarkProgram {
    /** The serial collector leaves dead objects in place, except in every fourth full collection. */
    private static final int COLLECTIONS = 4;

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 15;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 5_000;

    ApplyMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ApplyMain().launch(arguments);
    }

    @Override
    protected void measure() {
        println("| jobs of | at once | apply, ns | allocated, B | kept, B |\n|--:|--:|--:|--:|--:|");
        print(Math.max(1, nodeCount * 60 / 1_000), 1_000, 4);
        print(nodeCount * 6, 1, 256);
        print(nodeCount * 6, 1, 1);
    }

    private void print(int jobCount, int jobSize, int batchSize) {
        RecordedLog log = RecordedLog.ofLoad(nodeCount, jobCount, jobSize, batchSize);
        InterleavedRuns runs = new InterleavedRuns()
                .with("rewind", () -> {
                    log.rewind();
                    return 1;
                })
                .with("apply", log::applyJobs)
                .run(rounds, rounds);
        printf(
                "| %,d | %d | %,.0f | %,.0f | %,.0f |%n",
                jobSize, batchSize, runs.ns("apply"), runs.bytes("apply"), keptBytes(log));
    }

    private static double keptBytes(RecordedLog log) {
        log.rewind();
        try {
            long emptyBytes = liveBytes();
            double allocationCount = log.applyJobs();
            return (liveBytes() - emptyBytes) / allocationCount;
        } finally {
            Reference.reachabilityFence(log); // Otherwise the state might be collected before the measurement.
        }
    }

    private static long liveBytes() {
        for (int i = 0; i < COLLECTIONS; i++) {
            System.gc();
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
