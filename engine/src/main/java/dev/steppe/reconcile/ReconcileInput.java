package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the reconciliation of one job depends on.
 *
 * @param job the current version, stopped or not; null if the job was purged
 * @param stable the newest version marked stable; null if there is none
 * @param evaluation the evaluation that is processed
 * @param nowMs log time
 * @param allocations all allocations of the job, including terminal ones and those of earlier incarnations
 * @param deployments all deployments of the job, ordered by id
 * @param evaluations the stored evaluations by id; null for one that is not stored
 * @param versions the stored versions of the job
 * @param nodes the state of nodes
 * @param rules the apply rules of the region, as the result must be accepted by apply
 * @param moves the job's moves that are under way
 */
public record ReconcileInput(
        JobKey key,
        @Nullable JobVersion job,
        @Nullable JobVersion stable,
        Evaluation evaluation,
        long nowMs,
        AllocationColumns allocations,
        List<Deployment> deployments,
        LongFunction<@Nullable Evaluation> evaluations,
        Versions versions,
        NodeState nodes,
        Predicate<ApplyRule> rules,
        JobMoves moves) {
    /** Takes an ordered copy. */
    public ReconcileInput {
        deployments = List.copyOf(deployments);
    }

    /** The version that allocations of this origin run; null if it is not stored. */
    @Nullable
    JobVersion versionOf(Allocation.Origin origin) {
        JobVersion row = versions.version(origin.jobVersion());
        return row != null && row.indexes().createIndex() == origin.jobCreateIndex()
                ? row
                : versions.earlier(origin.jobCreateIndex(), origin.jobVersion());
    }

    /**
     * Whether the allocation is pending for a job that was purged and submitted again. Its client can no longer read
     * what to start. It serves nobody, so it does not wait for its turn in an update, which may never come.
     */
    boolean isUnstartable(Allocation.Status status, Allocation.Origin origin) {
        return status.client() == Allocation.ClientStatus.PENDING
                && job != null
                && origin.jobCreateIndex() != job.indexes().createIndex()
                && versionOf(origin) == null;
    }

    /** The evaluation that was scheduled for the allocation; null if there is none, or it is no longer stored. */
    @Nullable
    Evaluation followUpOf(Allocation allocation) {
        long followUpId = allocation.history().followUpEvalId();
        return followUpId == 0 ? null : evaluations.apply(followUpId);
    }

    /** The stored versions of the job. */
    @FunctionalInterface
    public interface Versions {
        /** This version of the current incarnation; null if it is not stored. */
        @Nullable
        JobVersion version(long version);

        /** This version of an earlier incarnation; null if it is not stored. By default none is. */
        default @Nullable JobVersion earlier(long createIndex, long version) {
            return null;
        }
    }

    /** The state of nodes. */
    public interface NodeState {
        /** The node; null if it does not exist. */
        @Nullable
        NodeRow node(String nodeId);

        /**
         * Whether the allocation can be updated in place to another version: its node is feasible for the group, and
         * has enough capacity once the allocation's own resources are freed.
         */
        boolean canUpdateInPlace(Allocation allocation, JobVersion version, TaskGroup group);

        /** The allocation's optional fields. */
        default Fields allocationFields(AllocationId id) {
            return Fields.NONE;
        }

        /** How many of {@code count} more allocations of the group the quota of the namespace has room for. */
        default int admittedByQuota(JobVersion version, TaskGroup group, int count) {
            return count;
        }
    }
}
