package dev.steppe.verify;

import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.state.AllocationCursor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies constraints that depend on other allocations: volumes, distinct_hosts and distinct_property, by the same
 * rules and in the same order as the planner. Groups without any cost one check of their constraints; otherwise all
 * allocations of the job are read once for each plan. Used for one plan.
 */
final class PlacementConstraintsCheck {
    private static final long PROVISIONAL_TERM = Long.MAX_VALUE;

    private final PlanContext context;
    private @Nullable ProposedAllocations atUpdates;
    private @Nullable ProposedAllocations atPlaces;
    private int next;
    private int nextEviction;

    PlacementConstraintsCheck(PlanContext context) {
        this.context = context;
    }

    /**
     * Why the node is infeasible for place {@code row}, whose group has such constraints, or null. Must be called in
     * ascending order.
     */
    @Nullable
    String ofPlace(int row, NodeRow node, JobVersion version, TaskGroup group) {

        ProposedAllocations now = atPlaces;
        if (now == null) {
            now = afterStops();
            atPlaces = now;
        }
        for (; next < row; next++) {
            settle(next, now);
        }
        AllocationId previous = context.places().previous(row);
        free(previous, now);
        // The successor of a move counts in place of its predecessor, also if that keeps running.
        Allocation beside = previous != null && !context.isStopped(previous) && MoveCheck.isBeside(context, row)
                ? context.view().allocation(previous)
                : null;
        if (beside != null) {
            now.remove(beside);
        }
        String reason = now.refusal(version, group, context.places().ordinal(row), node);
        if (beside != null) {
            now.restore(beside);
        }
        return reason;
    }

    /** Why the allocation cannot stay on its node, or null. */
    @Nullable
    String ofUpdate(AllocationCursor row, NodeRow node, TaskGroup group) {
        JobVersion job = context.job();
        if (!PlacementConstraints.matter(job.spec(), group)) {
            return null;
        }
        Allocation allocation = row.record();
        ProposedAllocations now = atUpdates;
        if (now == null) {
            // The planner considers stops first only for jobs that run on every node.
            now = job.spec().type().isOnEveryNode() ? afterStops() : new ProposedAllocations(context.view());
            atUpdates = now;
        }
        now.remove(allocation);
        String reason = now.refusal(job, group, allocation.slot().ordinal(), node);
        now.restore(allocation);
        return reason;
    }

    /** The state after the stops that do not depend on placements. */
    private ProposedAllocations afterStops() {
        ProposedAllocations now = new ProposedAllocations(context.view());
        Set<AllocationId> replaced = new HashSet<>(); // never iterated
        for (int row = 0; row < context.places().size(); row++) {
            replaced.add(context.places().previous(row));
        }
        for (Plan.Stop stop : context.plan().stops()) {
            boolean waits = stop.reason() == StopReason.UPDATED || stop.reason() == StopReason.RESCHEDULED;
            if (!waits || !replaced.contains(stop.id())) {
                free(stop.id(), now);
            }
        }
        return now;
    }

    private void settle(int row, ProposedAllocations now) {
        Plan.Place place = context.plan().places().get(row);
        free(place.previous(), now);
        List<Plan.Eviction> evictions = context.plan().evictions();
        for (; nextEviction < evictions.size() && evictions.get(nextEviction).place() == row; nextEviction++) {
            Allocation victim =
                    context.view().allocation(evictions.get(nextEviction).id());
            if (victim != null && context.placed().has(row)) {
                now.remove(victim);
            }
        }
        if (!context.placed().has(row)) {
            return;
        }
        now.place(new Allocation(
                new AllocationId(PROVISIONAL_TERM, row),
                new Allocation.Slot(context.plan().job(), place.group(), place.ordinal()),
                place.nodeId(),
                new Allocation.Origin(context.plan().basis().jobCreateIndex(), place.jobVersion(), 0, place.canary()),
                Resources.NONE,
                place.previous(),
                place.score(),
                Allocation.Status.PENDING,
                0,
                0,
                place.held(),
                History.NONE));
    }

    private void free(@Nullable AllocationId id, ProposedAllocations now) {
        Allocation allocation =
                id == null || !context.isStopped(id) ? null : context.view().allocation(id);
        if (allocation != null) {
            now.remove(allocation);
        }
    }
}
