package dev.steppe.planner;

import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and allocations to reconcile when single nodes have changed under a system job that was at rest. A join or
 * a loss costs the same in a fleet of any size; a node that returns also costs a search for its ended allocations among
 * the job's rows. A job that waits has its {@link UnsettledNodes}. After every other event, and if one node's
 * allocation may decide about another's, the job is reconciled wholly.
 *
 * @param nodes by ordinal
 * @param allocations by id: the job's allocations on these nodes, and a live allocation of the current version for each
 *     group on another node, which tells the reconciler that the version runs, and goes on running
 * @param requests the evaluations by which an operator may have asked to replace ended allocations
 */
record ChangedNodes(List<NodeRow> nodes, List<Allocation> allocations, List<Evaluation> requests) {

    /** The part of the job that this evaluation has to reconcile; null if the job has to be reconciled wholly. */
    static @Nullable ChangedNodes of(
            Evaluation evaluation, JobVersion job, StateView view, UnsettledNodes.Cache waiting) {
        if (job.spec().type() != JobType.SYSTEM
                || job.stopped()
                || PlacementConstraints.linksNodes(job.spec())
                || !isDeployed(job, view)) {
            return null;
        }
        if (view.blockedEvaluationOf(job.key()) != null) {
            return waiting.of(job.key()).toReconcile(job, view);
        }
        return nodeOf(evaluation, view) == null ? null : named(evaluation, job, view);
    }

    /** The nodes that changed since the job's last evaluation was completed; null if anything else may be due. */
    private static @Nullable ChangedNodes named(Evaluation evaluation, JobVersion job, StateView view) {
        SortedMap<Integer, NodeRow> nodes = new TreeMap<>();
        List<Evaluation> all = view.evaluationsOnDemand(job.key());
        for (int i = all.size() - 1; i >= 0; i--) {
            Evaluation earlier = all.get(i);
            if (earlier.status() == Evaluation.Status.COMPLETE) {
                boolean wasAtRest =
                        earlier.id() < evaluation.id() && earlier.failures().isEmpty();
                return wasAtRest ? withAllocations(List.copyOf(nodes.values()), job, view) : null;
            }
            NodeRow node = nodeOf(earlier, view);
            if (node == null) {
                return null;
            }
            nodes.put(node.ordinal(), node);
        }
        return null;
    }

    /** The node whose change created the evaluation; null if it has another cause, or several. */
    private static @Nullable NodeRow nodeOf(Evaluation evaluation, StateView view) {
        return switch (evaluation.trigger()) {
            case NODE_UPDATE, NODE_DRAIN -> view.node(evaluation.nodeId());
            default -> null;
        };
    }

    private static boolean isDeployed(JobVersion job, StateView view) {
        List<Deployment> deployments = view.deploymentsOfJob(job.key());
        return deployments.isEmpty() || deployments.get(deployments.size() - 1).status() == DeploymentStatus.SUCCESSFUL;
    }

    private static @Nullable ChangedNodes withAllocations(List<NodeRow> nodes, JobVersion job, StateView view) {
        SortedSet<Allocation> rows = new TreeSet<>(Comparator.comparing(Allocation::id));
        Set<String> changedIds = nodes.stream().map(node -> node.node().id()).collect(Collectors.toSet());
        for (TaskGroup group : job.spec().groups()) {
            AllocationCursor cursor = view.cursorOfJob(job.key());
            if (!cursor.hasLive(row ->
                    row.group().equals(group.name()) && row.origin().isOf(job) && !changedIds.contains(row.nodeId()))) {
                return null;
            }
            rows.add(cursor.record());
        }
        Set<String> returned = new HashSet<>(); // look-up only
        long plannedIndex =
                Math.max(job.indexes().placementIndex(), job.indexes().jobModifyIndex());
        Predicate<AllocationCursor> isOwn = row -> row.job().equals(job.key());
        for (NodeRow node : nodes) {
            rows.addAll(view.liveCursorOn(node.ordinal()).records(isOwn));
            rows.addAll(view.shuttingDownCursorOn(node.ordinal()).records(isOwn));
            if (node.isReady() && node.createIndex() <= plannedIndex) {
                returned.add(node.node().id());
            }
        }
        if (!returned.isEmpty()) {
            rows.addAll(view.cursorOfJob(job.key()).records(row -> returned.contains(row.nodeId())));
        }
        return rows.stream().anyMatch(row -> mayBeInUpdate(row, job, view))
                ? null
                : new ChangedNodes(nodes, List.copyOf(rows), List.of());
    }

    /** Whether the allocation may need a turn in an update, or have one: all nodes count towards that limit. */
    private static boolean mayBeInUpdate(Allocation row, JobVersion job, StateView view) {
        if (row.isTerminal()) {
            NodeRow node = Objects.requireNonNull(view.node(row.nodeId()));
            return !row.origin().isOf(job) && row.modifyIndex() > node.modifyIndex();
        }
        return !row.origin().isOf(job)
                || (job.version() > 0 && row.status().client() == Allocation.ClientStatus.PENDING);
    }
}
