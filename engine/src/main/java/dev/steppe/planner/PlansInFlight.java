package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The submitted plans that place or stop allocations and are not in a view yet. The planner's next plan avoids the
 * resources of their placements. Resources of stopped allocations count as used until a view shows the stop, since the
 * queue gets freed capacity first. Owned by one planner.
 *
 * <p>A plan is removed when a view is as new as its log entry, or has another placement index of its job than the plan
 * was based on: then the view contains the plan, or the plan will be refused.
 *
 * <p>A planner holds up to 256 leases. A result that more capacity would change waits for a view that contains all its
 * plans.
 */
final class PlansInFlight {
    private final List<Submitted> plans = new ArrayList<>();
    private int rowCount;
    /** The last view in which the plans were looked for. */
    private @Nullable StateView settledView;
    /** Whether the log index of a plan has become known since {@link #settledView} was checked. */
    private boolean hasNewEntry;

    /** A submitted plan and the allocations that it places, which may be none. */
    private static final class Submitted {
        private final Plan plan;
        private final PlanPlacements placed;
        private long entryIndex = Long.MAX_VALUE; // log index of the entry with the plan; the maximum until it is known

        private @Nullable Usage usage; // null until a quota needs it

        Submitted(Plan plan, PlanPlacements placed) {
            this.plan = plan;
            this.placed = placed;
        }

        private boolean isOutdatedBy(StateView view) {
            JobVersion now = view.job(plan.job());
            return now == null
                    ? plan.basis().jobCreateIndex() != 0 // Otherwise the plan stops what a purged job has left.
                    : now.indexes().placementIndex() != plan.basis().placementIndex();
        }

        private Usage usage() {
            if (usage == null) {
                Usage sum = Usage.NONE;
                for (int row = 0; row < placed.count(); row++) {
                    sum = sum.plus(Usage.of(placed.kind(row).resources(), placed.held(row)));
                }
                usage = sum;
            }
            return usage;
        }
    }

    void add(Plan plan, PlanPlacements placed) {
        plans.add(new Submitted(plan, placed));
        rowCount += placed.count();
    }

    /** Records that the evaluation's plan is in the entry at {@code index}, in full or in part. */
    void committed(long evalId, long index) {
        for (Submitted plan : plans) {
            if (plan.plan.evalId() == evalId) {
                plan.entryIndex = index;
                hasNewEntry = true;
            }
        }
    }

    /** Removes the plans that {@code view} settles; returns whether there were any. */
    @SuppressWarnings("ReferenceEquality") // An equal view in another object only costs another check.
    boolean settle(StateView view) {
        boolean isNewView = view != settledView;
        if (!isNewView && !hasNewEntry) {
            return false; // Plans that were added since were made on this view.
        }
        settledView = view;
        hasNewEntry = false;
        boolean isAnySettled =
                plans.removeIf(plan -> view.index() >= plan.entryIndex || (isNewView && plan.isOutdatedBy(view)));
        if (isAnySettled) {
            count();
        }
        return isAnySettled;
    }

    /** Removes the evaluation's plan, of which nothing will be committed; returns whether it was present. */
    boolean remove(long evalId) {
        boolean isRemoved = plans.removeIf(plan -> plan.plan.evalId() == evalId);
        if (isRemoved) {
            count();
        }
        return isRemoved;
    }

    private void count() {
        rowCount = 0;
        plans.forEach(plan -> rowCount += plan.placed.count());
    }

    boolean isEmpty() {
        return plans.isEmpty();
    }

    boolean hasStops() {
        return plans.stream().anyMatch(submitted -> !submitted.plan.stops().isEmpty());
    }

    boolean hasEvictions() {
        // A plan evicts only while no other is in flight, so it is the oldest.
        return !plans.isEmpty() && !plans.get(0).plan.evictions().isEmpty();
    }

    /** The number of allocations that the plans place. */
    int rowCount() {
        return rowCount;
    }

    /** What the plans place in the namespaces that have this quota in {@code view}. */
    Usage usageUnder(String quota, StateView view) {
        Usage sum = Usage.NONE;
        for (Submitted submitted : plans) {
            if (quota.equals(view.quotaOf(submitted.plan.job().namespace()))) {
                sum = sum.plus(submitted.usage());
            }
        }
        return sum;
    }

    /**
     * Adds the placements to a search that was just shown {@code view}, except where the node is gone or full: such a
     * row will be refused.
     */
    void placeAll(PlacementSearch search, StateView view) {
        for (int i = 0; i < plans.size(); i++) {
            PlanPlacements placed = plans.get(i).placed;
            placed.moveTo(view);
            for (int row = 0; row < placed.count(); row++) {
                int ordinal = placed.nodeOrdinal(row);
                if (ordinal != PlanPlacements.NO_NODE
                        && search.hasCapacity(ordinal, placed.kind(row).resources())) {
                    search.place(placed, row);
                }
            }
        }
    }

    /** What the plans take of the region's limits. */
    NamedAmounts limitUsage() {
        NamedAmounts sum = NamedAmounts.NONE;
        for (Submitted submitted : plans) {
            for (int row = 0; row < submitted.placed.count(); row++) {
                sum = sum.plus(submitted.placed.held(row).limits());
            }
        }
        return sum;
    }
}
