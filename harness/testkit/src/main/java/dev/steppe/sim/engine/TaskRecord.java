package dev.steppe.sim.engine;

import dev.steppe.api.WorkerResponse.Start;

/** What one task has really done. Its worker writes it, and the {@link PipelineChecker} reads it. */
final class TaskRecord {
    private final Start start;
    private long leaseEndMs;
    private boolean isFrozenBeyondLease;
    private boolean isInterrupted;

    TaskRecord(Start start, long leaseEndMs) {
        this.start = start;
        this.leaseEndMs = leaseEndMs;
    }

    Start start() {
        return start;
    }

    /** A lease that has ended stays so. */
    void renew(long newEndMs, long nowMs) {
        if (nowMs < leaseEndMs) {
            leaseEndMs = newEndMs;
        }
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
        return start.slot().name() + " (" + start.id() + ")";
    }
}
