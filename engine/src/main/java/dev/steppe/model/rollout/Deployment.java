package dev.steppe.model.rollout;

import dev.steppe.base.Internal;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one job version in one region. Written only by the log of its region.
 *
 * @param id see {@code Evaluation.idAt}
 * @param version job version that is deployed
 * @param status current state
 * @param reason why it is FAILED or CANCELLED; else NONE
 * @param description the spelling of its {@link #codedReason()}, which never changes; names the peer region where there
 *     is one
 * @param groups one for each group that it deploys, in the job's order
 * @param membership its part in a multi-region rollout; null for a deployment of this region alone, as every revert is
 * @param createIndex entry that created it
 * @param modifyIndex entry that last changed it
 */
public record Deployment(
        long id,
        JobKey job,
        Version version,
        DeploymentStatus status,
        StatusReason reason,
        String description,
        List<GroupState> groups,
        @Nullable RolloutMembership membership,
        long createIndex,
        long modifyIndex) {
    /** Takes an ordered copy. */
    public Deployment {
        groups = List.copyOf(groups);
    }

    /** Why it has failed or was cancelled, and what followed, such as a rollback. Its text is for people. */
    public CodedReason codedReason() {
        return ReleasedSpelling.DEPLOYMENT.parse(description);
    }

    /**
     * A job version and the incarnation that it belongs to.
     *
     * @param jobCreateIndex 0 while the deployment is pending and the job does not exist here yet
     */
    public record Version(long jobCreateIndex, long jobVersion) {}

    /**
     * Progress of one group ({@code engine/docs/jobs/deployments.md#progress-deadline}).
     *
     * @param requireProgressByMs log time at which it fails without progress; 0 = not armed
     * @param desiredTotal allocations to place
     * @param placedCount allocations placed for it so far
     * @param healthyCount how many of the placed allocations are healthy
     * @param unhealthyCount how many of the placed allocations are unhealthy
     * @param canaries state of the canaries
     */
    public record GroupState(
            String group,
            boolean autoRevert,
            long progressDeadlineMs,
            long requireProgressByMs,
            int desiredTotal,
            int placedCount,
            int healthyCount,
            int unhealthyCount,
            Canaries canaries) {
        /** A group without canaries. */
        public GroupState(
                String group,
                boolean autoRevert,
                long progressDeadlineMs,
                long requireProgressByMs,
                int desiredTotal,
                int placedCount,
                int healthyCount,
                int unhealthyCount) {
            this(
                    group,
                    autoRevert,
                    progressDeadlineMs,
                    requireProgressByMs,
                    desiredTotal,
                    placedCount,
                    healthyCount,
                    unhealthyCount,
                    Canaries.NONE);
        }

        /** Whether as many allocations are healthy as it should have. */
        public boolean isComplete() {
            return healthyCount >= desiredTotal;
        }

        /** Whether its progress deadline counts: not once it is complete, or its healthy canaries await promotion. */
        @Internal
        public boolean isArmed() {
            return requireProgressByMs > 0
                    && healthyCount < (canaries.isWaiting() ? canaries.desiredCount() : desiredTotal);
        }

        /** A builder that starts with the components of this record. */
        public Builder toBuilder() {
            return new Builder(this);
        }

        /** Builds a group state. Used by one thread. */
        public static final class Builder {
            private String group;
            private boolean autoRevert;
            private long progressDeadlineMs;
            private long requireProgressByMs;
            private int desiredTotal;
            private int placedCount;
            private int healthyCount;
            private int unhealthyCount;
            private Canaries canaries;

            private Builder(GroupState start) {
                group = start.group;
                autoRevert = start.autoRevert;
                progressDeadlineMs = start.progressDeadlineMs;
                requireProgressByMs = start.requireProgressByMs;
                desiredTotal = start.desiredTotal;
                placedCount = start.placedCount;
                healthyCount = start.healthyCount;
                unhealthyCount = start.unhealthyCount;
                canaries = start.canaries;
            }

            public Builder group(String value) {
                group = value;
                return this;
            }

            public Builder autoRevert(boolean value) {
                autoRevert = value;
                return this;
            }

            public Builder progressDeadlineMs(long value) {
                progressDeadlineMs = value;
                return this;
            }

            public Builder requireProgressByMs(long value) {
                requireProgressByMs = value;
                return this;
            }

            public Builder desiredTotal(int value) {
                desiredTotal = value;
                return this;
            }

            public Builder placedCount(int value) {
                placedCount = value;
                return this;
            }

            public Builder healthyCount(int value) {
                healthyCount = value;
                return this;
            }

            public Builder unhealthyCount(int value) {
                unhealthyCount = value;
                return this;
            }

            public Builder canaries(Canaries value) {
                canaries = value;
                return this;
            }

            public GroupState build() {
                return new GroupState(
                        group,
                        autoRevert,
                        progressDeadlineMs,
                        requireProgressByMs,
                        desiredTotal,
                        placedCount,
                        healthyCount,
                        unhealthyCount,
                        canaries);
            }
        }
    }

    /**
     * Canaries of one group.
     *
     * @param desiredCount how many run beside the old version; 0 = none
     * @param placed canaries placed so far, ascending
     * @param promoted whether the old version may be replaced; never reset
     * @param autoPromote whether it is promoted once all canaries are healthy
     */
    public record Canaries(int desiredCount, List<AllocationId> placed, boolean promoted, boolean autoPromote) {
        /** No canaries. */
        public static final Canaries NONE = new Canaries(0, List.of(), false, false);

        /** Takes an ordered copy. */
        public Canaries {
            placed = List.copyOf(placed);
        }

        /** Whether it still waits for promotion, so that the old version must stay. */
        public boolean isWaiting() {
            return desiredCount != 0 && !promoted;
        }
    }

    /** Whether it rolls out this version of its job. */
    public boolean isOf(JobVersion row) {
        return version.jobCreateIndex() == row.indexes().createIndex() && version.jobVersion() == row.version();
    }

    /**
     * Whether an operator has paused it while it waited for its turn, or for other regions. This is unrelated to the
     * hold of a job.
     */
    public boolean isHeld() {
        return membership != null && membership.isHeld();
    }

    /** Whether it is complete, and its strategy wants it to stay healthy for some time, or to be approved. */
    public boolean isBaking() {
        return membership != null && status == DeploymentStatus.RUNNING && membership.stallByMs() != 0;
    }

    /** Whether the deployment is open, and has recorded that a newer version has begun in another region. */
    @Internal
    public boolean knowsOfSuccessor() {
        return !status.isTerminal() && codedReason().code().equals(StatusReason.SUPERSEDED.code());
    }

    /**
     * Whether a lack of health can fail the deployment. That holds from its start until it is successful, unless it is
     * paused or has promised not to fail.
     */
    @Internal
    public boolean needsHealth() {
        return status == DeploymentStatus.RUNNING
                || (status.isAwaitingOthers() && (membership == null || !membership.isPromised(status)));
    }

    /** Whether all groups are complete. */
    public boolean isHealthy() {
        return groups.stream().allMatch(GroupState::isComplete);
    }

    /** Whether it wants no allocation. */
    @Internal
    public boolean hasNoGoal() {
        return !groups.isEmpty() && groups.stream().allMatch(group -> group.desiredTotal() == 0);
    }

    /** Whether no allocation has become healthy in it: it had no goal, or an operator has released it early. */
    @Internal
    public boolean hasProvenNothing() {
        return !groups.isEmpty() && groups.stream().allMatch(group -> group.healthyCount() == 0);
    }

    /** The same deployment in another state, written by entry {@code index}. */
    public Deployment withStatus(
            DeploymentStatus newStatus, StatusReason newReason, String newDescription, long index) {
        return toBuilder()
                .status(newStatus)
                .reason(newReason)
                .description(newDescription)
                .modifyIndex(index)
                .build();
    }

    /** The same deployment with other group states, written by entry {@code index}. */
    public Deployment withGroups(List<GroupState> newGroups, long index) {
        return toBuilder().groups(newGroups).modifyIndex(index).build();
    }

    /** The same deployment with another membership, written by entry {@code index}. */
    public Deployment withMembership(@Nullable RolloutMembership newMembership, long index) {
        return toBuilder().membership(newMembership).modifyIndex(index).build();
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a deployment. Used by one thread. */
    public static final class Builder {
        private long id;
        private JobKey job;
        private Version version;
        private DeploymentStatus status;
        private StatusReason reason;
        private String description;
        private List<GroupState> groups;
        private @Nullable RolloutMembership membership;
        private long createIndex;
        private long modifyIndex;

        private Builder(Deployment start) {
            id = start.id;
            job = start.job;
            version = start.version;
            status = start.status;
            reason = start.reason;
            description = start.description;
            groups = start.groups;
            membership = start.membership;
            createIndex = start.createIndex;
            modifyIndex = start.modifyIndex;
        }

        public Builder id(long value) {
            id = value;
            return this;
        }

        public Builder job(JobKey value) {
            job = value;
            return this;
        }

        public Builder version(Version value) {
            version = value;
            return this;
        }

        public Builder status(DeploymentStatus value) {
            status = value;
            return this;
        }

        public Builder reason(StatusReason value) {
            reason = value;
            return this;
        }

        public Builder description(String value) {
            description = value;
            return this;
        }

        public Builder groups(List<GroupState> value) {
            groups = value;
            return this;
        }

        public Builder membership(@Nullable RolloutMembership value) {
            membership = value;
            return this;
        }

        public Builder createIndex(long value) {
            createIndex = value;
            return this;
        }

        public Builder modifyIndex(long value) {
            modifyIndex = value;
            return this;
        }

        public Deployment build() {
            return new Deployment(
                    id, job, version, status, reason, description, groups, membership, createIndex, modifyIndex);
        }
    }

    /** The state of a group; null if the deployment does not include it. */
    public @Nullable GroupState group(String name) {
        for (GroupState state : groups) {
            if (state.group().equals(name)) {
                return state;
            }
        }
        return null;
    }
}
