package dev.steppe.reconcile;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the live allocations of a system job; see {@code engine/docs/jobs/system-jobs.md}, What happens to an
 * allocation.
 */
final class SystemAllocationClassifier {
    private final ReconcileInput reconcileInput;
    private final JobVersion job;
    private final SystemNodes systemNodes;

    /** What to do about an allocation. */
    enum Category {
        /** It stays as it is. */
        IGNORED,
        /** Its node is no longer a candidate for the job. */
        STOPPED,
        /** It must leave its node, and is not replaced elsewhere. */
        MIGRATING,
        /** Its node is gone, or was disconnected for too long. */
        LOST,
        /** Its node has just disconnected. */
        DISCONNECTING,
        /** Its node has reconnected. */
        RECONNECTING,
        /** It runs another version than the current one. */
        UPDATED
    }

    SystemAllocationClassifier(ReconcileInput reconcileInput, JobVersion job, SystemNodes systemNodes) {
        this.reconcileInput = reconcileInput;
        this.job = job;
        this.systemNodes = systemNodes;
    }

    /** Classifies an allocation; the first matching rule applies. */
    Category of(Allocation allocation) {
        if (allocation.history().transition().migrate()) {
            return Category.MIGRATING;
        }
        ClientStatus client = allocation.status().client();
        boolean reconnects = DisconnectTimeouts.hasToReconnect(allocation);
        if (reconnects
                && DisconnectTimeouts.isOver(allocation, policiesOf(allocation).disconnect(), reconcileInput.nowMs())) {
            return Category.LOST;
        }
        if (client == ClientStatus.UNKNOWN) {
            return Category.IGNORED;
        }
        NodeRow node = reconcileInput.nodes().node(allocation.nodeId());
        if (node == null || isTainted(node)) {
            return onTainted(allocation, node, job.spec().type());
        }
        return reconnects ? Category.RECONNECTING : onSound(allocation, node);
    }

    /** Whether it runs the current version of the current incarnation. */
    static boolean isCurrent(Allocation allocation, JobVersion job) {
        return allocation.origin().jobCreateIndex() == job.indexes().createIndex()
                && allocation.origin().jobVersion() == job.version();
    }

    private static boolean isTainted(NodeRow node) {
        return node.status() == NodeStatus.DOWN
                || node.status() == NodeStatus.DISCONNECTED
                || node.eligibility() == NodeRow.Eligibility.DRAINING;
    }

    private static Category onTainted(Allocation allocation, @Nullable NodeRow node, JobType type) {
        if (type == JobType.SYSBATCH && allocation.history().tasks().hasSucceeded()) {
            return Category.IGNORED;
        }
        if (node == null || node.status() == NodeStatus.DOWN) {
            return Category.LOST;
        }
        boolean isSilent =
                node.status() == NodeStatus.DISCONNECTED && allocation.status().client() == ClientStatus.RUNNING;
        return isSilent ? Category.DISCONNECTING : Category.IGNORED;
    }

    private Category onSound(Allocation allocation, NodeRow node) {
        boolean isCurrent = isCurrent(allocation, job);
        if (!node.isReady() && isInPool(node, job.spec())) {
            return isCurrent ? Category.IGNORED : Category.STOPPED;
        }
        if (!systemNodes.isCandidate(node)) {
            return Category.STOPPED;
        }
        return isCurrent ? Category.IGNORED : Category.UPDATED;
    }

    private static boolean isInPool(NodeRow node, Job job) {
        return job.nodePool().equals(Job.ALL_POOL)
                || job.nodePool().equals(node.node().nodePool());
    }

    private GroupPolicies policiesOf(Allocation allocation) {
        JobVersion own = reconcileInput.versionOf(allocation.origin());
        Optional<TaskGroup> group =
                (own == null ? job : own).spec().group(allocation.slot().group());
        return group.map(TaskGroup::policies).orElse(GroupPolicies.OF_SERVICE);
    }
}
