package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.InterleavedRuns;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.Locale;

/**
 * What every server spends on an allocation: the CPU time and the allocated bytes of applying a {@link RecordedLog},
 * and the heap that the state keeps. The figures include the allocation's share of its job and evaluation.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.place.ApplyMain [ROUNDS [NODES]]} with the
 * exports of {@code steppe.jvm.flags}. Default: 15 measured rounds after as many unmeasured ones, on 5,000 nodes.
 * Baseline: another build, through {@link dev.steppe.benchmarks.fixture.PairedMain}.
 */
public final class ApplyMain {
    private static final int COLLECTIONS = 3;

    private ApplyMain() {}

    /** Takes the number of measured rounds and the number of nodes. */
    public static void main(String[] arguments) {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 15;
        int nodeCount = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5_000;
        System.out.println("| jobs of | at once | apply, ns | allocated, B | kept, B |\n|--:|--:|--:|--:|--:|");
        print(nodeCount, nodeCount * 60, 1_000, 4, rounds);
        print(nodeCount, nodeCount * 6, 1, 256, rounds);
        print(nodeCount, nodeCount * 6, 1, 1, rounds);
    }

    private static void print(int nodeCount, int allocationCount, int jobSize, int batchSize, int rounds) {
        RecordedLog log = RecordedLog.ofLoad(nodeCount, allocationCount / jobSize, jobSize, batchSize);
        InterleavedRuns runs = new InterleavedRuns()
                .with("rewind", () -> {
                    log.rewind();
                    return 1;
                })
                .with("apply", log::applyJobs)
                .run(rounds, rounds);
        System.out.printf(
                Locale.ROOT,
                "| %,d | %d | %,.0f | %,.0f | %,.0f |%n",
                jobSize,
                batchSize,
                runs.ns("apply"),
                runs.bytes("apply"),
                keptBytes(log));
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
