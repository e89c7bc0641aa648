package dev.steppe.forecast;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.forecast.StartForecast.ReportDecider;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.config.SchedulerConfig.Preemption;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.TimeExtensions;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A private copy of the state with its state machine, in place of the log and the clients. Every allocation succeeds at
 * its time limit, and a stopped allocation ends at once. Owned by a {@link PlayedLeader}.
 */
final class PlayedState {
    /** The time of the next end if no allocation has a time limit. */
    static final long NEVER = Long.MAX_VALUE;

    private final StateStore store;
    private final EngineFsm fsm;
    private final ReportDecider decider;
    private final EntryPosition position = new EntryPosition();
    /** Above the term of every allocation, since the ids of new ones have to ascend. */
    private final long term;
    /** The first end on each node, by ordinal. Nodes do not change in a play. */
    private final long[] firstEndsMs;
    /** The ordinals of the nodes on which anything ends, the earliest first. */
    private final TreeSet<Integer> byFirstEnd;

    /** Whether waiting jobs may evict. Else it makes no difference whether an allocation was reported. */
    private final boolean reportsStarts;
    /** The ordinals of the nodes with new allocations that are still to be reported. */
    private final BitSet unreported = new BitSet();

    private long index;
    private long rowCount;

    /** See {@link StateStore#ofWorkUnderWay}. */
    PlayedState(StateView view, Predicate<Evaluation> isKept, ReportDecider decider) {
        this.decider = decider;
        store = StateStore.ofWorkUnderWay(view, isKept);
        fsm = new EngineFsm(store, _ -> {});
        AllocationId last = store.tx().lastAllocationId();
        term = last == null ? 1 : last.term() + 1;
        index = view.index();
        Preemption preemption = view.config().preemption();
        reportsStarts = preemption.batch() || preemption.service();
        long[] endsMs = new long[view.nodeCount()];
        Arrays.fill(endsMs, NEVER);
        firstEndsMs = endsMs;
        byFirstEnd = new TreeSet<>(
                Comparator.comparingLong((Integer ordinal) -> endsMs[ordinal]).thenComparingInt(ordinal -> ordinal));
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            readFirstEnd(ordinal);
        }
        rowCount = 0;
    }

    StateView view() {
        return store.view();
    }

    long term() {
        return term;
    }

    /** Applies an entry, which the next {@link #commit} shows. */
    CommandOutcome apply(Command command, long nowMs) {
        position.at(++index, term, nowMs);
        return fsm.apply(position, command);
    }

    /** Returns whether there is a new view, which follows the last one directly. */
    boolean commit(long nowMs) {
        if (index == view().index()) {
            return false;
        }
        long indexBefore = view().index();
        fsm.applied(index, nowMs);
        BitSet changed = new BitSet();
        for (AllocationCursor row = view().journal().allocationCursor(); row.next(); ) {
            NodeRow node = view().node(row.nodeId());
            if (node != null) {
                changed.set(node.ordinal());
                if (reportsStarts && row.createIndex() > indexBefore) {
                    unreported.set(node.ordinal());
                }
            }
        }
        changed.stream().forEach(this::readFirstEnd);
        return true;
    }

    /**
     * Reports the new allocations as running, and returns whether there were any. An evicted allocation keeps its
     * devices and ports until its end only if its client has reported it.
     */
    boolean reportStarts(long nowMs) {
        StateView view = view();
        unreported.stream().forEach(ordinal -> {
            List<ReportItem> starts = new ArrayList<>();
            for (AllocationCursor row = view.liveCursorOn(ordinal); row.next(); rowCount++) {
                if (row.id().term() == term && row.status().client() == ClientStatus.PENDING) {
                    starts.add(new ReportItem(row.id(), ClientStatus.RUNNING, Health.UNKNOWN));
                }
            }
            if (!starts.isEmpty()) {
                report(ordinal, starts, nowMs);
            }
        });
        unreported.clear();
        return index > view.index();
    }

    /** The log time of the next end, which has passed if an allocation is overdue or was stopped; or {@link #NEVER}. */
    long nextEndMs() {
        return byFirstEnd.isEmpty() ? NEVER : firstEndsMs[byFirstEnd.first()];
    }

    /** Reports all allocations that end by {@code nowMs}. */
    void endUntil(long nowMs) {
        StateView view = view();
        while (nextEndMs() <= nowMs) {
            int ordinal = byFirstEnd.removeFirst();
            firstEndsMs[ordinal] = NEVER;
            List<ReportItem> ends = new ArrayList<>();
            for (AllocationCursor row = view.shuttingDownCursorOn(ordinal); row.next(); ) {
                ends.add(endOf(row));
            }
            for (AllocationCursor row = view.liveCursorOn(ordinal); row.next(); ) {
                if (TimeExtensions.endMs(row, view) <= nowMs) {
                    ends.add(endOf(row));
                }
            }
            report(ordinal, ends, nowMs);
        }
    }

    private void report(int ordinal, List<ReportItem> items, long nowMs) {
        StateView view = view();
        Command.Report report = Command.Report.of(view.nodeAt(ordinal).node().id(), items);
        apply(decider.decide(report, view, view.index(), nowMs), nowMs);
    }

    private static ReportItem endOf(AllocationCursor row) {
        return new ReportItem(row.id(), ClientStatus.COMPLETE, Health.UNKNOWN);
    }

    private void readFirstEnd(int ordinal) {
        StateView view = view();
        long endMs = view.shuttingDownCursorOn(ordinal).count() > 0 ? 0 : NEVER;
        for (AllocationCursor row = view.liveCursorOn(ordinal); row.next(); rowCount++) {
            endMs = Math.min(endMs, TimeExtensions.endMs(row, view));
        }
        byFirstEnd.remove(ordinal);
        firstEndsMs[ordinal] = endMs;
        if (endMs != NEVER) {
            byFirstEnd.add(ordinal);
        }
    }

    /** How many allocations it has read since the copy was made. */
    long readCount() {
        return rowCount;
    }
}
