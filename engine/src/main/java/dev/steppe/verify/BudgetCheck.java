package dev.steppe.verify;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.move.StoredMove;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the groups can still spare the serving replicas that a plan stops, after its stops are noted. The
 * planner has counted the same, but another replica may have failed since its view, or a stopped one may have started.
 */
final class BudgetCheck {
    private BudgetCheck() {}

    /** Why the whole plan is refused, or null. */
    static @Nullable String refusal(PlanContext context) {
        List<Plan.Stop> stops = context.plan().stops();
        if (stops.isEmpty()
                || context.isJobGone()
                || context.job().stopped()
                || !DisruptionBudget.protects(context.job().spec())
                || !context.view().follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            return null;
        }
        Job job = context.job().spec();
        Set<Slot> contested = namesToReconnect(context);
        SortedMap<String, Integer> limits = new TreeMap<>();
        for (Plan.Stop stop : stops) {
            AllocationCursor row = context.allocations().known(stop.id());
            TaskGroup group = job.group(row.group()).orElse(null);
            if (group != null && (serves(context.view(), row) || awaitsVerdict(context, stop, row))) {
                limits.merge(group.name(), limitOf(context, stop, group, contested), Math::max);
            }
        }
        for (Map.Entry<String, Integer> limit : limits.entrySet()) {
            int lackingCount = limit.getValue() == DisruptionBudget.UNLIMITED
                    ? 0
                    : lackingCount(context, job.group(limit.getKey()).orElseThrow());
            if (lackingCount > limit.getValue()) {
                return "group " + limit.getKey() + " would lack " + lackingCount + " replicas, and may lack "
                        + limit.getValue();
            }
        }
        return null;
    }

    /**
     * How many replicas the group may lack after this stop. A replacement that gives way to its reconnected original
     * takes nothing from the group.
     */
    private static int limitOf(PlanContext context, Plan.Stop stop, TaskGroup group, Set<Slot> contested) {
        Job job = context.job().spec();
        StoredMove move = stop.reason() == StopReason.MIGRATING ? MovesUnderWay.of(context.view(), stop.id()) : null;
        if (move != null) {
            return move.terms().lackingMax(job, group);
        }
        return stop.reason() == StopReason.UPDATED
                        || (stop.reason() == StopReason.NOT_NEEDED && !followsReconnecting(context, contested))
                ? DisruptionBudget.limitOfUpdate(job, group)
                : DisruptionBudget.UNLIMITED;
    }

    /** The names of the live allocations that were disconnected, and are not accepted again yet. For look-ups only. */
    private static Set<Slot> namesToReconnect(PlanContext context) {
        Set<Slot> names = new HashSet<>();
        AllocationCursor row = context.allocations().rows();
        for (int from = 0; row.nextLive(from); from = row.position() + 1) {
            if (!row.hasPlainHistory() && DisconnectTimeouts.hasToReconnect(row.record())) {
                names.add(row.record().slot());
            }
        }
        return names;
    }

    /**
     * Whether the allocation at the cursor replaces a disconnected allocation, possibly through a chain of replacements
     * that have ended. If one of those was evicted, only the name shows the link.
     */
    private static boolean followsReconnecting(PlanContext context, Set<Slot> contested) {
        AllocationCursor row = context.allocations().rows();
        if (!contested.isEmpty() && contested.contains(row.record().slot())) {
            return true;
        }
        do {
            AllocationId previous = row.previous();
            row = previous == null ? null : context.allocations().find(previous);
        } while (row != null && row.isServerTerminal());
        return row != null && DisconnectTimeouts.hasToReconnect(row.record());
    }

    private static int lackingCount(PlanContext context, TaskGroup group) {
        DisruptionBudget budget = new DisruptionBudget(group);
        AllocationCursor row = context.allocations().rows();
        for (int from = 0; row.nextLive(from); from = row.position() + 1) {
            if (context.allocations().stopReason() == null
                    && row.group().equals(group.name())
                    && serves(context.view(), row)) {
                budget.addServing(1);
            }
        }
        return budget.lackingCount();
    }

    private static boolean serves(VerifyView view, AllocationCursor row) {
        return DisruptionBudget.serves(row, view.node(row.nodeId()), view.allocationFields(row.id()))
                && !MovesUnderWay.isOnTrial(view, row);
    }

    /**
     * Whether an update stops a replica whose health is not decided yet. A new version spares such a replica, which may
     * already serve. A move does not.
     */
    private static boolean awaitsVerdict(PlanContext context, Plan.Stop stop, AllocationCursor row) {
        VerifyView view = context.view();
        JobKey job = context.plan().job();
        return (stop.reason() == StopReason.UPDATED || stop.reason() == StopReason.NOT_NEEDED)
                && DisruptionBudget.awaitsVerdict(
                        row,
                        view.node(row.nodeId()),
                        view.allocationFields(row.id()),
                        origin -> view.jobVersion(job, origin.jobCreateIndex(), origin.jobVersion()),
                        context.nowMs())
                && !MovesUnderWay.isOnTrial(view, row);
    }
}
