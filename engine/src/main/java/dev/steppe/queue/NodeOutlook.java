package dev.steppe.queue;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.time.Timeline;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What can come free on one node for one waiter, and when. Valid for one view. */
final class NodeOutlook {
    /** When an allocation without a time limit ends. */
    static final long SOME_TIME = Long.MAX_VALUE - 1;
    /** When an allocation ends that the waiter must not count on. */
    static final long NEVER = Long.MAX_VALUE;

    private final long nowMs;
    private final NodeAmounts free;
    private final List<Ending> endings = new ArrayList<>(); // by time

    private record Ending(AllocationId id, long endMs, NodeAmounts amounts, Held held) {
        boolean hasPortOf(NodeAmounts need) {
            return need.staticPorts().stream().anyMatch(held::hasPort);
        }
    }

    /**
     * When allocations end, as seen by {@code waiter} at {@code nowMs}.
     *
     * @param gainsShare whether only other namespaces count: capacity of the waiter's own would not raise its share
     */
    record Horizon(Waiter waiter, boolean waitsForServices, boolean gainsShare, StateView view, long nowMs) {
        /** The time limit of an allocation counts from its placement here; its client begins a little later. */
        long endMs(AllocationCursor live) {
            if (gainsShare && live.job().namespace().equals(waiter.job.namespace())) {
                return NEVER;
            }
            Allocation.Origin origin = live.origin();
            JobVersion own = view.jobVersion(live.job(), origin.jobCreateIndex(), origin.jobVersion());
            JobVersion current = view.job(live.job());
            // A job that was purged and submitted again may keep the allocation for as long as its update is held up.
            JobVersion version = own == null ? current : own;
            TaskGroup group =
                    version == null ? null : version.spec().group(live.group()).orElse(null);
            if (current == null || current.stopped() || version == null || group == null) {
                return nowMs; // A planner is about to stop it.
            }
            JobType type = version.spec().type();
            if (!type.runsToCompletion()) {
                ReclaimRule reclaim = waiter.demands.get(0).lane.reclaim();
                boolean mayEnd = live.job().equals(waiter.job)
                        ? reclaim.replaced() != null && origin.jobVersion() != current.version()
                        : reclaim.covers(live, view) || (waitsForServices && type == JobType.SERVICE);
                return mayEnd ? SOME_TIME : NEVER;
            }
            long runMs = group.policies().maxRunDurationMs();
            Timeline timeline = view.timeline();
            if (runMs == 0 || timeline.markCount() == 0) {
                return SOME_TIME;
            }
            long ageMs = timeline.wallMs(nowMs, view.index()) - timeline.writtenMs(live.createIndex());
            return nowMs + Math.min(SOME_TIME - nowMs, Math.max(0, runMs - Math.max(0, ageMs)));
        }
    }

    NodeOutlook(int ordinal, Horizon horizon) {
        nowMs = horizon.nowMs();
        free = NodeAmounts.freeOn(ordinal, horizon.view());
        for (AllocationCursor live = horizon.view().liveCursorOn(ordinal); live.next(); ) {
            endings.add(new Ending(
                    live.id(), horizon.endMs(live), NodeAmounts.of(live.resources(), live.held()), live.held()));
        }
        endings.sort(Comparator.comparingLong(Ending::endMs));
    }

    /** When {@code need} is free at the latest; {@link #NEVER} if it cannot come free. */
    long startMs(NodeAmounts need) {
        long startMs = nowMs;
        NodeAmounts room = free;
        for (Ending ending : endings) {
            startMs = !room.covers(need) || ending.hasPortOf(need) ? ending.endMs : startMs;
            room = room.plus(ending.amounts);
        }
        return room.covers(need) ? startMs : NEVER;
    }

    /**
     * What is sure to have come free when {@code need} is free: the allocations that end by then, those without whose
     * end it never is, and the least of the others if one more must end. Any of those may be the last to end.
     */
    NodeAmounts awaited(NodeAmounts need) {
        long startMs = startMs(need);
        long knownMs = startMs < SOME_TIME ? startMs : nowMs;
        List<Ending> possible =
                endings.stream().filter(ending -> ending.endMs < NEVER).toList();
        NodeAmounts most = possible.stream().map(Ending::amounts).reduce(free, NodeAmounts::plus);
        NodeAmounts sure = NodeAmounts.NONE;
        List<NodeAmounts> others = new ArrayList<>();
        for (Ending ending : possible) {
            if (ending.endMs <= knownMs
                    || ending.hasPortOf(need)
                    || !most.minus(ending.amounts).covers(need)) {
                sure = sure.plus(ending.amounts);
            } else {
                others.add(ending.amounts);
            }
        }
        NodeAmounts room = free.plus(sure);
        others.removeIf(other -> room.covers(need) || !(room.coversPartsOf(need) || other.hasParts()));
        return sure.plus(others.stream().reduce(NodeAmounts::min).orElse(NodeAmounts.NONE));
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
