package dev.steppe.reconcile;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.NodeCheck.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles one group of a system job on all nodes; see {@code engine/docs/jobs/system-jobs.md}, Full nodes. Used
 * once: report every allocation and every free name, then call {@link #evaluate}, then {@link #place}.
 */
final class SystemGroupReconciler {
    private static final Comparator<NodePlacement> BY_NODE = Comparator.comparingInt(
                    (NodePlacement placement) -> placement.node().ordinal())
            .thenComparingInt(NodePlacement::ordinal);

    private final ReconcileInput reconcileInput;
    private final JobVersion job;
    private final TaskGroup group;
    private final DeploymentContext deploymentContext;
    private final boolean isDeployable;
    private final DesiredUpdateCounts counts = new DesiredUpdateCounts();
    private final List<Allocation> ignored = new ArrayList<>();
    private final List<Allocation> disconnecting = new ArrayList<>();
    private final List<Allocation> changed = new ArrayList<>();
    private final List<FreeSlot> vacancies = new ArrayList<>();
    private final List<Allocation> inPlace = new ArrayList<>();
    private final List<NodePlacement> missing = new ArrayList<>();
    private final List<NodePlacement> destructive = new ArrayList<>();
    private final List<Allocation> ruledOut = new ArrayList<>();
    private int ruledOutCount;

    /** A free name on a node where the group should run. */
    private record FreeSlot(
            NodeRow node, int ordinal, @Nullable Allocation last) {}

    /** {@code isDeployable}: whether the version may get a deployment, which the existing nodes could complete. */
    SystemGroupReconciler(
            ReconcileInput reconcileInput,
            JobVersion job,
            TaskGroup group,
            DeploymentContext deploymentContext,
            boolean isDeployable) {
        this.reconcileInput = reconcileInput;
        this.job = job;
        this.group = group;
        this.deploymentContext = deploymentContext;
        this.isDeployable = isDeployable;
    }

    TaskGroup group() {
        return group;
    }

    DesiredUpdateCounts counts() {
        return counts;
    }

    /** Reports an allocation that stays as it is. */
    void ignore(Allocation allocation) {
        ignored.add(allocation);
    }

    /** Reports an allocation whose node has just disconnected. */
    void disconnect(Allocation allocation) {
        counts.disconnect++;
        disconnecting.add(allocation);
    }

    /** Reports an allocation whose node has reconnected: it stays as it is, or needs an update. */
    void reconnect(Allocation allocation) {
        counts.reconnect++;
        if (SystemAllocationClassifier.isCurrent(allocation, job)) {
            ignored.add(allocation);
            counts.ignore--; // already counted as reconnected
        } else {
            changed.add(allocation);
        }
    }

    /** Reports an allocation that runs another version. */
    void change(Allocation allocation) {
        changed.add(allocation);
    }

    /** Reports a name that is free on this node; {@code last} was its last holder. */
    void vacate(NodeRow node, int ordinal, @Nullable Allocation last) {
        vacancies.add(new FreeSlot(node, ordinal, last));
    }

    /** Finds out what to place, and which nodes can take it. */
    void evaluate(NodeCheck check) {
        SpecDifference difference = new SpecDifference(reconcileInput, job, group);
        if (deploymentContext.isHalted()) {
            halt();
        }
        for (Allocation allocation : changed) {
            if (difference.of(allocation) == SpecDifference.Verdict.DESTRUCTIVE) {
                checkReplacement(allocation, check);
            } else {
                inPlace.add(allocation);
            }
        }
        boolean runsOnce = job.spec().type() == JobType.SYSBATCH;
        for (FreeSlot slot : vacancies) {
            Allocation last = slot.last();
            if (last == null || !runsOnce) {
                add(nodePlacement(slot.node(), slot.ordinal(), last, check), missing);
            } else if (difference.of(last) == SpecDifference.Verdict.DESTRUCTIVE) {
                add(nodePlacement(slot.node(), slot.ordinal(), last, check), destructive);
            } else {
                ignored.add(last);
            }
        }
        destructive.sort(BY_NODE);
        missing.sort(BY_NODE);
    }

    /** After the version was given up in its rollout, only lost allocations are replaced. */
    private void halt() {
        ignored.addAll(changed);
        changed.clear();
        vacancies.removeIf(slot -> slot.last() == null);
    }

    private void checkReplacement(Allocation allocation, NodeCheck check) {
        NodeRow node = reconcileInput.nodes().node(allocation.nodeId());
        if (node == null || !add(nodePlacement(node, allocation.slot().ordinal(), allocation, check), destructive)) {
            ruledOut.add(allocation);
        }
    }

    private NodePlacement nodePlacement(NodeRow node, int ordinal, @Nullable Allocation previous, NodeCheck check) {
        Allocation replaced = previous == null || previous.isTerminal() ? null : previous;
        return new NodePlacement(node, ordinal, previous, check.of(node, group, ordinal, replaced));
    }

    private boolean add(NodePlacement nodePlacement, List<NodePlacement> to) {
        boolean isCandidate = nodePlacement.verdict() != Verdict.FILTERED;
        if (isCandidate) {
            to.add(nodePlacement);
        } else {
            ruledOutCount++;
        }
        return isCandidate;
    }

    /** The number of allocations once the current version runs everywhere: one for each name on each candidate. */
    int desiredTotal() {
        return ignored.size() + inPlace.size() + destructive.size() + missing.size();
    }

    /**
     * Whether the current version needs a new deployment for this group; see {@code engine/docs/jobs/system-jobs.md},
     * Updates.
     */
    boolean needsDeployment() {
        if (!hasDeployments() || !isDeployable) {
            return false;
        }
        return !inPlace.isEmpty()
                || !destructive.isEmpty()
                || missing.stream().anyMatch(nodePlacement -> !isCurrent(nodePlacement));
    }

    private boolean isCurrent(NodePlacement nodePlacement) {
        Allocation previous = nodePlacement.previous();
        return previous != null && SystemAllocationClassifier.isCurrent(previous, job);
    }

    /** Whether the group takes part in deployments at all. */
    boolean hasDeployments() {
        return job.spec().type() == JobType.SYSTEM && !group.update().isNone();
    }

    /** Whether the group runs nowhere because constraints exclude every candidate node. */
    boolean isRuledOut() {
        return ruledOutCount > 0 && desiredTotal() == 0 && ruledOut.isEmpty();
    }

    /** The goal of the deployment for this group. */
    Plan.GroupGoal goal() {
        Deployment.GroupState state = deploymentContext.groupState(group.name());
        int before = state == null ? 0 : state.canaries().desiredCount();
        return new Plan.GroupGoal(group.name(), desiredTotal(), isCanarying() ? canaryCount() : before);
    }

    /** Whether the group has reached the deployment's goal. */
    boolean isComplete() {
        Deployment.GroupState state = deploymentContext.groupState(group.name());
        return state == null
                || (!isCanarying() && !state.canaries().isWaiting() && state.healthyCount() >= desiredTotal());
    }

    /**
     * Adds the changes of the group to the draft.
     *
     * @param isCreated whether this reconciliation creates a deployment
     */
    void place(boolean isCreated, SystemReconcileDraft draft) {
        boolean isCounted = isCreated
                ? hasDeployments()
                : deploymentContext.active() != null && deploymentContext.groupState(group.name()) != null;
        for (Allocation allocation : inPlace) {
            draft.updates.add(new Plan.InPlace(allocation.id(), isCounted));
        }
        boolean isCanarying = isCanarying();
        for (NodePlacement nodePlacement : missing) {
            boolean replacesCanary = isCounted && isCanarying && isLostCanary(nodePlacement);
            counts.canary += replacesCanary ? 1 : 0;
            draft.add(wanted(nodePlacement, isCounted, replacesCanary), nodePlacement);
        }
        int count = isCanarying ? Math.min(limit(), missingCanaryCount()) : limit();
        for (NodePlacement placement : withCapacityFirst(destructive, count)) {
            counts.canary += isCanarying ? 1 : 0;
            draft.add(wanted(placement, isCounted, isCanarying), placement);
        }
        if (!isCanarying && !isHeld()) {
            ruledOut.forEach(allocation -> draft.stop(allocation, Plan.StopReason.NOT_NEEDED));
            counts.stop += ruledOut.size();
        }
        counts.place = missing.size();
        counts.ignore += ignored.size();
        counts.inPlace = inPlace.size();
        counts.destructive = destructive.size();
    }

    private ReconcileResult.Placement wanted(NodePlacement nodePlacement, boolean isCounted, boolean isCanary) {
        return new ReconcileResult.Placement(
                group.name(),
                nodePlacement.ordinal(),
                deploymentContext.isHalted() ? stableVersion() : job,
                isCounted,
                nodePlacement.previousId(),
                nodePlacement.stop(),
                isCanary,
                false,
                nodePlacement.node().node().id());
    }

    /** The version of replacements while the current version is halted: the stable version if it has this group. */
    private JobVersion stableVersion() {
        JobVersion stable = reconcileInput.stable();
        return stable != null && stable.spec().group(group.name()).isPresent() ? stable : job;
    }

    /** Puts nodes without capacity last, so that they never block the others. */
    private static List<NodePlacement> withCapacityFirst(List<NodePlacement> candidates, int count) {
        List<NodePlacement> sorted = new ArrayList<>(candidates);
        sorted.sort(Comparator.comparing((NodePlacement nodePlacement) -> !nodePlacement.hasCapacity()));
        return sorted.subList(0, Math.min(count, sorted.size()));
    }

    /** Whether the current version is paused or failed: no allocation is updated to it. */
    private boolean isHeld() {
        return hasDeployments() && (deploymentContext.isPaused() || deploymentContext.isFailed());
    }

    /** How many allocations this reconciliation may replace. */
    private int limit() {
        if (isHeld()) {
            return 0;
        }
        if (!hasDeployments()) {
            return Integer.MAX_VALUE;
        }
        return Math.max(0, group.update().maxParallel() - waitingCount(ignored) - waitingCount(disconnecting));
    }

    /** How many of the allocations belong to the active deployment and await their health. */
    private int waitingCount(List<Allocation> allocations) {
        Deployment active = deploymentContext.active();
        int waitingCount = 0;
        for (Allocation allocation : allocations) {
            boolean isWaitedFor = active != null
                    && allocation.origin().deploymentId() == active.id()
                    && allocation.status().health() == Health.UNKNOWN;
            waitingCount += isWaitedFor ? 1 : 0;
        }
        return waitingCount;
    }

    /**
     * Whether only canaries of the current version may replace other allocations for now. While the deployment waits
     * for them, they are replaced and recounted even if nothing is left to update, or it could never be promoted.
     */
    private boolean isCanarying() {
        Deployment.GroupState state = deploymentContext.groupState(group.name());
        boolean isPromoted = state != null && state.canaries().promoted();
        boolean isDeployed = state != null || isDeployable;
        return hasDeployments()
                && group.update().canary() > 0
                && isDeployed
                && !isPromoted
                && job.version() != 0
                && (!destructive.isEmpty() || (state != null && state.canaries().isWaiting()));
    }

    /** The desired number of canaries: a percentage of the nodes involved, at most max_parallel. */
    private int canaryCount() {
        long inPlay = destructive.size() + presentCanaryCount();
        long percent = group.update().canary();
        return (int) Math.min((percent * inPlay + 99) / 100, group.update().maxParallel());
    }

    private int missingCanaryCount() {
        return (int) Math.max(0, canaryCount() - presentCanaryCount());
    }

    /** The canaries that run, and those that ended and are replaced on the same node. */
    private long presentCanaryCount() {
        return ignored.stream().filter(this::isCanary).count()
                + missing.stream().filter(this::isLostCanary).count();
    }

    private boolean isLostCanary(NodePlacement nodePlacement) {
        Allocation previous = nodePlacement.previous();
        return previous != null && isCanary(previous);
    }

    private boolean isCanary(Allocation allocation) {
        return allocation.origin().canary() && SystemAllocationClassifier.isCurrent(allocation, job);
    }
}
