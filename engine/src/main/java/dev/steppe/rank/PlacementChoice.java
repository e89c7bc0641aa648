package dev.steppe.rank;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.List;

/**
 * The node of one allocation, and what it gets there.
 *
 * @param nodeOrdinal the ordinal of the node, kept here since its row is rarely in the processor's cache
 * @param score mean of all terms (see {@code engine/docs/reference/scoring.md}), in millionths; at most 1,000,000, and
 *     below -1,000,000 where an attribute value has far more than its share of a spread
 * @param resources amounts, including the CPU of reserved cores
 * @param victims live allocations to preempt, not only on this node; empty unless the request may preempt and no node
 *     fits otherwise
 */
public record PlacementChoice(
        NodeRow node, int nodeOrdinal, int score, Resources resources, Held held, List<Allocation> victims) {
    /** Takes an ordered copy. */
    public PlacementChoice {
        victims = victims.isEmpty() ? List.of() : List.copyOf(victims);
    }

    /** A copy with more victims. */
    public PlacementChoice alsoEvicting(List<Allocation> more) {
        if (more.isEmpty()) {
            return this;
        }
        List<Allocation> all = new ArrayList<>(victims);
        all.addAll(more);
        return new PlacementChoice(node, nodeOrdinal, score, resources, held, all);
    }
}
