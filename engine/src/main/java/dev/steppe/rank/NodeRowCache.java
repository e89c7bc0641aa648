package dev.steppe.rank;

import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What every placement reads of its node's registration, by ordinal, until any registration changes. In a view these
 * values are at the end of a chain of seven objects, each a cache miss. Owned by one search.
 */
final class NodeRowCache {
    private static final int UNKNOWN = -1;
    private static final long HAS_GPUS = 1L << 62;

    private @Nullable NodeRow[] rows = {};
    private @Nullable String[] ids = {};
    // Two for each node. The first has HAS_GPUS and the bytes of the id in its upper half, and the most allocations in
    // its lower half. The second is the spec index.
    private long[] numbers = {};
    private long nodeHash;
    private int leadingGpuNodeCount; // So many nodes from ordinal 0 on are known to have GPUs.
    private @Nullable StateView view;

    /** Switches the cache to the nodes of this view. */
    void show(StateView next) {
        int nodeCount = next.nodes().nodeCount();
        if (nodeCount > rows.length) {
            rows = new NodeRow[nodeCount * 2];
            ids = new String[nodeCount * 2];
            numbers = new long[nodeCount * 4];
            view = null;
        }
        if (view == null || next.nodeHash() != nodeHash) {
            Arrays.fill(numbers, 0, 2 * nodeCount, UNKNOWN);
            nodeHash = next.nodeHash();
            leadingGpuNodeCount = 0;
        }
        view = next;
    }

    /** Lets go of the view and its rows, until the next one is shown. */
    void clear() {
        Arrays.fill(rows, null);
        Arrays.fill(ids, null);
        view = null;
    }

    NodeRow row(int ordinal) {
        numbersOf(ordinal);
        return Objects.requireNonNull(rows[ordinal]);
    }

    String id(int ordinal) {
        numbersOf(ordinal);
        return Objects.requireNonNull(ids[ordinal]);
    }

    long specIndex(int ordinal) {
        numbersOf(ordinal);
        return numbers[2 * ordinal + 1];
    }

    /** {@link PlanSize#ofNodeId} of the node's id. */
    int idBytes(int ordinal) {
        return (int) ((numbersOf(ordinal) & ~HAS_GPUS) >>> Integer.SIZE);
    }

    /** The maximum number of allocations on the node; 0 = unlimited. */
    int allocationsMax(int ordinal) {
        return (int) numbersOf(ordinal);
    }

    boolean hasGpus(int ordinal) {
        return (numbersOf(ordinal) & HAS_GPUS) != 0;
    }

    boolean hasAnyNodeWithoutGpus() {
        int nodeCount = Objects.requireNonNull(view).nodeCount();
        while (leadingGpuNodeCount < nodeCount && hasGpus(leadingGpuNodeCount)) {
            leadingGpuNodeCount++;
        }
        return leadingGpuNodeCount < nodeCount;
    }

    private long numbersOf(int ordinal) {
        if (numbers[2 * ordinal] == UNKNOWN) {
            NodeRow row = Objects.requireNonNull(view).nodeAt(ordinal);
            rows[ordinal] = row;
            ids[ordinal] = row.node().id();
            numbers[2 * ordinal + 1] = row.specIndex();
            numbers[2 * ordinal] = PlanSize.ofNodeId(row.node().id()) << Integer.SIZE
                    | (GpuNodes.hasGpus(row.node()) ? HAS_GPUS : 0)
                    | Integer.toUnsignedLong(row.node().equipment().allocationsMax());
        }
        return numbers[2 * ordinal];
    }
}
