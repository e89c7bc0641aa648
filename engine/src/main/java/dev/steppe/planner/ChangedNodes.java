package dev.steppe.planner;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All that has to be reconciled of a system job that was at rest when single nodes joined or went down, so that these
 * events cost the same in a fleet of any size. After every other event the job is reconciled wholly.
 *
 * @param nodes the new nodes, on which the job has no allocation, and the nodes that are down; by ordinal
 * @param allocations by id: the job's allocations that have not ended on these nodes, and a live allocation of the
 *     current version for each group, which tells the reconciler that the version runs already
 */
record ChangedNodes(List<NodeRow> nodes, List<Allocation> allocations) {
    /** The nodes that changed since the job's last evaluation was completed; null if anything else may be due. */
    static @Nullable ChangedNodes of(Evaluation evaluation, JobVersion job, StateView view) {
        if (job.spec().type() != JobType.SYSTEM || job.stopped() || nodeOf(evaluation, job, view) == null) {
            return null;
        }
        SortedMap<Integer, NodeRow> nodes = new TreeMap<>();
        List<Evaluation> all = view.evaluationsOnDemand(job.key());
        for (int i = all.size() - 1; i >= 0; i--) {
            Evaluation earlier = all.get(i);
            if (earlier.status() == Evaluation.Status.COMPLETE) {
                boolean wasAtRest =
                        earlier.id() < evaluation.id() && earlier.failures().isEmpty() && isAtRest(job, view);
                return wasAtRest ? withAllocations(List.copyOf(nodes.values()), job, view) : null;
            }
            NodeRow node = nodeOf(earlier, job, view);
            if (node == null) {
                return null;
            }
            nodes.put(node.ordinal(), node);
        }
        return null;
    }

    /** The node that the evaluation is about, if it is down or registered after the job's last plan; else null. */
    private static @Nullable NodeRow nodeOf(Evaluation evaluation, JobVersion job, StateView view) {
        NodeRow node = evaluation.trigger() == Evaluation.Trigger.NODE_UPDATE ? view.node(evaluation.nodeId()) : null;
        boolean isNew = node != null
                && node.createIndex() == evaluation.createIndex()
                && node.createIndex()
                        > Math.max(job.indexes().placementIndex(), job.indexes().jobModifyIndex());
        return isNew || (node != null && node.status() == NodeStatus.DOWN) ? node : null;
    }

    private static boolean isAtRest(JobVersion job, StateView view) {
        List<Deployment> deployments = view.deploymentsOfJob(job.key());
        return view.blockedEvaluationOf(job.key()) == null
                && (deployments.isEmpty()
                        || deployments.get(deployments.size() - 1).status() == DeploymentStatus.SUCCESSFUL);
    }

    private static @Nullable ChangedNodes withAllocations(List<NodeRow> nodes, JobVersion job, StateView view) {
        SortedSet<Allocation> rows = new TreeSet<>(Comparator.comparing(Allocation::id));
        for (TaskGroup group : job.spec().groups()) {
            AllocationCursor cursor = view.cursorOfJob(job.key());
            if (!cursor.hasLive(
                    row -> row.group().equals(group.name()) && row.origin().isOf(job))) {
                return null;
            }
            rows.add(cursor.record());
        }
        for (NodeRow node : nodes) {
            rows.addAll(
                    view.liveCursorOn(node.ordinal()).records(row -> row.job().equals(job.key())));
            rows.addAll(view.shuttingDownCursorOn(node.ordinal())
                    .records(row -> row.job().equals(job.key())));
        }
        return new ChangedNodes(nodes, List.copyOf(rows));
    }
}
