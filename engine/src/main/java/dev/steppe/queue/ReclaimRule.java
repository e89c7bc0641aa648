package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/**
 * The live allocations whose resources a waiting allocation may take over.
 *
 * @param priority the priority of the waiting job if it may preempt; 0 = it may not
 * @param replaced the waiting job if its allocations may replace running ones; else null
 */
record ReclaimRule(int priority, @Nullable JobKey replaced) {
    /** Only free capacity helps. */
    static final ReclaimRule NONE = new ReclaimRule(0, null);

    boolean isNone() {
        return priority == 0 && replaced == null;
    }

    boolean covers(AllocationCursor live, StateView view) {
        return live.job().equals(replaced) || (priority != 0 && PreemptionSearch.isEvictable(live, priority, view));
    }
}
