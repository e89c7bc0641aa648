package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.StopCause;
import dev.steppe.move.StoredMove;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no entry takes a service below its budget (PL31). It compares the serving replicas before and after the
 * entry, and asks neither why the others are down nor what the planner knew. A region below level 5 cannot promise
 * that.
 */
final class BudgetChecker {
    private final Findings findings;
    /** The allocations whose last verdict was that they are healthy. Look-up only. */
    private final Set<AllocationId> healthy = new HashSet<>();

    /** The allocations whose last report said that they are failing. Look-up only. */
    private final Set<AllocationId> failing = new HashSet<>();

    private record Group(JobKey job, String name) {}

    BudgetChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        List<Allocation> rows = entry.after().journal().allocationRows();
        noteReports(entry);
        boolean isPromised = entry.before().follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET);
        Map<Group, List<Allocation>> taken = new LinkedHashMap<>();
        for (Allocation row : rows) {
            Allocation old = entry.before().allocation(row.id());
            if (isPromised && old != null && serves(entry.before(), old) && isTaken(entry, row)) {
                taken.computeIfAbsent(new Group(row.slot().job(), row.slot().group()), _ -> new ArrayList<>())
                        .add(row);
            }
        }
        taken.forEach((group, ofGroup) -> checkGroup(entry, group, ofGroup));
        for (Allocation row : rows) {
            Health health = row.status().health();
            if (health == Health.HEALTHY && !row.isTerminal()) {
                healthy.add(row.id());
            } else if (health != Health.UNKNOWN || !isPromised) {
                healthy.remove(row.id());
            }
        }
    }

    private void noteReports(AppliedEntry entry) {
        if (entry.command() instanceof Command.Report report && !(entry.outcome() instanceof CommandOutcome.Refused)) {
            for (ReportItem item : report.nodes().stream()
                    .flatMap(node -> node.items().stream())
                    .toList()) {
                if (item.isFailing()) {
                    failing.add(item.id());
                } else {
                    failing.remove(item.id());
                }
            }
        }
    }

    /** A replica serves while it runs on a connected node, was last found healthy, and is not failing. */
    private boolean serves(StateView view, Allocation row) {
        Health health = row.status().health();
        return !row.isTerminal()
                && row.status().client() == ClientStatus.RUNNING
                && (health == Health.HEALTHY || (health == Health.UNKNOWN && healthy.contains(row.id())))
                && !failing.contains(row.id())
                && JobBudget.isConnected(view, row)
                && isReplica(view, row);
    }

    /** Canaries, successors on trial, those told to leave and those not yet accepted back are beside the count. */
    private static boolean isReplica(StateView view, Allocation row) {
        List<History.ServerState> states = row.history().states();
        return !row.origin().canary()
                && !JobBudget.isOnTrial(view, row)
                && !row.history().transition().migrate()
                && (states.isEmpty() || states.get(states.size() - 1).client() != ClientStatus.UNKNOWN);
    }

    /**
     * Whether Steppe has stopped the replica, or has told it to leave before the deadline of its drain. An eviction is
     * demanded by the priorities that users have set, and {@link EvictionChecker} checks that it was, and was needed.
     */
    private static boolean isTaken(AppliedEntry entry, Allocation row) {
        if (entry.command() instanceof Command.MarkAllocations mark) {
            NodeRow node = entry.after().node(row.nodeId());
            Drain drain = node == null ? null : node.drains().current();
            return mark.trigger() == Evaluation.Trigger.NODE_DRAIN
                    && row.history().transition().migrate()
                    && drain != null
                    && drain.forceTimeMs() > entry.after().logTimeMs();
        }
        StoredMove move = StoredMove.of(entry.before(), row.id());
        boolean isForced =
                move != null && move.phase().isUnderWay() && move.terms().isForced();
        return row.status().desired() == DesiredStatus.STOP
                && row.status().client() == ClientStatus.RUNNING
                && !isForced
                && JobBudget.isConnected(entry.after(), row);
    }

    private void checkGroup(AppliedEntry entry, Group key, List<Allocation> taken) {
        JobVersion job = entry.after().job(key.job());
        TaskGroup group = job == null ? null : job.spec().group(key.name()).orElse(null);
        if (job == null || group == null || job.stopped() || job.spec().type() != JobType.SERVICE) {
            return;
        }
        int countBefore = 0;
        int countAfter = 0;
        for (Allocation row : NodeUsage.ofGroup(entry.after().allocationsOfJob(key.job()), key.job(), key.name())) {
            Allocation old = entry.before().allocation(row.id());
            boolean hasServed = old != null && serves(entry.before(), old);
            findings.metIf(!row.isTerminal() && failing.contains(row.id()), EngineMark.TAKEN_BESIDE_FAILING);
            countBefore += hasServed ? 1 : 0;
            countAfter += (hasServed ? !taken.contains(row) : serves(entry.after(), row)) ? 1 : 0;
        }
        int limit =
                taken.stream().mapToInt(row -> limitOf(job, group, row)).max().orElseThrow();
        findings.check(
                countAfter >= Math.min(countBefore, group.count() - limit),
                "PL31",
                countAfter + " of " + group.count() + " replicas serve, and " + limit + " may be down, after taking",
                taken);
    }

    /** How many replicas the job itself allows to be down for the cause of this stop. */
    private static int limitOf(JobVersion job, TaskGroup group, Allocation row) {
        StopCause cause = row.status().cause();
        if (cause == StopCause.NONE || cause == StopCause.MEMBER_LOST || cause.movesWork()) {
            return MemberLoss.of(job.spec()) == MemberLoss.RESTART
                    ? group.count()
                    : group.policies().migrate().maxParallel();
        }
        return group.update().isNone() ? group.count() : group.update().maxParallel();
    }
}
