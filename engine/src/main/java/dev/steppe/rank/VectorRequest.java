package dev.steppe.rank;

import static dev.steppe.rank.NodeVectors.CAPACITY;
import static dev.steppe.rank.NodeVectors.FREE;
import static dev.steppe.rank.NodeVectors.PART;
import static dev.steppe.rank.NodeVectors.PART_OFFSET;
import static dev.steppe.rank.NodeVectors.WHOLE;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.rank.score.FitScore;
import dev.steppe.rank.score.GroupRequest;
import java.util.Arrays;
import java.util.List;

/**
 * What one group needs in the fields of {@link NodeVectors}, and the best that the nodes of a box can offer it.
 * Immutable.
 */
final class VectorRequest {
    /** The margin for the rounding of three results of {@link NodeVectors#partOf}. */
    private static final int ROUNDING = 3;

    private final NodeVectors.Layout layout;
    private final long[] amounts; // by dimension, without the CPU of reserved cores
    private final GroupRequest needs;
    private final int partsField;
    private final boolean isEmptiestFirst;

    VectorRequest(Resources requested, GroupRequest needs, boolean scoresDisk, boolean isEmptiestFirst) {
        this.needs = needs;
        this.isEmptiestFirst = isEmptiestFirst;
        NamedAmounts named = needs.amounts();
        String[] names = new String[named.size()];
        Arrays.setAll(names, named::nameAt);
        layout = new NodeVectors.Layout(
                List.of(names), scoresDisk, needs.coreCount() > 0, needs.deviceThousandths() > 0);
        partsField = layout.partsField();
        amounts = new long[layout.dimensionCount()];
        amounts[0] = requested.cpuMhz();
        amounts[1] = requested.memoryMb();
        for (int i = 0; i < names.length; i++) {
            amounts[2 + i] = named.amountAt(i);
        }
        if (scoresDisk) {
            amounts[amounts.length - 1] = requested.diskMb();
        }
    }

    NodeVectors.Layout layout() {
        return layout;
    }

    /** False if the request fits no node of the box. */
    boolean mayFit(VectorTree tree, int box) {
        for (int dimension = 0; dimension < amounts.length; dimension++) {
            long need = dimension == 0 ? leastCpuMhz(tree, box) : amounts[dimension];
            if (need > tree.highest(box, NodeVectors.fieldOf(dimension) + FREE)) {
                return false;
            }
        }
        if (!layout.hasDevices()) {
            return true;
        }
        boolean isOneShare = needs.deviceRequestCount() == 1 && needs.wholeDeviceCount() == 0;
        int field = partsField + (isOneShare ? NodeVectors.EMPTIEST_DEVICE : NodeVectors.FREE_THOUSANDTHS);
        return needs.wholeDeviceCount() <= tree.highest(box, partsField + NodeVectors.WHOLE_DEVICES)
                && needs.deviceThousandths() <= tree.highest(box, field);
    }

    /**
     * An upper bound of the {@link FitScore} that any node of the box reaches with the request, for a box that
     * {@link #mayFit}. If the nodes have equal vectors, the bound is exact.
     */
    int fullnessAtBest(VectorTree tree, int box) {
        long cpu = termAtBest(tree, box, 0, isEmptiestFirst ? leastCpuMhz(tree, box) : mostCpuMhz(tree, box));
        int ofBoth = FitScore.ofPowers(cpu, termAtBest(tree, box, 1, amounts[1]));
        long sum = 0;
        for (int dimension = 2; dimension < amounts.length; dimension++) {
            sum += termAtBest(tree, box, dimension, amounts[dimension]);
        }
        return FitScore.ofDimensions(ofBoth, amounts.length - 2, sum);
    }

    private long leastCpuMhz(VectorTree tree, int box) {
        return layout.hasCores() ? cpuMhzWith(tree.lowest(box, partsField + NodeVectors.CORE_MHZ)) : amounts[0];
    }

    private long mostCpuMhz(VectorTree tree, int box) {
        return layout.hasCores() ? cpuMhzWith(tree.highest(box, partsField + NodeVectors.CORE_MHZ)) : amounts[0];
    }

    private long cpuMhzWith(long coreMhz) {
        return Math.min(Integer.MAX_VALUE, amounts[0] + needs.coreCount() * coreMhz);
    }

    /**
     * The best term of the box in one dimension. The term grows with the part of the capacity that is left. Where
     * capacities differ, that part has two bounds: the free amounts give a close bound for nearly full nodes, and the
     * free parts for nearly empty nodes.
     */
    private long termAtBest(VectorTree tree, int box, int dimension, long need) {
        int at = NodeVectors.fieldOf(dimension);
        long smallest = tree.lowest(box, at + CAPACITY);
        long largest = tree.highest(box, at + CAPACITY);
        if (isEmptiestFirst) {
            long capacity = Math.max(1, smallest);
            long term = termOf(dimension, Math.min(capacity, tree.highest(box, at + FREE) - need), capacity);
            if (smallest == largest) {
                return term;
            }
            long part = tree.highest(box, at + PART) - PART_OFFSET - NodeVectors.partOf(need, largest);
            return Math.min(term, FitScore.termOf(part + ROUNDING, WHOLE));
        }
        long term = termOf(dimension, Math.max(0, tree.lowest(box, at + FREE) - need), largest);
        if (smallest == largest) {
            return term;
        }
        long part = tree.lowest(box, at + PART) - PART_OFFSET - NodeVectors.partOf(need, smallest);
        return Math.max(term, FitScore.termOf(part - ROUNDING, WHOLE));
    }

    /** The term of one dimension, rounded as in the score of a node. */
    private static long termOf(int dimension, long left, long capacity) {
        return dimension < 2 ? FitScore.powerOfTen((int) left, (int) capacity) : FitScore.termOf(left, capacity);
    }
}
