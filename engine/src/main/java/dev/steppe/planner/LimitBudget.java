package dev.steppe.planner;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.proposal.ProposedState;
import org.jspecify.annotations.Nullable;

/** What one plan may still take of the region's limits. Used for one attempt. */
final class LimitBudget {
    private final ProposedState proposal;
    private NamedAmounts taken;

    /** {@code taken}: by plans in flight, and by the claims of jobs ahead in the queue. */
    LimitBudget(ProposedState proposal, NamedAmounts taken) {
        this.proposal = proposal;
        this.taken = taken;
    }

    /**
     * Why one more allocation of the group, which replaces {@code previous}, is not placed; null if the limits allow
     * it.
     */
    @Nullable
    String shortage(TaskGroup group, @Nullable AllocationId previous) {
        NamedAmounts need = needOf(group, previous);
        String name = RegionLimits.freeFor(need, proposal.view()).minus(taken).firstShortOf(need);
        return name == null ? null : RegionLimits.reasonOf(name);
    }

    void take(TaskGroup group, @Nullable AllocationId previous) {
        taken = taken.plus(needOf(group, previous));
    }

    /** How many new allocations of the group fit, up to {@code countMax}. */
    int fittingCount(TaskGroup group, int countMax) {
        return RegionLimits.fittingCount(limitsOf(group), countMax, taken, proposal.view());
    }

    /**
     * A successor inherits from the allocation that the plan stops for it, or no update could pass a limit that is used
     * up.
     */
    private NamedAmounts needOf(TaskGroup group, @Nullable AllocationId previous) {
        AllocationCursor stopped = previous != null && proposal.isStopped(previous)
                ? proposal.view().cursorAt(previous)
                : null;
        return stopped == null || stopped.isTerminal()
                ? limitsOf(group)
                : limitsOf(group).beyond(stopped.held().limits());
    }

    private NamedAmounts limitsOf(TaskGroup group) {
        return GroupAmounts.ofLimits(group, proposal.view().level());
    }
}
