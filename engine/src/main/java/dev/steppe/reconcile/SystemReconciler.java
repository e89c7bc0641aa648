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
            .thenComparingLong(one -> one.history().createTimeMs())
            .thenComparing(Allocation::id);

    private final ReconcileInput reconcileInput;
    private final SystemReconcileDraft draft = new SystemReconcileDraft();
    private final SortedMap<String, DesiredUpdateCounts> countsByGroup = new TreeMap<>();
    private final Set<Name> live = new HashSet<>(); // never iterated
    private final Map<Name, Allocation> ended = new HashMap<>(); // never iterated

    /** A name on a node. */
    private record Name(String nodeId, String group, int ordinal) {
        static Name of(Allocation one) {
            return new Name(one.nodeId(), one.slot().group(), one.slot().ordinal());
        }
    }

    private SystemReconciler(ReconcileInput reconcileInput) {
        this.reconcileInput = reconcileInput;
    }

    /**
     * The changes for the job. Equal inputs give equal results. Costs a visit to every node for each name, and a query
     * of {@code answers} for each allocation to place.
     */
    public static SystemReconcileResult reconcile(
            ReconcileInput reconcileInput, SystemNodes systemNodes, NodeCheck answers) {
        SystemReconciler reconciler = new SystemReconciler(reconcileInput);
        JobVersion job = reconcileInput.job();
        DeploymentContext deploymentContext = DeploymentContext.of(job, reconcileInput.deployments());
        return job == null || job.stopped()
                ? reconciler.stopAll(job, deploymentContext)
                : reconciler.compare(job, deploymentContext, systemNodes, answers);
    }

    private SystemReconcileResult stopAll(@Nullable JobVersion job, DeploymentContext deploymentContext) {
        if (job != null) {
            job.spec().groups().forEach(group -> countsOf(group.name()));
        }
        for (Allocation one : reconcileInput.allocations()) {
            if (one.isTerminal()) {
                markStoppedAsLost(one);
            } else {
                draft.stop(one, job == null ? StopReason.PURGED : StopReason.NOT_NEEDED);
                countsOf(one.slot().group()).stop++;
            }
        }
        return answer(new Plan.DeploymentChange(List.of(), deploymentContext.cancelId(), false), null, List.of());
    }

    private SystemReconcileResult compare(
            JobVersion job, DeploymentContext deploymentContext, SystemNodes systemNodes, NodeCheck answers) {
        List<SystemGroupReconciler> reconcilers = new ArrayList<>();
        boolean isDeployable = systemNodes.nodes().stream()
                .allMatch(node -> !node.isReady() || !systemNodes.isCandidate(node) || systemNodes.tellsHealth(node));
        for (TaskGroup group : job.spec().groups()) {
            SystemGroupReconciler reconciler =
                    new SystemGroupReconciler(reconcileInput, job, group, deploymentContext, isDeployable);
            countsByGroup.put(group.name(), reconciler.counts());
            reconcilers.add(reconciler);
        }
        sortAllocations(job, reconcilers, systemNodes);
        for (NodeRow node : systemNodes.nodes()) {
            if (node.isReady() && systemNodes.isCandidate(node)) {
                reconcilers.forEach(reconciler -> findVacant(node, reconciler));
            }
        }
        answers.free(List.copyOf(draft.stops));
        reconcilers.forEach(reconciler -> reconciler.evaluate(answers));
        Deployment active = deploymentContext.active();
        boolean isCreated = reconcilers.stream().anyMatch(SystemGroupReconciler::needsDeployment);
        reconcilers.forEach(reconciler -> reconciler.place(isCreated, draft));
        return answer(change(reconcilers, deploymentContext, isCreated), active, ruledOut(reconcilers));
    }

    private void sortAllocations(JobVersion job, List<SystemGroupReconciler> reconcilers, SystemNodes systemNodes) {
        Map<String, SystemGroupReconciler> byGroup = new HashMap<>(); // never iterated
        reconcilers.forEach(reconciler -> byGroup.put(reconciler.group().name(), reconciler));
        SystemAllocationClassifier classifier = new SystemAllocationClassifier(reconcileInput, job, systemNodes);
        for (Allocation one : reconcileInput.allocations()) {
            if (one.isTerminal()) {
                markStoppedAsLost(one);
                ended.merge(Name.of(one), one, (before, next) -> BY_AGE.compare(before, next) > 0 ? before : next);
                continue;
            }
            live.add(Name.of(one));
            SystemGroupReconciler reconciler = byGroup.get(one.slot().group());
            if (reconciler == null || one.slot().ordinal() >= reconciler.group().count()) {
                draft.stop(one, StopReason.NOT_NEEDED);
                countsOf(one.slot().group()).stop++;
            } else {
                apply(one, classifier.of(one), reconciler);
            }
        }
    }

    private void apply(Allocation one, SystemAllocationClassifier.Category category, SystemGroupReconciler reconciler) {
        DesiredUpdateCounts counts = reconciler.counts();
        switch (category) {
            case IGNORED -> reconciler.ignore(one);
            case UPDATED -> reconciler.change(one);
            case STOPPED -> {
                draft.stop(one, StopReason.NOT_NEEDED);
                counts.stop++;
            }
            case LOST -> {
                draft.stop(one, StopReason.LOST);
                counts.stop++;
            }
            case MIGRATING -> {
                draft.stop(one, StopReason.MIGRATING);
                counts.migrate++;
            }
            case DISCONNECTING -> {
                draft.mark(one, Plan.MarkKind.DISCONNECTED);
                counts.disconnect++;
            }
            case RECONNECTING -> {
                draft.mark(one, Plan.MarkKind.RECONNECTED);
                reconciler.reconnect(one);
            }
        }
    }

    /** Marks an allocation as lost that was stopped but had not ended when its node went down. */
    private void markStoppedAsLost(Allocation one) {
        ClientStatus client = one.status().client();
        if (one.isServerTerminal() && (client == ClientStatus.RUNNING || client == ClientStatus.PENDING)) {
            NodeRow node = reconcileInput.nodes().node(one.nodeId());
            if (node == null || node.status() == NodeStatus.DOWN) {
                draft.stop(one, StopReason.LOST);
            }
        }
    }

    private void findVacant(NodeRow node, SystemGroupReconciler reconciler) {
        for (int ordinal = 0; ordinal < reconciler.group().count(); ordinal++) {
            Name name = new Name(node.node().id(), reconciler.group().name(), ordinal);
            if (!live.contains(name)) {
                reconciler.vacate(node, ordinal, ended.get(name));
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
        return reconcileInput.allocations().stream()
                .anyMatch(one -> one.origin().deploymentId() == deployment.id() && stopped.contains(one.id()));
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

    private SystemReconcileResult answer(
            Plan.DeploymentChange change, @Nullable Deployment active, List<String> ruledOut) {
        SortedMap<String, ReconcileResult.DesiredUpdates> desiredUpdates = new TreeMap<>();
        countsByGroup.forEach((group, one) -> desiredUpdates.put(group, one.total()));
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
