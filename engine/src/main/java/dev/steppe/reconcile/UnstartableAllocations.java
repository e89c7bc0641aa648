package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;

/**
 * Finds the pending allocations of a job that was purged and submitted again. Their clients can no longer read what to
 * start. They serve nobody, so they do not wait for their turn in an update, which may never come.
 */
final class UnstartableAllocations {
    private UnstartableAllocations() {}

    static boolean includes(ClientStatus status, Allocation.Origin origin, ReconcileInput input) {
        JobVersion job = input.job();
        return status == ClientStatus.PENDING
                && job != null
                && origin.jobCreateIndex() != job.indexes().createIndex()
                && input.versionOf(origin) == null;
    }
}
