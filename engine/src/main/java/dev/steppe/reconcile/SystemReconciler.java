package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the desired state of a SYSTEM or SYSBATCH job on every node with its allocations; see
 * {@code engine/docs/jobs/system-jobs.md}.
 *
 * <p>Every ready node in the job's datacenters and pool should run each name of each group. Missing allocations are
 * placed at once. Allocations of other versions are updated as the update policy allows: a limited number at a time,
 * and only canaries before a promotion.
 */
public final class SystemReconciler {
    private static final Comparator<Allocation> BY_AGE = Comparator.comparingLong(Allocation::createIndex)
            .thenComparingLong(allocation -> allocation.history().createTimeMs())
            .thenComparing(Allocation::id);

    private final ReconcileInput reconcileInput;
    private final List<Allocation> allocations;
    private final SystemReconcileDraft draft = new SystemReconcileDraft();
    private final SortedMap<String, DesiredUpdateCounts> countsByGroup = new TreeMap<>();
    private final Set<Name> live; // never iterated
    private final Map<Name, Allocation> ended = new HashMap<>(); // never iterated

    /** A name on a node. */
    private record Name(String nodeId, String group, int ordinal) {
        static Name of(Allocation allocation) {
            return new Name(
                    allocation.nodeId(),
                    allocation.slot().group(),
                    allocation.slot().ordinal());
        }
    }

    private SystemReconciler(ReconcileInput reconcileInput) {
        this.reconcileInput = reconcileInput;
        allocations = reconcileInput.allocations().records();
        live = new HashSet<>(2 * allocations.size());
    }

    /**
     * The changes for the job. Equal inputs give equal results. Costs a visit to every node for each name, and a query
     * of {@code check} for each allocation to place.
     */
    public static SystemReconcileResult reconcile(
            ReconcileInput reconcileInput, SystemNodes systemNodes, NodeCheck check) {
        SystemReconciler reconciler = new SystemReconciler(reconcileInput);
        JobVersion job = reconcileInput.job();
        DeploymentContext deploymentContext = DeploymentContext.of(job, reconcileInput.deployments());
        return job == null || job.stopped()
                ? reconciler.stopAll(job, deploymentContext)
                : reconciler.compare(job, deploymentContext, systemNodes, check);
    }

    private SystemReconcileResult stopAll(@Nullable JobVersion job, DeploymentContext deploymentContext) {
        if (job != null) {
            job.spec().groups().forEach(group -> countsOf(group.name()));
        }
        for (Allocation allocation : allocations) {
            if (allocation.isTerminal()) {
                markStoppedAsLost(allocation);
            } else {
                draft.stop(allocation, job == null ? StopReason.PURGED : StopReason.NOT_NEEDED);
                countsOf(allocation.slot().group()).stop++;
            }
        }
        return result(new Plan.DeploymentChange(List.of(), deploymentContext.cancelId(), false), null, List.of());
    }

    private SystemReconcileResult compare(
            JobVersion job, DeploymentContext deploymentContext, SystemNodes systemNodes, NodeCheck check) {
        List<SystemGroupReconciler> reconcilers = new ArrayList<>();
        List<NodeRow> nodes = systemNodes.nodes();
        boolean wantsDeployment = !deploymentContext.isDeployed()
                && job.spec().groups().stream()
                        .anyMatch(group -> !group.update().isNone());
        boolean isDeployable = wantsDeployment
                && nodes.stream()
                        .allMatch(node ->
                                !node.isReady() || !systemNodes.isCandidate(node) || systemNodes.tellsHealth(node));
        for (TaskGroup group : job.spec().groups()) {
            SystemGroupReconciler reconciler =
                    new SystemGroupReconciler(reconcileInput, job, group, deploymentContext, isDeployable);
            countsByGroup.put(group.name(), reconciler.counts());
            reconcilers.add(reconciler);
        }
        sortAllocations(job, reconcilers, systemNodes);
        for (NodeRow node : nodes) {
            if (node.isReady() && systemNodes.isCandidate(node)) {
                reconcilers.forEach(reconciler -> findVacant(node, reconciler));
            }
        }
        check.free(List.copyOf(draft.stops));
        reconcilers.forEach(reconciler -> reconciler.evaluate(check));
        Deployment active = deploymentContext.active();
        boolean isCreated = reconcilers.stream().anyMatch(SystemGroupReconciler::needsDeployment);
        reconcilers.forEach(reconciler -> reconciler.place(isCreated, draft));
        return result(change(reconcilers, deploymentContext, isCreated), active, ruledOut(reconcilers));
    }

    private void sortAllocations(JobVersion job, List<SystemGroupReconciler> reconcilers, SystemNodes systemNodes) {
        Map<String, SystemGroupReconciler> byGroup = new HashMap<>(); // never iterated
        reconcilers.forEach(reconciler -> byGroup.put(reconciler.group().name(), reconciler));
        SystemAllocationClassifier classifier = new SystemAllocationClassifier(reconcileInput, job, systemNodes);
        for (Allocation allocation : allocations) {
            if (allocation.isTerminal()) {
                markStoppedAsLost(allocation);
                end(allocation);
                continue;
            }
            if (UnstartableAllocations.includes(allocation.status().client(), allocation.origin(), reconcileInput)
                    && classifier.of(allocation) == SystemAllocationClassifier.Category.UPDATED) {
                draft.stop(allocation, StopReason.NOT_NEEDED);
                countsOf(allocation.slot().group()).stop++;
                end(allocation);
                continue;
            }
            live.add(Name.of(allocation));
            SystemGroupReconciler reconciler = byGroup.get(allocation.slot().group());
            if (reconciler == null
                    || allocation.slot().ordinal() >= reconciler.group().count()) {
                draft.stop(allocation, StopReason.NOT_NEEDED);
                countsOf(allocation.slot().group()).stop++;
            } else {
                apply(allocation, classifier.of(allocation), reconciler);
            }
        }
    }

    private void apply(
            Allocation allocation, SystemAllocationClassifier.Category category, SystemGroupReconciler reconciler) {
        DesiredUpdateCounts counts = reconciler.counts();
        switch (category) {
            case IGNORED -> reconciler.ignore(allocation);
            case UPDATED -> reconciler.change(allocation);
            case STOPPED -> {
                draft.stop(allocation, StopReason.NOT_NEEDED);
                counts.stop++;
            }
            case LOST -> {
                draft.stop(allocation, StopReason.LOST);
                counts.stop++;
            }
            case MIGRATING -> {
                draft.stop(allocation, StopReason.MIGRATING);
                counts.migrate++;
            }
            case DISCONNECTING -> {
                draft.mark(allocation, Plan.MarkKind.DISCONNECTED);
                reconciler.disconnect(allocation);
            }
            case RECONNECTING -> {
                draft.mark(allocation, Plan.MarkKind.RECONNECTED);
                reconciler.reconnect(allocation);
            }
        }
    }

    private void end(Allocation allocation) {
        ended.merge(
                Name.of(allocation), allocation, (before, next) -> BY_AGE.compare(before, next) > 0 ? before : next);
    }

    /** Marks an allocation as lost that was stopped but had not ended when its node went down. */
    private void markStoppedAsLost(Allocation allocation) {
        ClientStatus client = allocation.status().client();
        if (allocation.isServerTerminal() && (client == ClientStatus.RUNNING || client == ClientStatus.PENDING)) {
            NodeRow node = reconcileInput.nodes().node(allocation.nodeId());
            if (node == null || node.status() == NodeStatus.DOWN) {
                draft.stop(allocation, StopReason.LOST);
            }
        }
    }

    private void findVacant(NodeRow node, SystemGroupReconciler reconciler) {
        for (int ordinal = 0; ordinal < reconciler.group().count(); ordinal++) {
            Name name = new Name(node.node().id(), reconciler.group().name(), ordinal);
            if (!live.contains(name)) {
                Allocation last = ended.get(name); // A holder that this plan stops never ran: it is no predecessor.
                reconciler.vacate(node, ordinal, last != null && last.isTerminal() ? last : null);
            }
        }
    }

    /** The change of the job's deployments. Goals are recounted each time, because nodes come and go. */
    private Plan.DeploymentChange change(
            List<SystemGroupReconciler> reconcilers, DeploymentContext deploymentContext, boolean isCreated) {
        List<Plan.GroupGoal> goals = reconcilers.stream()
                .filter(SystemGroupReconciler::hasDeployments)
                .map(SystemGroupReconciler::goal)
                .toList();
        Deployment active = deploymentContext.active();
        if (active == null) {
            return new Plan.DeploymentChange(isCreated ? goals : List.of(), deploymentContext.cancelId(), false);
        }
        boolean completes = active.status() == DeploymentStatus.RUNNING
                && !active.isBaking()
                && draft.placements().isEmpty()
                && draft.updates.isEmpty()
                && !stopsAnyOf(active)
                && reconcilers.stream().allMatch(SystemGroupReconciler::isComplete);
        List<Plan.GroupGoal> moved =
                goals.stream().filter(goal -> hasMoved(goal, deploymentContext)).toList();
        return new Plan.DeploymentChange(List.of(), deploymentContext.cancelId(), completes, moved);
    }

    private boolean stopsAnyOf(Deployment deployment) {
        Set<AllocationId> stopped = draft.stopped();
        return allocations.stream()
                .anyMatch(allocation ->
                        allocation.origin().deploymentId() == deployment.id() && stopped.contains(allocation.id()));
    }

    private static boolean hasMoved(Plan.GroupGoal goal, DeploymentContext deploymentContext) {
        Deployment.GroupState state = deploymentContext.groupState(goal.group());
        return state != null
                && (state.desiredTotal() != goal.desiredTotal()
                        || state.canaries().desiredCount() != goal.desiredCanaries());
    }

    private static List<String> ruledOut(List<SystemGroupReconciler> reconcilers) {
        return reconcilers.stream()
                .filter(SystemGroupReconciler::isRuledOut)
                .map(reconciler -> reconciler.group().name())
                .sorted()
                .toList();
    }

    private DesiredUpdateCounts countsOf(String group) {
        return Objects.requireNonNull(countsByGroup.computeIfAbsent(group, unused -> new DesiredUpdateCounts()));
    }

    private SystemReconcileResult result(
            Plan.DeploymentChange change, @Nullable Deployment active, List<String> ruledOut) {
        SortedMap<String, ReconcileResult.DesiredUpdates> desiredUpdates = new TreeMap<>();
        countsByGroup.forEach((group, counts) -> desiredUpdates.put(group, counts.total()));
        JobVersion job = reconcileInput.job();
        if (job != null) {
            job.spec().groups().forEach(group -> draft.queued.putIfAbsent(group.name(), 0));
        }
        ReconcileResult reconcileResult = new ReconcileResult(
                draft.placements(),
                draft.stops,
                draft.updates,
                draft.marks(),
                List.of(),
                change,
                active,
                desiredUpdates);
        return new SystemReconcileResult(reconcileResult, draft.queued, ruledOut, draft.blockedNodeId());
    }
}
