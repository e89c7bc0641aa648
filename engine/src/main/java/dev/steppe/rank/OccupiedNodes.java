package dev.steppe.rank;

import java.util.Arrays;
import org.agrona.collections.IntArrayList;

/**
 * Nodes that have allocations of the group, in a heap by rank. A node whose rank changes is inserted again when the
 * heap is next read; its outdated entry is discarded when it reaches the top. A node that the filter refuses waits
 * outside the heap. Owned by one {@link EquivalentNodes}.
 */
final class OccupiedNodes {
    private static final int[] EMPTY = {};

    private final NodeSearch nodes;
    private final IntArrayList unranked = new IntArrayList();
    private final IntArrayList refused = new IntArrayList();
    private int[] ordinals = EMPTY;
    private int[] ranks = EMPTY;
    private int count;

    OccupiedNodes(NodeSearch nodes) {
        this.nodes = nodes;
    }

    void clear() {
        unranked.clear();
        refused.clear();
        count = 0;
    }

    /** The node is new, or its rank may have changed. */
    void change(int ordinal) {
        unranked.addInt(ordinal);
    }

    /** The filter may admit nodes from now on that it has refused. */
    void forgetRefusals() {
        for (int i = 0; i < refused.size(); i++) {
            change(refused.getInt(i));
        }
        refused.clear();
    }

    /** Inserts the node with its current rank; {@link NodeSearch#NO_OPTION} = it is not available. */
    private void offer(int ordinal, int rank) {
        if (rank == NodeSearch.NO_OPTION) {
            return;
        }
        if (count == ordinals.length) {
            int capacity = Math.max(8, count * 2);
            ordinals = Arrays.copyOf(ordinals, capacity);
            ranks = Arrays.copyOf(ranks, capacity);
        }
        int place = count++;
        while (place > 0 && isBefore(ordinal, rank, (place - 1) / 2)) {
            move((place - 1) / 2, place);
            place = (place - 1) / 2;
        }
        ordinals[place] = ordinal;
        ranks[place] = rank;
    }

    /** The best node whose rank is still the one that {@code equivalentNodes} computes, or {@link NodeSearch#NONE}. */
    int best(EquivalentNodes equivalentNodes) {
        for (int i = 0; i < unranked.size(); i++) {
            offer(unranked.getInt(i), equivalentNodes.rankOf(unranked.getInt(i)));
        }
        unranked.clear();
        while (count > 0) {
            int ordinal = ordinals[0];
            if (equivalentNodes.rankOf(ordinal) == ranks[0]) {
                if (equivalentNodes.isAdmitted(ordinal)) {
                    return ordinal;
                }
                refused.addInt(ordinal);
            }
            removeFirst();
        }
        return NodeSearch.NONE;
    }

    private void removeFirst() {
        count--;
        int ordinal = ordinals[count];
        int rank = ranks[count];
        int place = 0;
        for (int child = 1; child < count; child = 2 * place + 1) {
            if (child + 1 < count && isBefore(ordinals[child + 1], ranks[child + 1], child)) {
                child++;
            }
            if (!isBefore(ordinals[child], ranks[child], ordinal, rank)) {
                break;
            }
            move(child, place);
            place = child;
        }
        ordinals[place] = ordinal;
        ranks[place] = rank;
    }

    private void move(int from, int to) {
        ordinals[to] = ordinals[from];
        ranks[to] = ranks[from];
    }

    private boolean isBefore(int ordinal, int rank, int place) {
        return isBefore(ordinal, rank, ordinals[place], ranks[place]);
    }

    private boolean isBefore(int ordinal, int rank, int other, int itsRank) {
        return rank > itsRank || (rank == itsRank && ordinal != other && nodes.isBefore(ordinal, other));
    }
}
