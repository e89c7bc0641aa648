package dev.steppe.applier;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import org.jspecify.annotations.Nullable;

/**
 * An allocation placed by a plan in flight, which uses capacity of its node. Those of one node form a linked list in
 * the order of placing. Owned by the applier.
 */
final class PlacedAllocation {
    private final InFlightPlan owner;
    private final int row;
    private @Nullable PlacedAllocation before;
    private @Nullable PlacedAllocation after;

    /** The allocation of a row of the plan's places, which is not linked yet. */
    PlacedAllocation(InFlightPlan owner, int row) {
        this.owner = owner;
        this.row = row;
    }

    int nodeOrdinal() {
        return owner.nodeOrdinal(row);
    }

    /** The allocation, under an id above all existing ones. Created on demand, as it is rarely needed. */
    Allocation row() {
        Plan plan = owner.plan();
        Plan.Place place = plan.places().get(row);
        return new Allocation(
                AllocationId.of(Long.MAX_VALUE, owner.sequence(), row),
                new Allocation.Slot(plan.job(), place.group(), place.ordinal()),
                place.nodeId(),
                new Allocation.Origin(plan.basis().jobCreateIndex(), place.jobVersion(), 0, place.canary()),
                owner.amount(row),
                place.previous(),
                place.score(),
                Allocation.Status.PENDING,
                0,
                0,
                place.held(),
                History.NONE);
    }

    /** The allocation before it on its node that is still linked; null if it is the first. */
    @Nullable
    PlacedAllocation before() {
        return before;
    }

    /** Links it behind {@code last}, the last one of its node; null if there is none. */
    void linkBehind(@Nullable PlacedAllocation last) {
        before = last;
        if (last != null) {
            last.after = this;
        }
    }

    /** Unlinks it; returns the node's last allocation afterwards, given that {@code last} was the last one before. */
    @Nullable
    PlacedAllocation unlink(@Nullable PlacedAllocation last) {
        PlacedAllocation ahead = before;
        PlacedAllocation behind = after;
        if (ahead != null) {
            ahead.after = behind;
        }
        if (behind != null) {
            behind.before = ahead;
        }
        return behind == null ? ahead : last;
    }
}
