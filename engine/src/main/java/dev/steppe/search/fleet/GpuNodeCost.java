package dev.steppe.search.fleet;

import dev.steppe.rank.GpuNodes;
import dev.steppe.search.Problem;
import dev.steppe.search.fleet.SearchAllocations.Cohort;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.search.spi.PlacementCost;
import java.util.BitSet;
import java.util.List;

/**
 * The cost of moving work without devices to a node with GPUs, where it would take the cores and the memory that the
 * GPUs need ({@code engine/docs/reference/scoring.md#nodes-with-gpus}). Staying costs nothing, so this term causes no
 * move. Owned by one search.
 */
final class GpuNodeCost implements PlacementCost {
    /** A move between two nodes with GPUs makes nothing worse, so its cost only decides among equal targets. */
    private static final double TIE_COST = 0.001;

    private final List<Entry> entries;
    private final double guard;
    private final BitSet gpuNodes = new BitSet();
    /** The numbers of the cohorts that avoid these nodes. */
    private final BitSet avoiding = new BitSet();

    /** {@code guard} is the cost of a move from a node without GPUs; 0 if the goal preserves nothing. */
    GpuNodeCost(SearchAllocations allocations, NodeEligibility eligibility, double guard) {
        entries = allocations.entries;
        this.guard = guard;
        for (int node = 0; node < allocations.view.nodeCount(); node++) {
            gpuNodes.set(node, GpuNodes.hasGpus(allocations.view.nodeAt(node).node()));
        }
        if (guard == 0 || gpuNodes.isEmpty() || gpuNodes.cardinality() == allocations.view.nodeCount()) {
            return;
        }
        for (Cohort cohort : allocations.cohorts) {
            avoiding.set(
                    cohort.number,
                    cohort.hasVariable()
                            && !eligibility.requestOf(cohort).requestsDevices()
                            && AffinityCost.affinitiesOf(cohort).isEmpty()
                            && cohort.job().preferences().spreads().isEmpty()
                            && cohort.group().preferences().spreads().isEmpty());
        }
    }

    void addTo(Problem problem) {
        if (!avoiding.isEmpty()) {
            problem.addPlacementCost(this);
        }
    }

    @Override
    public double of(int item, int node) {
        Entry entry = entries.get(item);
        if (node == Problem.NO_NODE || node == entry.home || entry.isWanted()) {
            return 0;
        } else if (!gpuNodes.get(node) || !avoiding.get(entry.cohort.number)) {
            return 0;
        }
        return gpuNodes.get(entry.home) ? TIE_COST : guard;
    }
}
