package dev.steppe.queue;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Objects;
import java.util.Set;

/**
 * The {@link Calendar} as one waiter sees it at {@code nowMs}.
 *
 * @param gainsShare whether only other namespaces count on nodes: capacity of its own would not raise its share
 * @param rivals namespaces that may take back what they free, as that lowers their share; the waiter's is ignored
 */
record Horizon(Waiter waiter, Reach reach, boolean gainsShare, Set<String> rivals, Calendar calendar, long nowMs) {
    /** Which allocations of other jobs a waiter counts on; each includes the ones before. */
    enum Reach {
        BATCH,
        EVICTABLE,
        SERVICES
    }

    NodeOutlook outlook(int ordinal) {
        NodeOutlook common = calendar.outlook(ordinal);
        boolean mayEndServices = reach != Reach.BATCH || waiter.replaces();
        if (mayEndServices && calendar.mayRunOn(waiter.job, ordinal)) {
            return common.with(this::endMs);
        }
        if (reach == Reach.BATCH && !gainsShare) {
            return common;
        }
        int priority =
                reach == Reach.BATCH ? 0 : waiter.demands.get(0).lane.reclaim().priority();
        return common.variant(reach, priority, gainsShare ? waiter.job.namespace() : "", this::endMs);
    }

    /** When {@code need} is free on the node at the latest. */
    long startMs(int ordinal, NodeAmounts need) {
        return outlook(ordinal).startMs(need, nowMs);
    }

    /** What stays in use of the account. The waiter's own service makes room only for placements that stop it. */
    Usage lasting(AccountId account) {
        return calendar.outlook(account)
                .lasting(reach == Reach.BATCH ? null : ending -> !ending.job().equals(waiter.job) && mayEnd(ending));
    }

    /** Whether a rival may take back what the allocation frees. */
    boolean isOfRival(Ending ending) {
        String namespace = ending.job().namespace();
        return rivals.contains(namespace) && !namespace.equals(waiter.job.namespace());
    }

    private long endMs(Ending ending) {
        if (gainsShare && ending.job().namespace().equals(waiter.job.namespace())) {
            return Ending.NEVER;
        }
        return ending.endMs() == Ending.NEVER && mayEnd(ending) ? Ending.SOME_TIME : ending.endMs();
    }

    /** For an allocation that is no batch work. */
    private boolean mayEnd(Ending ending) {
        StateView view = calendar.view();
        JobVersion job = view.job(ending.job());
        if (ending.job().equals(waiter.job)) {
            AllocationCursor live = Objects.requireNonNull(view.cursorAt(ending.id()));
            return waiter.replaces() && (job == null || !live.origin().isOf(job));
        }
        int priority = waiter.demands.get(0).lane.reclaim().priority();
        boolean isEvictable = priority != 0 && ending.priority() <= PreemptionSearch.victimPriorityMax(priority);
        return (reach != Reach.BATCH && isEvictable)
                || (reach == Reach.SERVICES && (job == null || job.spec().type() == JobType.SERVICE));
    }
}
