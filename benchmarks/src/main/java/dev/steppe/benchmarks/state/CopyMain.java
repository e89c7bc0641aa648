package dev.steppe.benchmarks.state;

import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.benchmarks.baseline.PageCopyLoop;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.state.page.PageCopies;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * What a batch of 1,024 placements copies, and the cost of the resulting view, with few and with many allocations in
 * the state: once on adjacent nodes, once on nodes all over the table. Baseline: a copy of as many bytes. CPU time,
 * measured in interleaved runs; the placements are stopped between batches, which is not measured.
 */
@Command(
        description = {
            "What a batch of 1,024 placements copies, and the CPU time of the resulting view, in small"
                    + " and large states. Baseline: a copy of as many bytes.",
            "Give java -Xmx4g for the default sizes."
        },
        footer = "Generated: equal nodes with equally many small allocations.")
@Positional({"--rounds", "--nodes", "--allocations"})
public final class CopyMain extends BenchmarkProgram {
    private static final int BATCH_ROWS = 1_024;

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 500;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(to = SIZE_MAX)
    private int nodeCount = 10_000;

    @Option(
            names = "--allocations",
            paramLabel = "N",
            split = ",",
            description = "Running allocations in the state; two rows for each.")
    @Range(from = 0, to = 100 * SIZE_MAX)
    private List<Integer> allocationCounts = List.of(20_000, 2_000_000);

    CopyMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new CopyMain().launch(arguments);
    }

    @Override
    protected void checkOptions() {
        long fittingCount = CrowdedFleet.allocationsMax(nodeCount, BATCH_ROWS);
        if (Collections.max(allocationCounts) > fittingCount) {
            throw usageError(format(
                    "%,d nodes hold at most %,d allocations beside the batch: raise --nodes, or lower --allocations",
                    nodeCount, fittingCount));
        }
    }

    @Override
    protected void measure() {
        println("| allocations | nodes | pages copied | bytes copied | bytes a page | bytes allocated"
                + " | batch, us | view alone | copy alone | view : batch |\n"
                + "|--:|---|--:|--:|--:|--:|--:|--:|--:|--:|");
        for (int allocationCount : allocationCounts) {
            CrowdedFleet fleet = new CrowdedFleet(nodeCount, allocationCount);
            String size = format("| %,d |", allocationCount);
            println(size + " side by side " + row(fleet, 1));
            println(size + " all over " + row(fleet, Math.max(1, nodeCount / BATCH_ROWS)));
        }
    }

    private String row(CrowdedFleet fleet, int step) {
        fleet.turnOver(BATCH_ROWS, step);
        PageCopies before = fleet.view().copies();
        fleet.place();
        fleet.publish();
        if (fleet.view().journal().allocations().size() != BATCH_ROWS) {
            throw new IllegalStateException("not all were placed");
        }
        PageCopies copies = fleet.view().copies().since(before);
        PageCopyLoop loop = new PageCopyLoop((int) copies.pageCount(), (int) (copies.bytes() / copies.pageCount()));
        InterleavedRuns runs = new InterleavedRuns()
                .with("end", () -> {
                    fleet.turnOver(BATCH_ROWS, step);
                    return 1;
                })
                .with("place", () -> {
                    fleet.place();
                    return 1;
                })
                .with("publish", () -> {
                    fleet.publish();
                    return 1;
                })
                .with("copy", () -> loop.copy().length / copies.pageCount());
        runs.run(rounds, rounds);
        double batchNs = runs.ns("place") + runs.ns("publish");
        return format(
                "| %,d | %,d | %,d | %,.0f | %,.0f | %,.1f | %,.1f | %.2f %% |",
                copies.pageCount(),
                copies.bytes(),
                copies.bytes() / copies.pageCount(),
                runs.bytes("place") + runs.bytes("publish"),
                batchNs / 1e3,
                runs.ns("publish") / 1e3,
                runs.ns("copy") / 1e3,
                100 * runs.ns("publish") / batchNs);
    }
}
