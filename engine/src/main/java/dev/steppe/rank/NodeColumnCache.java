package dev.steppe.rank;

import dev.steppe.model.job.Resources;
import dev.steppe.state.table.NodeChanges;
import dev.steppe.state.table.NodeColumns;
import java.util.Arrays;
import java.util.BitSet;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A planner's copy of the node columns of the latest view, with the placements and stops of the current plan applied.
 * The numbers of a node are adjacent, so that reading them costs one cache miss. Owned by one {@link NodeSearch}.
 *
 * <p>The next view is merged by copying the nodes that it lists as {@link NodeChanges changed} and restoring those that
 * the plan wrote, whatever the size of the fleet. If that list does not reach back far enough, the pages that the two
 * views do not share are compared.
 */
final class NodeColumnCache {
    private static final int FREE_CPU = 0;
    private static final int FREE_MEMORY = 1;
    private static final int FREE_DISK = 2;
    private static final int CAPACITY_CPU = 3;
    private static final int CAPACITY_MEMORY = 4;
    private static final int CLASS = 5;
    private static final int ELIGIBLE = 6;
    private static final int STATE = 7; // 0, WRITTEN or COPIED
    private static final int WRITTEN = 1; // the node is in written
    private static final int COPIED = 2; // from the view that is being merged
    private static final int SHIFT = 3;
    private static final int WRITTEN_FIELDS = 4;

    private static final int ROWS = NodeColumns.PAGE_ROWS;

    // For each node that the plan wrote: its ordinal, and its free CPU, memory and disk in the view.
    private final IntArrayList written = new IntArrayList();
    private final IntArrayList listed = new IntArrayList(); // see NodeChanges.FIELD_COUNT
    private int[] numbers = {};
    private @Nullable NodeColumns shown;
    private long copiedCount;

    /**
     * Discards the plan and merges {@code nodes}, which must have at least as many nodes as the columns before.
     *
     * @param changed receives the ordinals whose numbers changed, each once
     */
    void show(NodeColumns nodes, IntArrayList changed) {
        int nodeCount = nodes.nodeCount();
        if (nodeCount > capacityCount()) {
            numbers = Arrays.copyOf(numbers, Math.max(nodeCount, 2 * capacityCount()) << SHIFT);
        }
        NodeColumns before = shown;
        shown = nodes;
        listed.clear();
        if (before == null || !nodes.changes().addSince(before.changes(), listed)) {
            mergePages(nodes, before, changed);
        } else if (nodes.changes().isOnlyUsageSince(before.changes())) {
            mergeUsage(changed);
        } else {
            mergeListed(nodes, changed);
        }
        revertPlan(changed);
    }

    /** Takes the latest amounts of each listed node from the list itself. */
    private void mergeUsage(IntArrayList changed) {
        for (int i = listed.size() - NodeChanges.FIELD_COUNT; i >= 0; i -= NodeChanges.FIELD_COUNT) {
            int ordinal = listed.getInt(i);
            if (numbers[(ordinal << SHIFT) + STATE] != COPIED) {
                numbers[(ordinal << SHIFT) + STATE] = COPIED;
                copiedCount++;
                setFree(listed, i, changed);
            }
        }
        for (int i = 0; i < listed.size(); i += NodeChanges.FIELD_COUNT) {
            numbers[(listed.getInt(i) << SHIFT) + STATE] = 0;
        }
    }

    private void mergeListed(NodeColumns nodes, IntArrayList changed) {
        for (int i = 0; i < listed.size(); i += NodeChanges.FIELD_COUNT) {
            int ordinal = listed.getInt(i);
            if (ordinal < nodes.nodeCount() && copy(nodes.page(ordinal >>> NodeColumns.PAGE_SHIFT), ordinal, false)) {
                changed.addInt(ordinal);
            }
        }
    }

    /** Sets the free amounts of a node; {@code list} has its ordinal at {@code from}, and then the three amounts. */
    private void setFree(IntArrayList list, int from, IntArrayList changed) {
        int at = list.getInt(from) << SHIFT;
        int difference = replace(at + FREE_CPU, list.getInt(from + 1))
                | replace(at + FREE_MEMORY, list.getInt(from + 2))
                | replace(at + FREE_DISK, list.getInt(from + 3));
        if (difference != 0) {
            changed.addInt(list.getInt(from));
        }
    }

    /** Restores the nodes that the plan wrote and that were not copied since. */
    private void revertPlan(IntArrayList changed) {
        for (int i = 0; i < written.size(); i += WRITTEN_FIELDS) {
            if (replace((written.getInt(i) << SHIFT) + STATE, 0) != 0) {
                setFree(written, i, changed);
            }
        }
        written.clear();
    }

    private void mergePages(NodeColumns nodes, @Nullable NodeColumns before, IntArrayList changed) {
        for (int first = 0; first < nodes.nodeCount(); first += ROWS) {
            int pageIndex = first >>> NodeColumns.PAGE_SHIFT;
            NodeColumns.Page page = nodes.page(pageIndex);
            NodeColumns.Page known = before != null && first < before.nodeCount() ? before.page(pageIndex) : null;
            // The columns of the registrations are shared together.
            boolean isOnlyUsageNew = known != null && page.eligible() == known.eligible();
            int end = page == known ? first : Math.min(first + ROWS, nodes.nodeCount());
            for (int ordinal = first; ordinal < end; ordinal++) {
                if (copy(page, ordinal, isOnlyUsageNew)) {
                    changed.addInt(ordinal);
                }
            }
        }
    }

    /** Returns whether a number changed. */
    private boolean copy(NodeColumns.Page page, int ordinal, boolean isOnlyUsageNew) {
        int at = ordinal << SHIFT;
        int row = ordinal & (ROWS - 1);
        copiedCount++;
        numbers[at + STATE] = 0;
        int difference = replace(at + FREE_CPU, page.freeCpuMhz(row))
                | replace(at + FREE_MEMORY, page.freeMemoryMb(row))
                | replace(at + FREE_DISK, page.freeDiskMb(row));
        if (!isOnlyUsageNew) {
            difference |= replace(at + CAPACITY_CPU, page.capacityCpuMhz()[row])
                    | replace(at + CAPACITY_MEMORY, page.capacityMemoryMb()[row])
                    | replace(at + CLASS, page.nodeClass()[row])
                    | replace(at + ELIGIBLE, page.eligible()[row]);
        }
        return difference != 0;
    }

    /** Returns the bits that changed. */
    private int replace(int at, int value) {
        int difference = numbers[at] ^ value;
        numbers[at] = value;
        return difference;
    }

    /**
     * Adds {@code amount} to the free capacity of the node ({@code sign} 1) or subtracts it (-1), until the next view.
     */
    void add(int ordinal, int sign, Resources amount) {
        int at = ordinal << SHIFT;
        if (numbers[at + STATE] == 0) {
            numbers[at + STATE] = WRITTEN;
            written.addInt(ordinal);
            written.addInt(numbers[at + FREE_CPU]);
            written.addInt(numbers[at + FREE_MEMORY]);
            written.addInt(numbers[at + FREE_DISK]);
        }
        numbers[at + FREE_CPU] += sign * amount.cpuMhz();
        numbers[at + FREE_MEMORY] += sign * amount.memoryMb();
        numbers[at + FREE_DISK] += sign * amount.diskMb();
    }

    /** The nodes whose amounts the plan has written. A new set. */
    BitSet writtenNodes() {
        BitSet nodes = new BitSet();
        for (int i = 0; i < written.size(); i += WRITTEN_FIELDS) {
            nodes.set(written.getInt(i));
        }
        return nodes;
    }

    /** Forgets all nodes. */
    void clear() {
        written.clear();
        numbers = new int[0];
        shown = null;
    }

    /** How often a node was read from a view. */
    long copiedCount() {
        return copiedCount;
    }

    /** The number of nodes that the cache has space for. */
    int capacityCount() {
        return numbers.length >>> SHIFT;
    }

    int freeCpuMhz(int ordinal) {
        return numbers[(ordinal << SHIFT) + FREE_CPU];
    }

    int freeMemoryMb(int ordinal) {
        return numbers[(ordinal << SHIFT) + FREE_MEMORY];
    }

    int freeDiskMb(int ordinal) {
        return numbers[(ordinal << SHIFT) + FREE_DISK];
    }

    int capacityCpuMhz(int ordinal) {
        return numbers[(ordinal << SHIFT) + CAPACITY_CPU];
    }

    int capacityMemoryMb(int ordinal) {
        return numbers[(ordinal << SHIFT) + CAPACITY_MEMORY];
    }

    int nodeClass(int ordinal) {
        return numbers[(ordinal << SHIFT) + CLASS];
    }

    boolean isEligible(int ordinal) {
        return numbers[(ordinal << SHIFT) + ELIGIBLE] != 0;
    }
}
