package dev.steppe.state;

import dev.steppe.base.Invariant;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.table.AllocationDraft;
import dev.steppe.state.table.AllocationPages;
import dev.steppe.state.table.NodeTable;
import org.jspecify.annotations.Nullable;

/**
 * Writes allocations together with the data derived from them: the usage of their nodes and quotas, and the lists of
 * their nodes and jobs. Owned by {@link StateTx}.
 */
final class AllocationWriter {
    final AllocationPages table = new AllocationPages();
    final AllocationDraft placed = new AllocationDraft();
    private final AllocationEdit edit = new AllocationEdit(this, table.rows());
    private final StoredCursor reader = new StoredCursor(table.rows(), OrdinalRun.EMPTY);
    private final StateTx tx;
    private final NodeTable nodes;

    AllocationWriter(StateTx tx, NodeTable nodes) {
        this.tx = tx;
        this.nodes = nodes;
    }

    /** See {@link StateTx#editAllocation}. */
    @Nullable
    AllocationEdit edit(AllocationId id) {
        return edit.find(table.rows(), id) ? edit : null;
    }

    /** Adds an allocation, which must fit its node if it is live. */
    void place(Allocation row, NodeRow node) {
        int ordinal = append(row, node);
        if (!row.isTerminal()) {
            nodes.take(node.ordinal(), row.resources(), ordinal, 1);
            nodes.takeAmounts(node.ordinal(), row.held().amounts(), 1);
        }
    }

    /** See {@link StateTx#placeAllocations}. */
    void place(AllocationDraft draft, PlaceColumns places, int from, int to, NodeRow node) {
        draft.nodeId(nodes.rows().idAt(node.ordinal())).shareAddressWith(node.node());
        int first = table.append(draft, places, from, to);
        tx.jobs.addAllocations(draft.job(), first, to - from);
        nodes.take(node.ordinal(), draft.resources(), first, to - from);
        nodes.takeAmounts(node.ordinal(), draft.amounts(), to - from);
        for (int ordinal = first; tx.quotas.isCounting() && ordinal < first + to - from; ordinal++) {
            reader.seek(table.rows(), ordinal);
            tx.quotas.onAllocation(false, reader);
        }
    }

    /** Adds an allocation whose node may be overcommitted or gone. */
    void refill(Allocation row) {
        NodeRow node = tx.node(row.nodeId());
        int ordinal = append(row, node);
        if (!row.isTerminal() && node != null) {
            nodes.takeAgain(node.ordinal(), row.resources(), ordinal);
            nodes.takeAmounts(node.ordinal(), row.held().amounts(), 1);
        }
    }

    private int append(Allocation row, @Nullable NodeRow node) {
        placed.copy(row);
        if (node != null) {
            placed.shareAddressWith(node.node());
        }
        int ordinal = table.append(placed);
        tx.jobs.addAllocations(placed.job(), ordinal, 1);
        if (row.isTerminal() || tx.quotas.isCounting()) {
            reader.seek(table.rows(), ordinal);
            tx.quotas.onAllocation(false, reader);
            moveShutdown(ordinal, reader, false, reader.isShuttingDown(), node);
            moveWithdrawal(ordinal, reader, false, isWithdrawn(reader));
        }
        return ordinal;
    }

    /**
     * Changes status, origin and history of the allocation at {@code ordinal}; {@code row} reads it before and after.
     */
    void change(int ordinal, StoredCursor row, AllocationDraft changed) {
        boolean wasLive = !row.isTerminal();
        boolean wasShuttingDown = row.isShuttingDown();
        boolean wasWithdrawn = !wasLive && isWithdrawn(row);
        if (!row.isPlacedLike(changed) || (!wasLive && !changed.isTerminal())) {
            throw Invariant.broken(
                    "an update changed an allocation's placement, or revived a terminal allocation",
                    row.id().toString());
        }
        if (row.losesStatusInOwnEntry(changed)) {
            tx.displaced().overwrittenAllocations.add(row.record());
        }
        table.replace(ordinal, changed);
        row.seek(table.rows(), ordinal);
        if (row.isTerminal()) {
            tx.noteRun(row.job());
            moveWithdrawal(ordinal, row, wasWithdrawn, isWithdrawn(row));
        }
        boolean hasEnded = wasLive && row.isTerminal();
        if (hasEnded || wasShuttingDown != row.isShuttingDown()) {
            tx.quotas.onAllocation(wasLive, row);
            NodeRow node = tx.node(row.nodeId());
            if (hasEnded && node != null) {
                nodes.giveBack(node.ordinal(), row.resources(), ordinal);
                nodes.takeAmounts(node.ordinal(), changed.amounts(), -1);
            }
            moveShutdown(ordinal, row, wasShuttingDown, row.isShuttingDown(), node);
        }
    }

    /** Removes a terminal allocation, but not from the list of its job. */
    void remove(AllocationId id) {
        int ordinal = table.rows().find(id.term(), id.sequence());
        reader.seek(table.rows(), ordinal);
        if (!reader.isTerminal()) {
            throw Invariant.broken("a live allocation was removed", id.toString());
        }
        if (reader.isShuttingDown()) {
            moveShutdown(ordinal, reader, true, false, tx.node(reader.nodeId()));
        }
        moveWithdrawal(ordinal, reader, isWithdrawn(reader), false);
        table.remove(ordinal);
    }

    /** Updates the node's list of allocations that are shutting down. */
    private void moveShutdown(
            int ordinal, AllocationCursor row, boolean before, boolean after, @Nullable NodeRow node) {
        if (before == after || node == null || !isPlacedOn(row, node)) {
            return;
        }
        if (after) {
            nodes.beginShutdown(node.ordinal(), ordinal);
        } else {
            nodes.endShutdown(node.ordinal(), ordinal);
        }
    }

    /** Updates the node's list for {@link StateReads#withdrawnOn}. */
    private void moveWithdrawal(int ordinal, AllocationCursor row, boolean before, boolean after) {
        NodeRow node = before == after ? null : tx.node(row.nodeId());
        if (node != null && isPlacedOn(row, node)) {
            nodes.noteWithdrawn(node.ordinal(), ordinal, after);
        }
    }

    private static boolean isWithdrawn(AllocationCursor row) {
        return row.isTerminal() && !row.status().client().isTerminal() && !row.isShuttingDown();
    }

    /**
     * Whether the allocation was placed on this node. A node that was removed and registered again after the placement
     * counts as another node.
     */
    private static boolean isPlacedOn(AllocationCursor row, NodeRow node) {
        return node.createIndex() <= row.createIndex();
    }
}
