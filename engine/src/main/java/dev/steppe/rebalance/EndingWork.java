package dev.steppe.rebalance;

import dev.steppe.fsm.TimeLimits;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The live batch allocations on whose ends the room for a job may count
 * ({@code engine/docs/operate/rebalancing.md#room-beside-batch-work}). Immutable.
 */
final class EndingWork {
    private static final long NO_END = Long.MAX_VALUE;
    /** A plan counts on work that ends later only if the work that ends within these times is not enough. */
    private static final List<Long> HORIZONS_MS = List.of(600_000L, 3_600_000L, NO_END - 1, NO_END);

    private final List<Ending> endings = new ArrayList<>();

    /** A batch allocation; {@code leftMs} is the time until its limit, or {@link #NO_END}. */
    private record Ending(Allocation row, long leftMs) {}

    private EndingWork() {}

    /** The batch work on all nodes, without the allocations of the job {@code roomFor}. */
    static EndingWork of(StateView view, JobKey roomFor) {
        EndingWork work = new EndingWork();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            work.add(view, ordinal, roomFor);
        }
        return work;
    }

    /** The batch work on one node, without the allocations of the job {@code roomFor}. */
    static EndingWork on(StateView view, String nodeId, JobKey roomFor) {
        EndingWork work = new EndingWork();
        NodeRow node = view.node(nodeId);
        if (node != null) {
            work.add(view, node.ordinal(), roomFor);
        }
        return work;
    }

    /** Whether a move with this reason waits for batch work, and so must keep other jobs from what that work frees. */
    static boolean isAwaitedFor(CodedReason reason) {
        return reason.code().equals(ReasonCode.TARGET_AWAITS_LIMITED_WORK)
                || reason.code().equals(ReasonCode.TARGET_AWAITS_UNLIMITED_WORK);
    }

    /** Whether the job waits for capacity while other work with a time limit runs on the node. */
    static boolean delays(JobKey roomFor, String nodeId, StateView view) {
        return view.blockedEvaluationOf(roomFor) != null
                && !on(view, nodeId, roomFor).limited().isEmpty();
    }

    private void add(StateView view, int ordinal, JobKey roomFor) {
        for (AllocationCursor row = view.liveCursorOn(ordinal); row.next(); ) {
            JobVersion job = view.job(row.job());
            if (job != null && job.spec().type().runsToCompletion() && !roomFor.equals(row.job())) {
                endings.add(new Ending(row.record(), leftMs(row, view)));
            }
        }
    }

    /** The time until the last of these allocations reaches its limit; 0 if none has one. */
    static long lastEndInMs(List<Allocation> rows, StateView view) {
        return rows.stream()
                .mapToLong(row -> leftMs(Objects.requireNonNull(view.cursorAt(row.id())), view))
                .filter(leftMs -> leftMs > 0 && leftMs != NO_END)
                .max()
                .orElse(0);
    }

    private static long leftMs(AllocationCursor row, StateView view) {
        long limitMs = TimeLimits.limitMs(view, row);
        return limitMs == 0 ? NO_END : TimeLimits.dueMs(view, row, limitMs) - view.logTimeMs();
    }

    List<Allocation> all() {
        return within(NO_END);
    }

    /** The allocations that have a time limit. */
    List<Allocation> limited() {
        return within(NO_END - 1);
    }

    /** Ever larger parts of the work, from what ends soon to all of it. No part is empty. */
    List<List<Allocation>> byHorizon() {
        List<List<Allocation>> parts = new ArrayList<>();
        int count = 0;
        for (long horizonMs : HORIZONS_MS) {
            List<Allocation> part = within(horizonMs);
            if (part.size() > count) {
                parts.add(part);
                count = part.size();
            }
        }
        return parts;
    }

    private List<Allocation> within(long horizonMs) {
        return endings.stream()
                .filter(ending -> ending.leftMs <= horizonMs)
                .map(Ending::row)
                .toList();
    }
}
