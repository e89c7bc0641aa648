package dev.steppe.rank;

import dev.steppe.model.job.Resources;
import dev.steppe.state.table.NodeChanges;
import dev.steppe.state.table.NodeColumns;
import java.util.Arrays;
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
    private static final int IS_WRITTEN = 7; // 1 = the node is in written
    private static final int SHIFT = 3;
    private static final int WRITTEN_FIELDS = 4;

    private static final int ROWS = NodeColumns.PAGE_ROWS;

    // For each node that the plan wrote: its ordinal, and its free CPU, memory and disk in the view.
    private final IntArrayList written = new IntArrayList();
    private final IntArrayList suspects = new IntArrayList();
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
        suspects.clear();
        boolean isOnlyUsageNew = false;
        if (before != null && nodes.changes().addSince(before.changes(), suspects)) {
            isOnlyUsageNew = nodes.changes().isOnlyUsageSince(before.changes());
        } else {
            mergePages(nodes, before, changed);
        }
        for (int i = 0; i < suspects.size(); i++) {
            int ordinal = suspects.getInt(i);
            if (ordinal < nodeCount && copy(nodes.page(ordinal >>> NodeColumns.PAGE_SHIFT), ordinal, isOnlyUsageNew)) {
                changed.addInt(ordinal);
            }
        }
        revertPlan(changed);
    }

    /** Restores the nodes that the plan wrote and that were not copied since. */
    private void revertPlan(IntArrayList changed) {
        for (int i = 0; i < written.size(); i += WRITTEN_FIELDS) {
            int ordinal = written.getInt(i);
            int at = ordinal << SHIFT;
            if (replace(at + IS_WRITTEN, 0) != 0) {
                int difference = replace(at + FREE_CPU, written.getInt(i + 1))
                        | replace(at + FREE_MEMORY, written.getInt(i + 2))
                        | replace(at + FREE_DISK, written.getInt(i + 3));
                if (difference != 0) {
                    changed.addInt(ordinal);
                }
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
        numbers[at + IS_WRITTEN] = 0;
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
        if (numbers[at + IS_WRITTEN] == 0) {
            numbers[at + IS_WRITTEN] = 1;
            written.addInt(ordinal);
            written.addInt(numbers[at + FREE_CPU]);
            written.addInt(numbers[at + FREE_MEMORY]);
            written.addInt(numbers[at + FREE_DISK]);
        }
        numbers[at + FREE_CPU] += sign * amount.cpuMhz();
        numbers[at + FREE_MEMORY] += sign * amount.memoryMb();
        numbers[at + FREE_DISK] += sign * amount.diskMb();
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
