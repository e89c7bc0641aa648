package dev.steppe.planner;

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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All that has to be reconciled of a system job that was at rest when nodes joined, so that a join costs the same in a
 * fleet of any size. Every other event creates an evaluation of another kind, and the job is then reconciled wholly.
 *
 * @param nodes the new nodes, by ordinal; the job has no allocation on them
 * @param examples a live allocation of the current version for each group, by id: they tell the reconciler that the
 *     version runs already
 */
record JoinedNodes(List<NodeRow> nodes, List<Allocation> examples) {
    /** The nodes that joined since the job's last evaluation was completed; null if anything else may be due. */
    static @Nullable JoinedNodes of(Evaluation evaluation, JobVersion job, StateView view) {
        if (job.spec().type() != JobType.SYSTEM || job.stopped() || joined(evaluation, job, view) == null) {
            return null;
        }
        SortedMap<Integer, NodeRow> nodes = new TreeMap<>();
        List<Evaluation> all = view.evaluationsOnDemand(job.key());
        for (int i = all.size() - 1; i >= 0; i--) {
            Evaluation earlier = all.get(i);
            if (earlier.status() == Evaluation.Status.COMPLETE) {
                boolean wasAtRest =
                        earlier.id() < evaluation.id() && earlier.failures().isEmpty() && isAtRest(job, view);
                List<Allocation> examples = wasAtRest ? examplesOf(job, view) : null;
                return examples == null ? null : new JoinedNodes(List.copyOf(nodes.values()), examples);
            }
            NodeRow node = joined(earlier, job, view);
            if (node == null) {
                return null;
            }
            nodes.put(node.ordinal(), node);
        }
        return null;
    }

    /** The node that the evaluation is about, if it registered after the job's last plan; else null. */
    private static @Nullable NodeRow joined(Evaluation evaluation, JobVersion job, StateView view) {
        NodeRow node = evaluation.trigger() == Evaluation.Trigger.NODE_UPDATE ? view.node(evaluation.nodeId()) : null;
        boolean isNew = node != null
                && node.createIndex() == evaluation.createIndex()
                && node.createIndex()
                        > Math.max(job.indexes().placementIndex(), job.indexes().jobModifyIndex());
        return isNew ? node : null;
    }

    private static boolean isAtRest(JobVersion job, StateView view) {
        List<Deployment> deployments = view.deploymentsOfJob(job.key());
        return view.blockedEvaluationOf(job.key()) == null
                && (deployments.isEmpty()
                        || deployments.get(deployments.size() - 1).status() == DeploymentStatus.SUCCESSFUL);
    }

    private static @Nullable List<Allocation> examplesOf(JobVersion job, StateView view) {
        List<Allocation> examples = new ArrayList<>();
        for (TaskGroup group : job.spec().groups()) {
            AllocationCursor cursor = view.cursorOfJob(job.key());
            if (!cursor.hasLive(
                    row -> row.group().equals(group.name()) && row.origin().isOf(job))) {
                return null;
            }
            examples.add(cursor.record());
        }
        examples.sort(Comparator.comparing(Allocation::id));
        return examples;
    }
}
