package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.time.Timeline;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** What can come free on one node for one waiter, and when. Valid for one view. */
final class NodeOutlook {
    /** When an allocation without a time limit ends. */
    static final long SOME_TIME = Long.MAX_VALUE - 1;
    /** When an allocation ends that the waiter must not count on. */
    static final long NEVER = Long.MAX_VALUE;

    private static final Comparator<Ending> BY_TIME = Comparator.comparingLong(Ending::endMs);

    private final Horizon horizon;
    private final NodeAmounts free;
    private final List<Ending> endings = new ArrayList<>(); // by time

    /** A live allocation. The time of one that is overdue lies in the past. */
    private record Ending(
            AllocationId id, JobKey job, long endMs, Resources resources, Held held, NodeAmounts amounts) {
        Ending at(long newEndMs) {
            return newEndMs == endMs ? this : new Ending(id, job, newEndMs, resources, held, amounts);
        }

        boolean hasPortOf(NodeAmounts need) {
            return !held.isNone() && need.staticPorts().stream().anyMatch(held::hasPort);
        }
    }

    /** What is equal for all waiters, until the node or one of its allocations changes. Only batch work ends here. */
    record Contents(NodeAmounts free, List<Ending> endings) {}

    /** Which allocations of other jobs a waiter counts on; each includes the ones before. */
    enum Reach {
        BATCH,
        EVICTABLE,
        SERVICES
    }

    /**
     * When allocations end, as seen by {@code waiter} at {@code nowMs}.
     *
     * @param gainsShare whether only other namespaces count: capacity of the waiter's own would not raise its share
     * @param rivals namespaces that may take back what they free, as that lowers their share; the waiter's is ignored
     * @param contents a cache, by ordinal
     */
    record Horizon(
            Waiter waiter,
            Reach reach,
            boolean gainsShare,
            Set<String> rivals,
            StateView view,
            long nowMs,
            Map<Integer, Contents> contents) {
        private long endMs(Ending ending) {
            if (gainsShare && ending.job.namespace().equals(waiter.job.namespace())) {
                return NEVER;
            }
            if (ending.endMs < NEVER) {
                return ending.endMs;
            }
            AllocationCursor live = Objects.requireNonNull(view.cursorAt(ending.id));
            JobVersion job = view.job(ending.job);
            if (job == null || job.stopped() || job.spec().group(live.group()).isEmpty()) {
                return nowMs; // A planner is about to stop it.
            }
            ReclaimRule reclaim = waiter.demands.get(0).lane.reclaim();
            boolean mayEnd = ending.job.equals(waiter.job)
                    ? reclaim.replaced() != null && !live.origin().isOf(job)
                    : (reach != Reach.BATCH && reclaim.covers(live, view))
                            || (reach == Reach.SERVICES && job.spec().type() == JobType.SERVICE);
            return mayEnd ? SOME_TIME : NEVER;
        }

        private Contents read(int ordinal) {
            List<Ending> endings = new ArrayList<>();
            for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                NodeAmounts amounts = NodeAmounts.of(live.resources(), live.held());
                endings.add(new Ending(live.id(), live.job(), ownEndMs(live), live.resources(), live.held(), amounts));
            }
            endings.sort(BY_TIME);
            return new Contents(NodeAmounts.freeOn(ordinal, view), endings);
        }

        /** The time limit of an allocation counts from its placement here; its client begins a little later. */
        private long ownEndMs(AllocationCursor live) {
            Allocation.Origin origin = live.origin();
            JobVersion own = view.jobVersion(live.job(), origin.jobCreateIndex(), origin.jobVersion());
            // A job that was purged and submitted again may keep the allocation for as long as its update is held up.
            JobVersion version = own == null ? view.job(live.job()) : own;
            if (version == null || !version.spec().type().runsToCompletion()) {
                return NEVER;
            }
            TaskGroup group = version.spec().group(live.group()).orElse(null);
            long runMs = group == null ? 0 : group.policies().maxRunDurationMs();
            Timeline timeline = view.timeline();
            if (runMs == 0 || timeline.markCount() == 0) {
                return SOME_TIME;
            }
            long ageMs = timeline.wallMs(nowMs, view.index()) - timeline.writtenMs(live.createIndex());
            return nowMs + Math.min(SOME_TIME - nowMs, Math.max(0, runMs - Math.max(0, ageMs)));
        }
    }

    NodeOutlook(int ordinal, Horizon horizon) {
        this.horizon = horizon;
        Contents contents = horizon.contents().computeIfAbsent(ordinal, horizon::read);
        free = contents.free();
        contents.endings().forEach(ending -> endings.add(ending.at(horizon.endMs(ending))));
        endings.sort(BY_TIME);
    }

    /** What the allocations that can end, of the jobs that {@code isCounted} accepts, have of a quota. */
    Usage endingUsage(Predicate<JobKey> isCounted) {
        return endings.stream()
                .filter(ending -> ending.endMs < NEVER && isCounted.test(ending.job))
                .map(ending -> Usage.of(ending.resources, ending.held))
                .reduce(Usage.NONE, Usage::plus);
    }

    /** When {@code need} is free at the latest; {@link #NEVER} if it cannot come free. */
    long startMs(NodeAmounts need) {
        long startMs = horizon.nowMs;
        NodeAmounts room = free;
        for (Ending ending : endings) {
            if (!room.covers(need) || ending.hasPortOf(need)) {
                startMs = Math.max(horizon.nowMs, ending.endMs);
                room = room.plus(ending.amounts);
            }
        }
        return room.covers(need) ? startMs : NEVER;
    }

    /**
     * What is sure to have come free when {@code need} is free: the allocations that end by then, those without whose
     * end it never is, and the least of the others if one more must end. Any of those may be the last to end.
     */
    NodeAmounts awaited(NodeAmounts need) {
        long startMs = startMs(need);
        long knownMs = startMs < SOME_TIME ? startMs : horizon.nowMs;
        List<Ending> possible =
                endings.stream().filter(ending -> ending.endMs < NEVER).toList();
        NodeAmounts most = possible.stream().map(Ending::amounts).reduce(free, NodeAmounts::plus);
        NodeAmounts sure = NodeAmounts.NONE;
        List<Ending> others = new ArrayList<>();
        for (Ending ending : possible) {
            boolean isNeeded =
                    ending.hasPortOf(need) || !most.minus(ending.amounts).covers(need);
            if (ending.endMs <= knownMs || isNeeded) {
                sure = sure.plus(gainOf(ending));
            } else {
                others.add(ending);
            }
        }
        NodeAmounts room = free.plus(sure);
        others.removeIf(other -> room.covers(need) || !(room.coversPartsOf(need) || other.amounts.hasParts()));
        return sure.plus(
                others.stream().map(this::gainOf).reduce(NodeAmounts::min).orElse(NodeAmounts.NONE));
    }

    private NodeAmounts gainOf(Ending ending) {
        String namespace = ending.job.namespace();
        boolean isRival = !namespace.equals(horizon.waiter.job.namespace()) && horizon.rivals.contains(namespace);
        return isRival ? NodeAmounts.NONE : ending.amounts;
    }

    /** The live allocations that end first, as far as it takes to free {@code need}. */
    List<AllocationId> endedFor(NodeAmounts need) {
        List<AllocationId> ended = new ArrayList<>();
        NodeAmounts room = free;
        for (Ending ending : endings) {
            if (ending.endMs < NEVER && (!room.covers(need) || ending.hasPortOf(need))) {
                ended.add(ending.id);
                room = room.plus(ending.amounts);
            }
        }
        return ended;
    }
}
