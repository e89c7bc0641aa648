package dev.steppe.benchmarks.state;

import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.benchmarks.baseline.PageCopyLoop;
import dev.steppe.state.page.PageCopies;
import java.util.List;
import java.util.Locale;

/**
 * What a batch of 1,024 placements copies, and the cost of the resulting view, with few and with many allocations in
 * the state: once on adjacent nodes, once on nodes all over the table. Baseline: a copy of as many bytes. CPU time,
 * measured in interleaved runs; the placements are stopped between batches, which is not measured.
 *
 * <p>{@code java -Xmx4g -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.state.CopyMain [ROUNDS [NODES
 * [ALLOCATIONS…]]]} with the exports of {@code steppe.jvm.flags}. Default: 500 measured rounds after as many unmeasured
 * ones, on 10,000 nodes with 20,000 and 2,000,000 allocations.
 */
public final class CopyMain {
    private static final int BATCH_ROWS = 1_024;

    private CopyMain() {}

    /** Takes the number of measured rounds, of nodes, and the numbers of allocations. */
    public static void main(String[] arguments) {
        int rounds = arguments.length == 0 ? 500 : Integer.parseInt(arguments[0]);
        int nodeCount = arguments.length < 2 ? 10_000 : Integer.parseInt(arguments[1]);
        List<Integer> allocationCounts = arguments.length < 3
                ? List.of(20_000, 2_000_000)
                : List.of(arguments).subList(2, arguments.length).stream()
                        .map(Integer::valueOf)
                        .toList();
        System.out.println("| allocations | nodes | pages copied | bytes copied | bytes a page | bytes allocated"
                + " | batch, us | view alone | copy alone | view : batch |\n"
                + "|--:|---|--:|--:|--:|--:|--:|--:|--:|--:|");
        for (int allocationCount : allocationCounts) {
            CrowdedFleet fleet = new CrowdedFleet(nodeCount, allocationCount);
            String row = String.format(Locale.ROOT, "| %,d |", allocationCount);
            System.out.println(row + " side by side " + measure(fleet, 1, rounds));
            System.out.println(row + " all over " + measure(fleet, Math.max(1, nodeCount / BATCH_ROWS), rounds));
        }
    }

    private static String measure(CrowdedFleet fleet, int step, int rounds) {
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
        return String.format(
                Locale.ROOT,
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
