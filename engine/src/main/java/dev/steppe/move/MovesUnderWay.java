package dev.steppe.move;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.StopCause;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.reconcile.JobMoves;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the moves of a job that are {@linkplain Phase#isUnderWay under way}. In a region that has none, no method reads
 * a row or allocates. Stateless, any thread.
 */
public final class MovesUnderWay {
    /**
     * The moving allocations of each job, in the order in which their moves began. Apply deletes a row with its last
     * move.
     */
    public static final KeyValueTable<JobKey, List<AllocationId>> TABLE = new KeyValueTable<>(
            VerifyView.MOVING_PREFIX,
            KeyCodec.JOB,
            RowCodec.json(
                    1,
                    ids -> new JsonFields()
                            .putUnlessEmpty(
                                    "Allocations",
                                    ids.stream().map(AllocationId::toString).toList()),
                    fields -> fields.texts("Allocations").stream()
                            .map(StoredMove::idOf)
                            .filter(Objects::nonNull)
                            .toList()),
            (state, job, row) -> state.allocationCountOf(job) == 0);

    private MovesUnderWay() {}

    /** The allocations of the job that move. */
    public static List<AllocationId> idsOf(VerifyView state, JobKey job) {
        KeyValue row = state.hasMoves() ? state.keyValue(TABLE.storedKey(job)) : null;
        try {
            return row == null ? List.of() : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return List.of();
        }
    }

    /** The move of the allocation if it is under way; otherwise null. */
    public static @Nullable StoredMove of(VerifyView state, @Nullable AllocationId id) {
        StoredMove move = id != null && state.hasMoves() ? StoredMove.of(state, id) : null;
        return move != null && move.phase().isUnderWay() ? move : null;
    }

    /** Whether the allocation has a move in this phase, which is one of those under way. */
    public static boolean isIn(Phase phase, VerifyView state, @Nullable AllocationId id) {
        StoredMove move = of(state, id);
        return move != null && move.phase() == phase;
    }

    /** Whether the live allocation is a successor that runs beside its predecessor. */
    public static boolean isOnTrial(VerifyView state, AllocationCursor row) {
        return state.hasMoves() && isIn(Phase.PAIRED, state, row.previous());
    }

    /** Whether the allocation is or was the successor in a move, and its predecessor has kept the name. */
    public static boolean isSpare(VerifyView state, AllocationCursor row) {
        if (row.status().desired() != Allocation.DesiredStatus.EVICT) {
            return row.status().cause() == StopCause.MOVE_GIVEN_UP || (!row.isTerminal() && isOnTrial(state, row));
        }
        AllocationId previousId = row.previous();
        Allocation previous = previousId == null ? null : state.allocation(previousId);
        return previous != null && !previous.isTerminal() && previous.history().next() == null;
    }

    /** The moves of the job, as its reconciler and its budget need them. */
    public static JobMoves ofJob(VerifyView state, JobKey job) {
        List<AllocationId> ids = idsOf(state, job);
        if (ids.isEmpty()) {
            return JobMoves.NONE;
        }
        Set<AllocationId> leaving = new HashSet<>();
        List<JobMoves.Pair> pairs = new ArrayList<>();
        JobMoves.Next next = null;
        for (AllocationId id : ids) {
            StoredMove move = of(state, id);
            Allocation row = state.allocation(id);
            if (move == null || row == null || row.isTerminal()) {
                continue;
            }
            leaving.add(id);
            AllocationId successor = row.history().next();
            if (move.phase() == Phase.PAIRED && successor != null) {
                pairs.add(new JobMoves.Pair(successor, row.slot().group(), row.nodeId(), move.toNodeId()));
            } else if (move.phase().isPlacing() && next == null) {
                next = nextOf(state, row, move);
            }
        }
        return new JobMoves(leaving, pairs, next);
    }

    private static JobMoves.Next nextOf(VerifyView state, Allocation row, StoredMove move) {
        JobVersion job = state.job(row.slot().job());
        TaskGroup group =
                job == null ? null : job.spec().group(row.slot().group()).orElse(null);
        int lackingMax = job == null || group == null ? 0 : move.terms().lackingMax(job.spec(), group);
        return new JobMoves.Next(
                row, move.toNodeId(), move.phase() == Phase.PLACING_BESIDE, move.holdsRoom(), lackingMax);
    }
}
