package dev.steppe.rank;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * By node: what is known of the {@link PreemptionLoss} for one group. Clearing costs as much as the known nodes, so one
 * instance serves one {@link PreemptionSelector} after another.
 */
final class NodeLosses {
    /** Below every loss. */
    static final long UNKNOWN = -1;

    private final BitSet known = new BitSet();
    private final long[] losses;
    private final PreemptionSelector.@Nullable Capacity[] capacities;

    /** An empty table for the nodes below {@code nodeCount}. */
    NodeLosses(int nodeCount) {
        losses = new long[nodeCount];
        Arrays.fill(losses, UNKNOWN);
        capacities = new PreemptionSelector.Capacity[nodeCount];
    }

    /** The node's loss: exact if the node has a {@link #capacity}, else a lower bound; or {@link #UNKNOWN}. */
    long loss(int ordinal) {
        return losses[ordinal];
    }

    /** The capacity that preemption makes on the node; null unless its victims were searched. */
    PreemptionSelector.@Nullable Capacity capacity(int ordinal) {
        return capacities[ordinal];
    }

    void set(int ordinal, long loss, PreemptionSelector.@Nullable Capacity capacity) {
        known.set(ordinal);
        losses[ordinal] = loss;
        capacities[ordinal] = capacity;
    }

    void clear() {
        for (int i = known.nextSetBit(0); i >= 0; i = known.nextSetBit(i + 1)) {
            losses[i] = UNKNOWN;
            capacities[i] = null;
        }
        known.clear();
    }
}
