package dev.steppe.sim.engine;

import dev.steppe.api.Work;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;

/** What one task has really done. Its worker writes it, and the {@link PipelineChecker} reads it. */
final class TaskRecord {
    private final Work work;
    private final Allocation.Slot slot;
    private final Job job;
    private long leaseEndMs;
    private boolean isFrozenBeyondLease;
    private boolean isInterrupted;

    /** {@code job} is the version that the allocation had when it was claimed. */
    TaskRecord(Work work, Allocation.Slot slot, Job job, long leaseEndMs) {
        this.work = work;
        this.slot = slot;
        this.job = job;
        this.leaseEndMs = leaseEndMs;
    }

    Work work() {
        return work;
    }

    Allocation.Slot slot() {
        return slot;
    }

    Job job() {
        return job;
    }

    /** A lease that has ended stays so. */
    void renew(long newEndMs, long nowMs) {
        if (nowMs < leaseEndMs) {
            leaseEndMs = newEndMs;
        }
    }

    boolean hasLostLease(long nowMs) {
        return nowMs >= leaseEndMs;
    }

    void freeze(long untilMs) {
        isFrozenBeyondLease |= untilMs > leaseEndMs;
    }

    /** Whether the manual allows a successor to run beside it. */
    boolean isExcused(long nowMs) {
        return isFrozenBeyondLease && nowMs >= leaseEndMs;
    }

    /** For how long it has run without a lease, unless it was frozen. */
    long overdueMs(long nowMs) {
        return isFrozenBeyondLease ? 0 : Math.max(0, nowMs - leaseEndMs);
    }

    void interrupt() {
        isInterrupted = true;
    }

    boolean isInterrupted() {
        return isInterrupted;
    }

    @Override
    public String toString() {
        return work.toString();
    }
}
