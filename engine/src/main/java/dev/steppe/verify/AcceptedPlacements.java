package dev.steppe.verify;

import dev.steppe.base.Invariant;
import dev.steppe.feasible.ConditionCache;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.VerifyView;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and resources of the accepted placements of one plan, so that users of the verdict need not compute them
 * again.
 */
final class AcceptedPlacements {
    private final @Nullable NodeRow[] byRow; // also of some placements that are not accepted
    private final @Nullable Resources[] amounts; // by row

    AcceptedPlacements(int rowCount) {
        byRow = new NodeRow[rowCount];
        amounts = new Resources[rowCount];
    }

    /** Reads most nodes and their free capacity in advance, which costs less than reading them one at a time. */
    void readAhead(PlaceColumns places, VerifyView view, NodeFreeCapacity capacity) {
        view.findNodes(places, byRow);
        for (NodeRow node : byRow) {
            if (node != null && node.isReady()) {
                capacity.readAhead(node, view);
            }
        }
    }

    /** See {@link ConditionCache#prefetch}. */
    void prefetchIn(ConditionCache conditions) {
        conditions.prefetch(byRow);
    }

    /** The node that placement {@code row} names; null if it does not exist. */
    @Nullable
    NodeRow find(PlaceColumns places, int row, VerifyView view) {
        NodeRow node = byRow[row];
        return node != null ? node : view.node(places.nodeId(row));
    }

    /** Records an accepted placement. */
    void put(int row, NodeRow node, Resources amount) {
        byRow[row] = node;
        amounts[row] = amount;
    }

    /** Whether the placement was accepted; false for those not verified yet. */
    boolean has(int row) {
        return amounts[row] != null;
    }

    /** The node of an accepted placement. */
    NodeRow at(int row) {
        NodeRow node = byRow[row];
        if (node == null || !has(row)) {
            throw Invariant.broken("the node of a refused placement was requested: row", row);
        }
        return node;
    }

    /** The resources of an accepted placement. */
    Resources amountAt(int row) {
        Resources amount = amounts[row];
        if (amount == null) {
            throw Invariant.broken("the resources of a refused placement were requested: row", row);
        }
        return amount;
    }
}
