package dev.steppe.move;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.placement.MoveStatus.State;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.StateReads;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored moves as operators see them. The reason why a move waits for its job or for the pace of its target is
 * derived here, so that the leader need not rewrite thousands of rows when it changes. Used once.
 */
public final class MoveReport {
    private final StateReads state;
    private final Map<String, Integer> arrivingCounts = new HashMap<>(); // by target; look-up only
    private final Map<JobKey, MoveBudget> budgets = new HashMap<>(); // look-up only

    private record Row(Allocation allocation, StoredMove move) {}

    private MoveReport(StateReads state) {
        this.state = state;
    }

    /**
     * All moves whose allocations exist, in their order; those of drains only while they are under way. Reads the
     * allocations of each job with a waiting move.
     */
    public static Map<AllocationId, MoveStatus> of(StateReads state) {
        return new MoveReport(state).all();
    }

    private Map<AllocationId, MoveStatus> all() {
        SortedMap<Long, Row> ordered = new TreeMap<>();
        for (AllocationId id : StoredMove.TABLE.keys(state)) {
            StoredMove move = StoredMove.of(state, id);
            Allocation allocation = state.allocation(id);
            if (move != null && allocation != null) {
                if (!move.terms().isOfDrain() || move.phase().isUnderWay()) {
                    ordered.put(move.position(), new Row(allocation, move));
                }
                arrivingCounts.merge(move.toNodeId(), move.phase().isUnderWay() ? 1 : 0, Integer::sum);
            }
        }
        Map<AllocationId, MoveStatus> all = new LinkedHashMap<>();
        ordered.values().forEach(row -> all.put(row.allocation.id(), statusOf(row.allocation, row.move)));
        return all;
    }

    private MoveStatus statusOf(Allocation row, StoredMove stored) {
        Move move = new Move(row.slot(), row.nodeId(), stored.toNodeId());
        return switch (stored.phase()) {
            case UNTRACKED -> ofUntracked(move, row, stored);
            case WAITING -> ofWaiting(move, row, stored);
            case PLACING_BESIDE, PLACING_INSTEAD, PAIRED, STARTING ->
                new MoveStatus(move, State.MOVING, ReasonCode.NONE.reason());
            case DONE -> new MoveStatus(move, State.DONE, ReasonCode.NONE.reason());
            case FAILED -> new MoveStatus(move, State.FAILED, stored.reason());
            case SKIPPED -> new MoveStatus(move, State.SKIPPED, stored.reason());
        };
    }

    private MoveStatus ofWaiting(Move move, Allocation row, StoredMove stored) {
        JobVersion job = state.job(row.slot().job());
        if (row.isTerminal()) {
            return new MoveStatus(move, State.SKIPPED, ReasonCode.ALLOCATION_ENDED.reason());
        } else if (job == null) {
            return new MoveStatus(move, State.WAITING, ReasonCode.JOB_GONE.reason());
        }
        CodedReason reason = budgets.computeIfAbsent(job.key(), key -> new MoveBudget(state, job))
                .refusalOf(row, stored);
        if (reason == null
                && stored.phase() == Phase.WAITING
                && !stored.reason().isNone()) {
            reason = stored.reason();
        }
        int arrivingCount = arrivingCounts.getOrDefault(stored.toNodeId(), 0);
        if (reason == null && arrivingCount >= StoredMove.PER_TARGET_MAX) {
            reason = ReasonCode.TARGET_BUSY.with(arrivingCount, stored.toNodeId());
        }
        return new MoveStatus(move, State.WAITING, reason == null ? ReasonCode.EARLIER_MOVES_FIRST.reason() : reason);
    }

    private MoveStatus ofUntracked(Move move, Allocation row, StoredMove stored) {
        boolean hasBegun = row.history().transition().migrate();
        if (!stored.reason().isNone()) {
            return new MoveStatus(move, State.SKIPPED, stored.reason());
        } else if (!row.isTerminal()) {
            return hasBegun
                    ? new MoveStatus(move, State.MOVING, ReasonCode.NONE.reason())
                    : ofWaiting(move, row, stored);
        }
        AllocationId nextId = hasBegun ? row.history().next() : null;
        Allocation next = nextId == null ? null : state.allocation(nextId);
        if (next == null) {
            return new MoveStatus(move, State.SKIPPED, ReasonCode.ALLOCATION_ENDED.reason());
        }
        boolean isStarting = !next.isTerminal() && next.status().client() == Allocation.ClientStatus.PENDING;
        return new MoveStatus(
                move,
                isStarting ? State.MOVING : State.DONE,
                next.nodeId().equals(stored.toNodeId())
                        ? ReasonCode.NONE.reason()
                        : ReasonCode.WENT_ELSEWHERE.with(next.nodeId()));
    }
}
