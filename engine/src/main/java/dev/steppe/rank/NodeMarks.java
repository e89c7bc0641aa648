package dev.steppe.rank;

import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * By node: how many allocations of one group it has in the current plan, and whether it is penalised. Clearing costs as
 * much as the marked nodes, so one instance serves one {@link GroupTerms} after another.
 */
final class NodeMarks {
    private static final int PENALISED = 1 << 30;

    private final IntArrayList marked = new IntArrayList();
    private int[] marks = {};
    private @Nullable NodeLosses losses; // created on demand

    /** Removes all marks, and makes space for nodes below {@code nodeCount}. */
    void reset(int nodeCount) {
        if (marks.length < nodeCount) {
            marks = new int[nodeCount];
            losses = null;
        }
        for (int i = 0; i < marked.size(); i++) {
            marks[marked.getInt(i)] = 0;
        }
        marked.clear();
    }

    /** The nodes that have, or had, a mark; a node may repeat. Must not be modified. */
    IntArrayList marked() {
        return marked;
    }

    /** The table of losses for the same group's preemption, whose user has to clear it. */
    NodeLosses losses() {
        if (losses == null) {
            losses = new NodeLosses(marks.length);
        }
        return losses;
    }

    boolean isMarked(int ordinal) {
        return marks[ordinal] != 0;
    }

    int allocationCount(int ordinal) {
        return marks[ordinal] & ~PENALISED;
    }

    boolean isPenalised(int ordinal) {
        return (marks[ordinal] & PENALISED) != 0;
    }

    /** Counts one more ({@code more} 1) or one fewer (-1) allocation on the node. */
    void count(int ordinal, int more) {
        set(ordinal, marks[ordinal] + more);
    }

    void penalise(int ordinal, boolean isPenalised) {
        set(ordinal, allocationCount(ordinal) | (isPenalised ? PENALISED : 0));
    }

    private void set(int ordinal, int mark) {
        if (marks[ordinal] == 0) {
            marked.addInt(ordinal);
        }
        marks[ordinal] = mark;
    }
}
