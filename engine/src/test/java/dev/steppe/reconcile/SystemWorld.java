package dev.steppe.reconcile;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.NodeCheck.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rows that affect one system job, written by hand; nodes fit unless specified otherwise. */
final class SystemWorld implements SystemNodes, NodeCheck, ReconcileInput.NodeState {
    final TreeMap<Integer, NodeRow> nodes = new TreeMap<>();
    final TreeMap<Long, JobVersion> versions = new TreeMap<>();
    final TreeMap<AllocationId, Allocation> allocations = new TreeMap<>();
    final Map<String, Verdict> verdicts = new HashMap<>();
    final TreeMap<Long, Deployment> deployments = new TreeMap<>();
    final List<Evaluation> evaluations = new ArrayList<>();
    boolean isPurged;

    SystemReconcileResult reconcile() {
        return SystemReconciler.reconcile(reconcileInput(), this, this, evaluations);
    }

    static Evaluation evaluation(Evaluation.Trigger trigger, long index) {
        return new Evaluation(
                1,
                JobKey.of("sys"),
                50,
                trigger,
                Evaluation.Status.PENDING,
                0,
                0,
                0,
                List.of(),
                index,
                index,
                JobType.SYSTEM,
                "",
                Blockage.NONE);
    }

    ReconcileInput reconcileInput() {
        JobVersion job =
                isPurged || versions.isEmpty() ? null : versions.lastEntry().getValue();
        JobKey key = JobKey.of("sys");
        return new ReconcileInput(
                key,
                job,
                versions.get(0L),
                evaluation(Evaluation.Trigger.DEPLOYMENT_WATCHER, Long.MAX_VALUE),
                0,
                JobFixture.columns(allocations.values(), job, -1),
                List.copyOf(deployments.values()),
                unused -> null,
                versions::get,
                this,
                unused -> true,
                JobMoves.NONE);
    }

    @Override
    public List<NodeRow> nodes() {
        return List.copyOf(nodes.values());
    }

    @Override
    public boolean isCandidate(NodeRow node) {
        Job job = versions.lastEntry().getValue().spec();
        String glob = job.datacenters().get(0);
        boolean isNear = node.node().datacenter().startsWith(glob.substring(0, glob.length() - 1));
        return isNear && node.node().nodePool().equals(job.nodePool());
    }

    @Override
    public boolean tellsHealth(NodeRow node) {
        return true;
    }

    @Override
    public Verdict of(NodeRow node, TaskGroup group, int ordinal, @Nullable Allocation replaced) {
        return verdicts.getOrDefault(node.node().id(), Verdict.FITS);
    }

    @Override
    public @Nullable NodeRow node(String nodeId) {
        return nodes.get(Integer.parseInt(nodeId.substring(1)));
    }

    @Override
    public boolean canUpdateInPlace(Allocation allocation, JobVersion version, TaskGroup group) {
        return verdicts.getOrDefault(allocation.nodeId(), Verdict.FITS) != Verdict.FILTERED;
    }
}
