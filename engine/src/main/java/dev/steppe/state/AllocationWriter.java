package dev.steppe.state;

import dev.steppe.base.Invariant;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.page.NameIndex;
import dev.steppe.state.table.AllocationPages;
import dev.steppe.state.table.AllocationRow;
import dev.steppe.state.table.NodeTable;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes allocations together with what follows from them: the usage of their nodes and quotas, and the lists of their
 * nodes and jobs. Owned by {@link StateTx}.
 */
final class AllocationWriter {
    final AllocationPages table = new AllocationPages();
    private final StateTx tx;
    private final NodeTable nodes;

    AllocationWriter(StateTx tx, NodeTable nodes) {
        this.tx = tx;
        this.nodes = nodes;
    }

    /** Adds an allocation, which must fit its node if it is live. */
    void place(Allocation row, NodeRow node) {
        int ordinal = append(row, node);
        if (!row.isTerminal()) {
            nodes.take(node.ordinal(), row.resources(), ordinal);
        }
        moveShutdown(ordinal, NameIndex.ABSENT, nodeOfShutdown(row));
    }

    /** See {@link StateTx#placeSiblings}. */
    void placeSiblings(Allocation first, PlaceColumns places, int from, int to, IntFunction<NodeRow> nodeOf) {
        if (first.isTerminal() || !first.id().equals(tx.lastAllocationId())) {
            throw Invariant.broken(
                    "siblings do not follow a live allocation", first.id().toString());
        }
        AllocationPages.Siblings siblings = table.siblingsOf(first);
        int ordinal = 0;
        for (int row = from; row < to; row++) {
            NodeRow node = nodeOf.apply(row);
            ordinal = siblings.append(
                    places.ordinal(row), places.score(row), node.node().id());
            nodes.take(node.ordinal(), first.resources(), ordinal);
            tx.quotas.onAllocation(false, first);
        }
        tx.jobs.addAllocations(first.slot().job(), ordinal + 1 - (to - from), to - from);
    }

    /** Adds an allocation whose node may be overcommitted or gone. */
    void refill(Allocation row) {
        NodeRow node = tx.node(row.nodeId());
        int ordinal = append(row, node);
        if (!row.isTerminal() && node != null) {
            nodes.takeAgain(node.ordinal(), row.resources(), ordinal);
        }
        moveShutdown(ordinal, NameIndex.ABSENT, nodeOfShutdown(row));
    }

    /** Changes status, origin and history of the allocation at {@code ordinal}. */
    void change(int ordinal, Allocation row) {
        AllocationRow before = table.at(ordinal);
        boolean wasLive = !before.isTerminal();
        boolean isSame = before.nodeId().equals(row.nodeId())
                && before.job().equals(row.slot().job())
                && before.group().equals(row.slot().group())
                && before.ordinal() == row.slot().ordinal()
                && before.resources().equals(row.resources())
                && before.held().equals(row.held());
        if (!isSame || (!wasLive && !row.isTerminal())) {
            throw Invariant.broken(
                    "an allocation moved, grew, or came back", row.id().toString());
        }
        int fromNode = before.isShuttingDown() ? nodeOf(row.nodeId(), before.createIndex()) : NameIndex.ABSENT;
        table.replace(ordinal, row);
        tx.quotas.onAllocation(wasLive, row);
        NodeRow node = wasLive && row.isTerminal() ? tx.node(row.nodeId()) : null;
        if (node != null) {
            nodes.giveBack(node.ordinal(), row.resources(), ordinal);
        }
        moveShutdown(ordinal, fromNode, nodeOfShutdown(row));
    }

    /** Removes a terminal allocation, but not from the list of its job. */
    void remove(Allocation row) {
        if (!row.isTerminal()) {
            throw Invariant.broken("a live allocation was removed", row.id().toString());
        }
        int ordinal = table.rows().find(row.id().term(), row.id().sequence());
        moveShutdown(ordinal, nodeOfShutdown(row), NameIndex.ABSENT);
        table.remove(ordinal);
    }

    private int append(Allocation row, @Nullable NodeRow node) {
        int ordinal = table.append(row, node == null ? null : node.node());
        tx.jobs.addAllocations(row.slot().job(), ordinal, 1);
        tx.quotas.onAllocation(false, row);
        return ordinal;
    }

    /** The ordinal of the node on which the allocation is shutting down; {@link NameIndex#ABSENT} if there is none. */
    private int nodeOfShutdown(Allocation row) {
        return row.isShuttingDown() ? nodeOf(row.nodeId(), row.createIndex()) : NameIndex.ABSENT;
    }

    /** A node that was removed and registered again after {@code placedIndex} is another node. */
    private int nodeOf(String nodeId, long placedIndex) {
        NodeRow node = tx.node(nodeId);
        return node == null || node.createIndex() > placedIndex ? NameIndex.ABSENT : node.ordinal();
    }

    private void moveShutdown(int allocation, int fromNode, int toNode) {
        if (fromNode != toNode && fromNode != NameIndex.ABSENT) {
            nodes.endShutdown(fromNode, allocation);
        }
        if (fromNode != toNode && toNode != NameIndex.ABSENT) {
            nodes.beginShutdown(toNode, allocation);
        }
    }
}
