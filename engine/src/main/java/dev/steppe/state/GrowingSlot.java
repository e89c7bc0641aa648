package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.table.JobSlot;
import org.jspecify.annotations.Nullable;

/**
 * The job that received the last allocations, which its stored slot lacks: a plan brings many for one job, and the slot
 * is then written once. Owned by the apply agent.
 */
final class GrowingSlot {
    private @Nullable JobSlot slot;
    private OrdinalRun allocations = OrdinalRun.EMPTY;

    boolean isOf(JobKey job) {
        JobSlot known = slot;
        return known != null && known.key().equals(job);
    }

    void begin(JobSlot stored) {
        slot = stored;
        allocations = stored.allocations();
    }

    void add(int firstOrdinal, int count) {
        allocations = allocations.withRange(firstOrdinal, count);
    }

    /** Removes the slot and returns it with its new allocations; null if there is none. */
    @Nullable
    JobSlot take() {
        JobSlot known = slot;
        slot = null;
        return known == null ? null : known.withRows(allocations, known.evaluations(), known.deployments());
    }
}
