package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.TimeExtensions;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;

/**
 * A live allocation in the {@link Calendar}.
 *
 * @param endMs log time of its time limit, which lies in the past if it is overdue; or {@link #SOME_TIME} or
 *     {@link #NEVER}
 * @param priority the priority of the job version that it runs
 */
record Ending(
        AllocationId id, JobKey job, long endMs, int priority, Resources resources, Held held, NodeAmounts amounts) {
    /** When batch work without a time limit ends. */
    static final long SOME_TIME = Long.MAX_VALUE - 1;

    /** When an allocation ends that a waiter must not count on. */
    static final long NEVER = Long.MAX_VALUE;

    static final Comparator<Ending> BY_TIME =
            Comparator.comparingLong(Ending::endMs).thenComparing(Ending::id);

    /** Only batch work ends here. Its time limit counts from its placement; its client begins a little later. */
    static Ending of(AllocationCursor live, StateView view) {
        Resources resources = live.resources();
        Held held = live.held();
        int priority = PreemptionSearch.priorityOf(live, view);
        return new Ending(
                live.id(), live.job(), endMsOf(live, view), priority, resources, held, NodeAmounts.of(live, view));
    }

    private static long endMsOf(AllocationCursor live, StateView view) {
        Allocation.Origin origin = live.origin();
        JobVersion own = view.jobVersion(live.job(), origin.jobCreateIndex(), origin.jobVersion());
        // A job that was purged and submitted again may keep the allocation for as long as its update is held up.
        JobVersion version = own == null ? view.job(live.job()) : own;
        if (version == null || !version.spec().type().runsToCompletion()) {
            return NEVER;
        }
        TaskGroup group = version.spec().group(live.group()).orElse(null);
        long runMs = group == null ? 0 : group.policies().maxRunDurationMs();
        if (runMs == 0 || view.timeline().markCount() == 0) {
            return SOME_TIME;
        }
        return Math.min(SOME_TIME, TimeExtensions.endAfter(live, runMs, view));
    }

    /** When work ends that begins at {@code startMs}; at most {@link #SOME_TIME}. */
    static long after(long startMs, long runMs) {
        return startMs + Math.min(runMs, SOME_TIME - startMs);
    }

    Ending at(long newEndMs) {
        return newEndMs == endMs ? this : new Ending(id, job, newEndMs, priority, resources, held, amounts);
    }

    /** What it gives back to the account. */
    Usage partOf(AccountId account) {
        return account.partOf(Usage.of(resources, held), held.limits());
    }

    boolean hasPortOf(NodeAmounts need) {
        List<Integer> ports = need.staticPorts();
        for (int i = 0; i < ports.size(); i++) {
            if (held.hasPort(ports.get(i))) {
                return true;
            }
        }
        return false;
    }
}
