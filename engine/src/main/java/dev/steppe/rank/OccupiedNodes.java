package dev.steppe.rank;

import java.util.Arrays;

/**
 * Nodes that have allocations of the group, in a heap by rank. A node whose rank changes is inserted again; its
 * outdated entry is discarded when it reaches the top. Owned by one {@link EquivalentNodes}.
 */
final class OccupiedNodes {
    private static final int[] EMPTY = {};

    private final NodeSearch nodes;
    private int[] ordinals = EMPTY;
    private int[] ranks = EMPTY;
    private int count;
    private boolean areForgotten;

    OccupiedNodes(NodeSearch nodes) {
        this.nodes = nodes;
    }

    /** Discards all entries; every node must be offered again. */
    void forget() {
        areForgotten = true;
    }

    boolean areForgotten() {
        return areForgotten;
    }

    /** Empties the heap before all nodes are offered again. */
    void begin() {
        areForgotten = false;
        count = 0;
    }

    /** Inserts the node with its current rank; {@link NodeSearch#NO_OPTION} = it is not available. */
    void offer(int ordinal, int rank) {
        if (rank == NodeSearch.NO_OPTION || areForgotten) {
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
        while (count > 0) {
            int ordinal = ordinals[0];
            if (equivalentNodes.rankOf(ordinal) == ranks[0] && equivalentNodes.isAdmitted(ordinal)) {
                return ordinal;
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
