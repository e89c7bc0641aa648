package dev.steppe.rank;

import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The range of ordinals that a planner searches first, so that concurrent planners rarely conflict. It is given in
 * equal parts of the fleet, so the shards of one division cover a fleet that grows or shrinks.
 *
 * @param position the first part of the shard, from 0
 * @param endPosition the first part after the shard
 * @param shardCount number of parts; 1 = the whole fleet
 */
public record Shard(int position, int endPosition, int shardCount) {
    /** All nodes. */
    public static final Shard WHOLE = new Shard(0, 1);

    /** Rejects parts outside of 0..{@code shardCount - 1}. */
    public Shard {
        if (position < 0 || position > endPosition || endPosition > shardCount || shardCount < 1) {
            throw new IllegalArgumentException("shard " + position + " of " + shardCount + " is out of range");
        }
    }

    /** One of {@code shardCount} shards with equally many nodes. */
    public Shard(int position, int shardCount) {
        this(position, position + 1, shardCount);
    }

    /**
     * Divides the fleet into {@code count} shards with about equal free capacity, in one pass over the nodes. Equally
     * many nodes would not do: a single planner fills one end of the fleet, and the planners of full shards would all
     * want the same nodes elsewhere.
     */
    public static List<Shard> divide(NodeColumns nodes, int count) {
        if (count == 1) {
            return List.of(WHOLE);
        }
        int nodeCount = nodes.nodeCount();
        long[] freeBeforeMhz = new long[nodeCount + 1];
        for (int ordinal = 0; ordinal < nodeCount; ordinal++) {
            freeBeforeMhz[ordinal + 1] = freeBeforeMhz[ordinal] + usableMhz(nodes, ordinal);
        }
        long freeMhz = freeBeforeMhz[nodeCount];
        List<Shard> shards = new ArrayList<>();
        for (int i = 0, to = 0; i < count; i++) {
            int from = to;
            while (to < nodeCount && (i == count - 1 || freeBeforeMhz[to] < freeMhz * (i + 1) / count)) {
                to++;
            }
            shards.add(freeMhz == 0 ? new Shard(i, count) : new Shard(from, to, nodeCount));
        }
        return Collections.unmodifiableList(shards);
    }

    /** The free CPU of the node, or as much of its CPU as corresponds to its free memory if that is less. */
    private static long usableMhz(NodeColumns nodes, int ordinal) {
        NodeColumns.Page page = nodes.page(ordinal >>> NodeColumns.PAGE_SHIFT);
        int row = ordinal & (NodeColumns.PAGE_ROWS - 1);
        long byMemoryMhz =
                (long) page.capacityCpuMhz()[row] * page.freeMemoryMb(row) / Math.max(1, page.capacityMemoryMb()[row]);
        return page.eligible()[row] == 0 ? 0 : Math.max(0, Math.min(page.freeCpuMhz(row), byMemoryMhz));
    }

    /** First ordinal of the shard in a fleet of {@code nodeCount}. */
    int from(int nodeCount) {
        return (int) ((long) nodeCount * position / shardCount);
    }

    /** First ordinal after the shard in a fleet of {@code nodeCount}. */
    int to(int nodeCount) {
        return (int) ((long) nodeCount * endPosition / shardCount);
    }
}
