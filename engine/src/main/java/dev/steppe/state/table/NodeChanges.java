package dev.steppe.state.table;

import dev.steppe.state.page.Page;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that the latest batches wrote, each with its free amounts, so that a reader of two views finds their
 * differences without comparing all nodes or reading a page. Immutable: the writer appends to a shared array, after the
 * part that readers know.
 */
public final class NodeChanges {
    /** Changes that cannot be compared with those of any other state. */
    static final NodeChanges UNKNOWN = new NodeChanges(new int[0], 0, 0, null);

    /** The numbers of one change: ordinal, and free CPU, memory and disk at the end of the batch. */
    public static final int FIELD_COUNT = 4;

    private static final int SEGMENT_MIN = 64;

    private final int[] segment;
    private final int count;
    private final long rowWriteCount;
    private final @Nullable NodeChanges previous; // the end of the previous segment, which has no predecessor itself

    private NodeChanges(int[] segment, int count, long rowWriteCount, @Nullable NodeChanges previous) {
        this.segment = segment;
        this.count = count;
        this.rowWriteCount = rowWriteCount;
        this.previous = previous;
    }

    /**
     * The changes after one more batch; only for the newest changes of a table.
     *
     * @param rows the rows at the end of the batch. The list reaches back about as many changes as there are nodes: for
     *     a reader that is further behind, comparing all nodes costs less
     * @param newRowWriteCount how often the table has written more of a node than its usage
     */
    NodeChanges with(int[] ordinals, NodeRows rows, long newRowWriteCount) {
        if (segment.length > 0 && FIELD_COUNT * ordinals.length <= segment.length - count) {
            return new NodeChanges(segment, write(ordinals, rows, segment, count), newRowWriteCount, previous);
        }
        int[] next = new int[FIELD_COUNT * Math.max(SEGMENT_MIN, Math.max(rows.nodeCount(), ordinals.length))];
        return new NodeChanges(
                next,
                write(ordinals, rows, next, 0),
                newRowWriteCount,
                new NodeChanges(segment, count, rowWriteCount, null));
    }

    /** Writes the changes, leaving out the ordinals that have lost their nodes; returns the new end. */
    private static int write(int[] ordinals, NodeRows rows, int[] into, int from) {
        int at = from;
        for (int ordinal : ordinals) {
            if (ordinal < rows.nodeCount()) {
                NodePage page = rows.pageOf(ordinal);
                int place = Page.placeOf(ordinal);
                into[at++] = ordinal;
                into[at++] = page.freeCpuMhz(place);
                into[at++] = page.freeMemoryMb(place);
                into[at++] = page.freeDiskMb(place);
            }
        }
        return at;
    }

    /**
     * Appends the changes since {@code earlier}, the oldest first. An ordinal may repeat, and may have lost its node.
     *
     * @return false, with nothing appended, if {@code earlier} is too old, later, or of another table
     */
    public boolean addSince(NodeChanges earlier, IntArrayList changes) {
        if (earlier.segment.length == 0) {
            return false;
        }
        if (earlier.segment == segment && earlier.count <= count) {
            addFrom(earlier.count, changes);
            return true;
        }
        NodeChanges before = previous;
        if (before == null || earlier.segment != before.segment) {
            return false;
        }
        before.addFrom(earlier.count, changes);
        addFrom(0, changes);
        return true;
    }

    /** Whether only free capacity and allocations changed since {@code earlier}, which {@link #addSince} accepts. */
    public boolean isOnlyUsageSince(NodeChanges earlier) {
        return rowWriteCount == earlier.rowWriteCount;
    }

    private void addFrom(int from, IntArrayList changes) {
        for (int i = from; i < count; i++) {
            changes.addInt(segment[i]);
        }
    }
}
