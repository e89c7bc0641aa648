package dev.steppe.model.placement;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import java.util.List;
import java.util.Locale;

/**
 * A request to reconcile the allocations of one job with its specification
 * ({@code engine/docs/reference/evaluations.md#evaluations-and-plans}).
 *
 * @param id index of the entry that created it, shifted left by 16, plus its position in the entry
 * @param priority priority of the job
 * @param waitUntilMs log time before which it is not processed; 0 = at once
 * @param deploymentId deployment that triggered it; 0 = none
 * @param snapshotIndex index of the snapshot that it was last planned on; 0 = never
 * @param failures one entry for each group with unplaced allocations; empty unless COMPLETE or BLOCKED
 * @param createIndex entry that created it
 * @param modifyIndex entry that last changed it
 * @param type type of the job
 * @param nodeId node that triggered it; empty = none
 * @param blockage what a BLOCKED evaluation waits for
 */
public record Evaluation(
        long id,
        JobKey job,
        int priority,
        Trigger trigger,
        Status status,
        long waitUntilMs,
        long deploymentId,
        long snapshotIndex,
        List<GroupFailure> failures,
        long createIndex,
        long modifyIndex,
        JobType type,
        String nodeId,
        Blockage blockage) {
    /** An evaluation of a service, for no particular node. */
    public Evaluation(
            long id,
            JobKey job,
            int priority,
            Trigger trigger,
            Status status,
            long waitUntilMs,
            long deploymentId,
            long snapshotIndex,
            List<GroupFailure> failures,
            long createIndex,
            long modifyIndex) {
        this(
                id,
                job,
                priority,
                trigger,
                status,
                waitUntilMs,
                deploymentId,
                snapshotIndex,
                failures,
                createIndex,
                modifyIndex,
                JobType.SERVICE,
                "",
                Blockage.NONE);
    }

    /** Takes an ordered copy. */
    public Evaluation {
        failures = List.copyOf(failures);
    }

    /**
     * The id of the evaluation at position {@code place} (0..65,535) of entry {@code index}; deployment ids are built
     * the same way.
     */
    public static long idAt(long index, int place) {
        return index << 16 | place;
    }

    /** The log entry that made the evaluation, or the deployment, with this id. */
    public static long indexOf(long id) {
        return id >>> 16;
    }

    /** Why the evaluation was created ({@code engine/docs/reference/evaluations.md#triggers}). */
    public enum Trigger {
        JOB_REGISTER,
        JOB_DEREGISTER,
        NODE_UPDATE,
        ALLOC_FAILURE,
        DEPLOYMENT_WATCHER,
        QUEUED_ALLOCS,
        FAILED_FOLLOW_UP,
        MAX_PLAN_ATTEMPTS,
        PERIODIC_JOB,
        JOB_SCALING,
        NODE_DRAIN,
        ALLOC_STOP,
        ALLOC_RESCHEDULE,
        SCHEDULED,
        ROLLING_UPDATE,
        PREEMPTION,
        MAX_DISCONNECT_TIMEOUT,
        RECONNECT,
        SWEEP;

        /** As operators see it: {@code job-register}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The state of an evaluation. */
    public enum Status {
        /** In the queue, or leased to a planner. */
        PENDING,
        /** Some allocations were not placed; planned again when capacity becomes available. */
        BLOCKED,
        COMPLETE,
        FAILED,
        /** Superseded by a newer evaluation of the job. */
        CANCELED;

        /** Whether it will not be planned again. */
        public boolean isTerminal() {
            return this == COMPLETE || this == FAILED || this == CANCELED;
        }
    }

    /** Whether it is pending, and a planner may have it at log time {@code nowMs}. */
    public boolean isDueAt(long nowMs) {
        return status == Status.PENDING && waitUntilMs <= nowMs;
    }

    /** The same evaluation waiting for another change; bound to {@code newNodeId} unless that is empty. */
    public Evaluation withBlockage(Blockage newBlockage, String newNodeId) {
        if (newBlockage.equals(blockage) && newNodeId.equals(nodeId)) {
            return this;
        }
        return toBuilder().nodeId(newNodeId).blockage(newBlockage).build();
    }

    /**
     * The same evaluation with another status, planned on the snapshot at {@code snapshot}, written by {@code index}.
     */
    public Evaluation withStatus(Status newStatus, long snapshot, List<GroupFailure> newFailures, long index) {
        return toBuilder()
                .status(newStatus)
                .snapshotIndex(snapshot)
                .failures(newFailures)
                .modifyIndex(index)
                .build();
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds an evaluation. Used by one thread. */
    public static final class Builder {
        private long id;
        private JobKey job;
        private int priority;
        private Trigger trigger;
        private Status status;
        private long waitUntilMs;
        private long deploymentId;
        private long snapshotIndex;
        private List<GroupFailure> failures;
        private long createIndex;
        private long modifyIndex;
        private JobType type;
        private String nodeId;
        private Blockage blockage;

        private Builder(Evaluation start) {
            id = start.id;
            job = start.job;
            priority = start.priority;
            trigger = start.trigger;
            status = start.status;
            waitUntilMs = start.waitUntilMs;
            deploymentId = start.deploymentId;
            snapshotIndex = start.snapshotIndex;
            failures = start.failures;
            createIndex = start.createIndex;
            modifyIndex = start.modifyIndex;
            type = start.type;
            nodeId = start.nodeId;
            blockage = start.blockage;
        }

        public Builder id(long value) {
            id = value;
            return this;
        }

        public Builder job(JobKey value) {
            job = value;
            return this;
        }

        public Builder priority(int value) {
            priority = value;
            return this;
        }

        public Builder trigger(Trigger value) {
            trigger = value;
            return this;
        }

        public Builder status(Status value) {
            status = value;
            return this;
        }

        public Builder waitUntilMs(long value) {
            waitUntilMs = value;
            return this;
        }

        public Builder deploymentId(long value) {
            deploymentId = value;
            return this;
        }

        public Builder snapshotIndex(long value) {
            snapshotIndex = value;
            return this;
        }

        public Builder failures(List<GroupFailure> value) {
            failures = value;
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

        public Builder type(JobType value) {
            type = value;
            return this;
        }

        public Builder nodeId(String value) {
            nodeId = value;
            return this;
        }

        public Builder blockage(Blockage value) {
            blockage = value;
            return this;
        }

        public Evaluation build() {
            return new Evaluation(
                    id,
                    job,
                    priority,
                    trigger,
                    status,
                    waitUntilMs,
                    deploymentId,
                    snapshotIndex,
                    failures,
                    createIndex,
                    modifyIndex,
                    type,
                    nodeId,
                    blockage);
        }
    }
}
