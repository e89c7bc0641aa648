package dev.steppe.reconcile;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The moves of one job that are under way ({@code engine/docs/internals/moves.md}).
 *
 * @param leaving the live allocations that move; never iterated
 * @param pairs the successors that run beside their predecessors. Planners leave them alone
 * @param next the move whose successor the next plan places; null if there is none
 */
public record JobMoves(
        Set<AllocationId> leaving,
        List<Pair> pairs,
        @Nullable Next next) {
    public static final JobMoves NONE = new JobMoves(Set.of(), List.of(), null);

    /** A successor on trial, on node {@code toNodeId}. */
    public record Pair(AllocationId successor, String group, String fromNodeId, String toNodeId) {}

    /**
     * The successor of {@code allocation} goes to this node or nowhere.
     *
     * @param startsFirst whether the allocation keeps running
     * @param holdsRoom whether the claims on the target have left room for it
     * @param lackingMax how many replicas its group may lack if the allocation stops first
     */
    public record Next(
            Allocation allocation, String toNodeId, boolean startsFirst, boolean holdsRoom, int lackingMax) {}

    /** A copy for a plan that places no successor. */
    public JobMoves withoutNext() {
        return next == null ? this : new JobMoves(leaving, pairs, null);
    }
}
