package dev.steppe.reconcile;

import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.reconcile.NodeCheck.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * A name on a node where the current version should run.
 *
 * @param previous the current or last holder of the name; null if there was none
 * @param verdict whether the node can take it
 */
record NodePlacement(NodeRow node, int ordinal, @Nullable Allocation previous, Verdict verdict) {
    boolean hasCapacity() {
        return verdict == Verdict.FITS;
    }

    @Nullable
    AllocationId previousId() {
        Allocation allocation = previous;
        return allocation == null ? null : allocation.id();
    }

    /** The stop that depends on the placement; null if the previous holder has ended. */
    Plan.@Nullable Stop stop() {
        Allocation allocation = previous;
        return allocation == null || allocation.isTerminal()
                ? null
                : new Plan.Stop(allocation.id(), false, Plan.StopReason.UPDATED);
    }
}
