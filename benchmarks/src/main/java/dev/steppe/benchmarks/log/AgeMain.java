package dev.steppe.benchmarks.log;

import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.baseline.AppendShape;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.raft.storage.WriteStrategy;
import java.io.IOException;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares appending to an old and a new log. The old log first receives many entries, with a truncation after every
 * 65,536 of them and regular compaction. Then both receive blocks in turn, without forces, and their medians are
 * compared.
 */
@Command(
        description = "The time of appending to an old log, which has been truncated and compacted many times."
                + " Baseline: a new log. Expected: a ratio of at most 1.15.",
        footer = "Generated: entries of 256 bytes. The logs are in java.io.tmpdir.")
@Positional("--entries")
public final class AgeMain extends BenchmarkProgram {
    private static final int SEGMENT_MIB = 64;
    private static final int BLOCK_ENTRIES = 1 << 16;
    private static final int CUT_ENTRIES = 1_000;

    @Option(
            names = "--entries",
            paramLabel = "N",
            description = "Entries that the old log receives first, in blocks of 65,536.")
    @Range(to = 1_000 * SIZE_MAX)
    private int ageEntries = 10_000_000;

    @Option(names = "--blocks", paramLabel = "N", description = "Measured blocks of each log.")
    @Range(to = SIZE_MAX)
    private int blockCount = 61;

    AgeMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new AgeMain().launch(arguments);
    }

    @Override
    protected void measure() throws OperatingFault, IOException {
        try (OpenLogWorld aged = OpenLogWorld.open(SEGMENT_MIB, WriteStrategy.POSITIONAL);
                OpenLogWorld fresh = OpenLogWorld.open(SEGMENT_MIB, WriteStrategy.POSITIONAL)) {
            for (int appended = 0; appended < ageEntries; appended += BLOCK_ENTRIES) {
                blockNs(aged);
                aged.cut(CUT_ENTRIES);
            }
            double[] agedNs = new double[blockCount];
            double[] freshNs = new double[blockCount];
            for (int i = 0; i < blockCount; i++) {
                freshNs[i] = blockNs(fresh) / (double) BLOCK_ENTRIES;
                agedNs[i] = blockNs(aged) / (double) BLOCK_ENTRIES;
            }
            double agedMedian = median(agedNs);
            double freshMedian = median(freshNs);
            printf(
                    "ns an entry: new %.1f, after %,d entries %.1f, ratio %.3f%n",
                    freshMedian, ageEntries, agedMedian, agedMedian / freshMedian);
        }
    }

    /** The time of one block, without preparing its segment. */
    private static long blockNs(OpenLogWorld world) throws OperatingFault {
        world.prepareFor(BLOCK_ENTRIES + CUT_ENTRIES);
        long startNs = System.nanoTime();
        for (int i = 0; i < BLOCK_ENTRIES / AppendShape.BATCH_ENTRIES; i++) {
            world.append(AppendShape.BATCH_ENTRIES);
        }
        return System.nanoTime() - startNs;
    }

    private static double median(double[] figures) {
        double[] sorted = figures.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}
