package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Plan.StopReason;
import java.util.BitSet;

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

    /** Stops those on connected nodes, and removes them from {@code positions}; returns their number. */
    static int stop(BitSet positions, ReconcileInput input, AllocationClassifier classifier, ReconcileDraft draft) {
        AllocationColumns allocations = input.allocations();
        int stoppedCount = 0;
        for (int position = positions.nextSetBit(0); position >= 0; position = positions.nextSetBit(position + 1)) {
            ClientStatus status = allocations.status(position).client();
            if (status == ClientStatus.PENDING
                    && includes(status, allocations.origin(position), input)
                    && !allocations.isServerTerminal(position)
                    && classifier.of(allocations.record(position)) == AllocationClassifier.Category.UNTAINTED) {
                positions.clear(position);
                draft.stop(allocations.id(position), StopReason.NOT_NEEDED, 0);
                stoppedCount++;
            }
        }
        return stoppedCount;
    }
}
