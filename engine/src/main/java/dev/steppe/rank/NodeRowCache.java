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

    private @Nullable NodeRow[] rows = {};
    private @Nullable String[] ids = {};
    // Two for each node: the bytes of the id in the upper half and the most allocations in the lower; the spec index.
    private long[] numbers = {};
    private long nodeHash;
    private @Nullable StateView view;

    /** Answers for the nodes of this view from now on. */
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
        return (int) (numbersOf(ordinal) >>> Integer.SIZE);
    }

    /** The maximum number of allocations on the node; 0 = unlimited. */
    int allocationsMax(int ordinal) {
        return (int) numbersOf(ordinal);
    }

    private long numbersOf(int ordinal) {
        if (numbers[2 * ordinal] == UNKNOWN) {
            NodeRow row = Objects.requireNonNull(view).nodeAt(ordinal);
            rows[ordinal] = row;
            ids[ordinal] = row.node().id();
            numbers[2 * ordinal + 1] = row.specIndex();
            numbers[2 * ordinal] = PlanSize.ofNodeId(row.node().id()) << Integer.SIZE
                    | Integer.toUnsignedLong(row.node().equipment().allocationsMax());
        }
        return numbers[2 * ordinal];
    }
}
