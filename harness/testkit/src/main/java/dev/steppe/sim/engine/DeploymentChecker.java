package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks the states and counts of deployments (PL9), and the pace of updates and drains (PL10). */
final class DeploymentChecker {
    /** The leader decides on a view that is at most this much older than its entry, unless a server hangs. */
    private static final long STALE_MS = 10_000;

    private final Findings findings;
    /** The log time of each job's last change. */
    private final SortedMap<JobKey, Long> changedMs = new TreeMap<>();

    /** Deployments from which an allocation was subtracted twice, as is the rule of level 1. Look-up only. */
    private final Set<Long> undercounted = new HashSet<>();

    /** The log time at which a node got a later deadline, after its earlier one had passed. */
    private final SortedMap<String, Long> postponedMs = new TreeMap<>();

    /** Allocations that were marked by a deadline that had passed. Look-up only. */
    private final Set<AllocationId> forced = new HashSet<>();

    private record Group(JobKey job, String name) {}

    DeploymentChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        StateView view = entry.after();
        changedMs.values().removeIf(timeMs -> timeMs + STALE_MS < view.logTimeMs());
        for (JobKey key : view.journal().jobs()) {
            if (modifyIndexOf(view.job(key)) != modifyIndexOf(entry.before().job(key))) {
                changedMs.put(key, view.logTimeMs());
            }
        }
        if (entry.command() instanceof Command.CommitPlans && !view.follows(ApplyRule.STOPS_COUNT_ONCE)) {
            noteSecondStops(entry);
        }
        for (long id : view.journal().deployments()) {
            Deployment row = Objects.requireNonNull(view.deployment(id));
            Deployment old = entry.before().deployment(id);
            if (old != null) {
                checkTransition(old, row);
            }
            checkCounts(view, row);
        }
        noteForcedDrains(entry);
        Map<Group, Integer> replaced = new LinkedHashMap<>();
        Set<Group> drained = new LinkedHashSet<>();
        for (Allocation row : view.journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            Group group = new Group(row.slot().job(), row.slot().group());
            if (old == null || old.isTerminal()) {
                continue;
            }
            if (row.status().cause() == StopCause.UPDATED) {
                findings.met(EngineMark.UPDATED_DESTRUCTIVELY);
                replaced.merge(group, 1, Integer::sum);
            } else if (isMarked(row) && !isMarked(old) && isOfDrain(entry.command())) {
                findings.met(EngineMark.ALLOCATION_DRAINED);
                drained.add(group);
                if (isForced(view, row.nodeId()) || postponedMs.containsKey(row.nodeId())) {
                    forced.add(row.id());
                }
            }
        }
        replaced.forEach((group, count) -> checkUpdate(entry, group, count));
        drained.forEach(group -> checkDrain(view, group));
    }

    private static long modifyIndexOf(@Nullable JobVersion job) {
        return job == null ? 0 : job.indexes().jobModifyIndex();
    }

    private void noteSecondStops(AppliedEntry entry) {
        for (Allocation row : entry.after().journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            if (old != null && old.isServerTerminal() && old.status().health() != Health.UNKNOWN) {
                undercounted.add(row.origin().deploymentId());
            }
        }
    }

    /** The leader may have decided by the earlier deadline, while the later one was on its way. */
    private void noteForcedDrains(AppliedEntry entry) {
        postponedMs
                .values()
                .removeIf(timeMs -> timeMs + STALE_MS < entry.after().logTimeMs());
        if (entry.command() instanceof Command.DrainNodes drain) {
            for (String nodeId : drain.nodeIds()) {
                Drain old = drainOf(entry.before(), nodeId);
                if (old != null && old.forceTimeMs() <= entry.after().logTimeMs()) {
                    postponedMs.put(nodeId, entry.after().logTimeMs());
                }
            }
        }
    }

    private void checkTransition(Deployment old, Deployment row) {
        findings.check(!old.status().isTerminal() || old.status() == row.status(), "PL9", "reopened", row);
        for (Deployment.GroupState before : old.groups()) {
            for (Deployment.GroupState after : row.groups()) {
                if (before.group().equals(after.group())) {
                    boolean wasPromoted = before.canaries().promoted();
                    findings.check(!wasPromoted || after.canaries().promoted(), "PL9", "promotion undone", row);
                    findings.metIf(!wasPromoted && after.canaries().promoted(), EngineMark.DEPLOYMENT_PROMOTED);
                }
            }
        }
        if (old.status() != row.status()) {
            findings.metIf(row.status() == DeploymentStatus.SUCCESSFUL, EngineMark.DEPLOYMENT_SUCCESSFUL);
            findings.metIf(row.status() == DeploymentStatus.FAILED, EngineMark.DEPLOYMENT_FAILED);
        }
    }

    /** Allocations that were collected since still count as placed, and perhaps as unhealthy. */
    private void checkCounts(StateView view, Deployment row) {
        if (row.status().isTerminal()) {
            return;
        }
        List<Deployment> open = view.deploymentsOfJob(row.job()).stream()
                .filter(deployment -> !deployment.status().isTerminal())
                .toList();
        findings.check(open.size() == 1, "PL9", "several are active", open);
        List<Allocation> rows = view.allocationsOfJob(row.job()).stream()
                .filter(allocation -> allocation.origin().deploymentId() == row.id())
                .toList();
        for (Deployment.GroupState group : row.groups()) {
            List<Allocation> members = NodeUsage.ofGroup(rows, row.job(), group.group());
            long healthyCount = members.stream()
                    .filter(member -> !member.isTerminal() && member.status().health() == Health.HEALTHY)
                    .count();
            boolean isExact = group.healthyCount() == healthyCount && group.unhealthyCount() >= 0;
            boolean isConsistent = group.placedCount() >= members.size()
                    && (isExact || (undercounted.contains(row.id()) && group.healthyCount() <= healthyCount))
                    && group.healthyCount() + group.unhealthyCount() <= group.placedCount();
            findings.check(isConsistent, "PL9", members.size() + " allocations, " + healthyCount + " healthy", row);
        }
    }

    /**
     * The allocations that an entry stops for an update, and those of the deployment that are not healthy, are within
     * the limit. A crashed allocation of a system job leaves its node without one.
     */
    private void checkUpdate(AppliedEntry entry, Group group, int replacedCount) {
        StateView before = entry.before();
        JobVersion job = before.job(group.job());
        TaskGroup spec = job == null ? null : job.spec().group(group.name()).orElse(null);
        if (job == null || spec == null || spec.update().isNone()) {
            return;
        }
        Deployment active = before.activeDeployment(job);
        long waitingCount = NodeUsage.ofGroup(before.allocationsOfJob(group.job()), group.job(), group.name()).stream()
                .filter(row -> active != null && row.origin().deploymentId() == active.id())
                .filter(row -> row.status().health() != Health.HEALTHY)
                .filter(row -> row.status().client() != ClientStatus.UNKNOWN)
                .filter(row -> row.isTerminal()
                        ? job.spec().type() == JobType.SYSTEM && hasLeftAGap(row)
                        : !isGoneForGood(entry.after().allocation(row.id())))
                .count();
        findings.check(
                replacedCount + waitingCount <= spec.update().maxParallel(),
                "PL10",
                replacedCount + " replaced while " + waitingCount + " are not healthy, beyond " + spec.update(),
                group);
    }

    /** Whether it crashed on a node that was never disconnected, and has no replacement. */
    private static boolean hasLeftAGap(Allocation row) {
        return !row.isServerTerminal()
                && row.history().next() == null
                && row.history().states().isEmpty();
    }

    private static boolean isGoneForGood(@Nullable Allocation row) {
        return row == null || (row.isTerminal() && row.history().next() == null);
    }

    /** No more allocations of a service leave at once than its group can spare, until a deadline has passed. */
    private void checkDrain(StateView view, Group group) {
        JobVersion job = view.job(group.job());
        TaskGroup spec = job == null ? null : job.spec().group(group.name()).orElse(null);
        if (job == null || spec == null || job.spec().type() != JobType.SERVICE || changedMs.containsKey(job.key())) {
            return;
        }
        List<Allocation> live = NodeUsage.ofGroup(new JobDemand(view, job.key()).live(), job.key(), group.name());
        long leavingCount = live.stream()
                .filter(row -> isMarked(row) && !row.history().transition().reschedule() && isPaced(view, row))
                .count();
        int spareCount = spec.policies().migrate().maxParallel() + Math.max(0, live.size() - spec.count());
        findings.check(leavingCount <= spareCount, "PL10", leavingCount + " leave draining nodes at once", group);
    }

    private static boolean isOfDrain(Command command) {
        return command instanceof Command.MarkAllocations mark && mark.trigger() == Evaluation.Trigger.NODE_DRAIN;
    }

    private static boolean isMarked(Allocation row) {
        return row.history().transition().migrate();
    }

    private boolean isPaced(StateView view, Allocation row) {
        Drain drain = drainOf(view, row.nodeId());
        return drain != null && drain.forceTimeMs() > view.logTimeMs() && !forced.contains(row.id());
    }

    private static boolean isForced(StateView view, String nodeId) {
        Drain drain = drainOf(view, nodeId);
        return drain != null && drain.forceTimeMs() <= view.logTimeMs();
    }

    private static @Nullable Drain drainOf(StateView view, String nodeId) {
        NodeRow node = view.node(nodeId);
        return node == null ? null : node.drains().current();
    }
}
