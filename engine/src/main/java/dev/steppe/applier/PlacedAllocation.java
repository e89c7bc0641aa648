package dev.steppe.applier;

import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import org.jspecify.annotations.Nullable;

/**
 * An allocation placed by a plan in flight, which uses capacity of its node. Those of one node form a linked list in
 * the order of placing. Owned by the applier.
 */
final class PlacedAllocation {
    private final int nodeOrdinal;
    private final Resources amount;
    private final Plan plan;
    private final Plan.Place place;
    private final long idSequence;
    private @Nullable PlacedAllocation before;
    private @Nullable PlacedAllocation after;

    /**
     * An allocation that is not linked yet.
     *
     * @param amount the resources that it uses
     * @param idSequence above those of all earlier ones
     */
    PlacedAllocation(int nodeOrdinal, Resources amount, Plan plan, Plan.Place place, long idSequence) {
        this.nodeOrdinal = nodeOrdinal;
        this.amount = amount;
        this.plan = plan;
        this.place = place;
        this.idSequence = idSequence;
    }

    int nodeOrdinal() {
        return nodeOrdinal;
    }

    Resources amount() {
        return amount;
    }

    Usage usage() {
        return Usage.of(amount, place.held());
    }

    /** The allocation, under an id above all existing ones. Created on demand, as it is rarely needed. */
    Allocation row() {
        return new Allocation(
                new AllocationId(Long.MAX_VALUE, idSequence),
                new Allocation.Slot(plan.job(), place.group(), place.ordinal()),
                place.nodeId(),
                new Allocation.Origin(plan.basis().jobCreateIndex(), place.jobVersion(), 0, place.canary()),
                amount,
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
