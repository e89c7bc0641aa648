package dev.steppe.move;

import dev.steppe.apply.ApplyTx;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the phases of the moves that are under way ({@code engine/docs/internals/moves.md#what-apply-does}).
 *
 * <p>The leader decides when a move begins, is done and is given up. Two changes cannot wait for it, because a planner
 * may read the very next state: that a plan has placed the successor, and that one allocation of a pair has ended, is
 * lost or must leave. An entry notes each job that it evaluates, plans or has a report on, and this class looks at the
 * moves of these jobs after the command. So every pair in a state has two live allocations, and planners need no rule
 * for any other pair.
 */
public final class MoveProgress {
    private static final History.Transition FORCE_RESCHEDULE = new History.Transition(false, true, true, false);

    private final ApplyTx entry;
    private final StateTx state;
    private final JobKey key;
    /** The policy by which apply decides below level 5; null if the leader decides. */
    private final @Nullable OldMovePolicy old;

    MoveProgress(ApplyTx entry, JobKey key) {
        this.entry = entry;
        this.key = key;
        state = entry.state();
        old = state.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET) ? null : new OldMovePolicy(entry, this);
    }

    /** Called after the command of each entry. */
    public static void settle(ApplyTx entry) {
        List<JobKey> jobs = entry.takeNotedMoves();
        for (int i = 0; i < jobs.size(); i++) {
            MoveProgress progress = new MoveProgress(entry, jobs.get(i));
            MovesUnderWay.idsOf(entry.state(), jobs.get(i)).forEach(progress::settle);
        }
    }

    private void settle(AllocationId id) {
        StoredMove move = MovesUnderWay.of(state, id);
        Allocation row = state.allocation(id);
        if (move == null || row == null) {
            index(id, false);
        } else if (move.phase().isPlacing()) {
            settlePlacing(row, move);
        } else if (old != null && move.phase() == Phase.PAIRED) {
            old.settlePair(row, move);
        } else if (old != null) {
            old.settleStarting(row, move);
        } else if (move.phase() == Phase.PAIRED) {
            settlePair(row, move);
        }
    }

    private void settlePlacing(Allocation row, StoredMove move) {
        Allocation successor = Successor.of(state, row);
        if (successor != null
                && successor.createIndex() == entry.index()
                && successor.nodeId().equals(move.toNodeId())) {
            // A predecessor that has failed meanwhile is stopped by the rule for pairs.
            boolean isStopped = old == null ? row.isServerTerminal() : row.isTerminal();
            put(row.id(), move.in(isStopped ? Phase.STARTING : Phase.PAIRED));
            settle(row.id()); // A later plan of the entry may have evicted the successor.
        } else if (old != null) {
            old.settlePlacing(row, move);
        }
    }

    /** Settles a pair. If one of its allocations is gone, the other gets the name. */
    private void settlePair(Allocation row, StoredMove move) {
        Allocation successor = Successor.of(state, row);
        JobVersion job = state.job(key);
        CodedReason end = Successor.endOf(state, successor);
        if (job == null || job.stopped() || isUnwanted(row)) {
            giveUp(row, move.in(Phase.SKIPPED, ReasonCode.ALLOCATION_ENDED.reason()));
        } else if (successor == null || end != null) {
            giveUp(row, move.in(Phase.FAILED, Objects.requireNonNull(end)));
        } else if (isLeaving(successor)) {
            giveUp(row, move.in(Phase.SKIPPED, ReasonCode.SUCCESSOR_LEAVING.with(successor.nodeId())));
        } else if (isGone(row)) {
            handOver(row, move.in(Phase.STARTING));
        }
    }

    static boolean isUnwanted(Allocation row) {
        return row.status().cause() == StopCause.NOT_NEEDED;
    }

    /**
     * Whether the deadline of a drain or an operator has marked the allocation to migrate. A mark to reschedule does
     * not count, as it waits for a failure.
     */
    static boolean isLeaving(Allocation row) {
        return row.history().transition().migrate();
    }

    boolean isGone(Allocation row) {
        return row.isTerminal() || !Successor.isConnected(state, row) || isLeaving(row);
    }

    /**
     * The waiting move in the phase that the leader has chosen. The move is unchanged if its allocation has ended or is
     * moving by now, or no longer has to stop first.
     */
    StoredMove begun(Allocation row, StoredMove move, Phase phase) {
        if (old != null) {
            return old.begun(row, move);
        }
        return isGone(row)
                        || MovesUnderWay.isIn(Phase.PAIRED, state, row.previous())
                        || (phase == Phase.PLACING_INSTEAD && Disruption.startsFirst(state, row))
                ? move
                : move.in(phase).holdingRoom(true);
    }

    /** Ends a move as done, if its successor is still healthy. */
    void finish(Allocation row, StoredMove move) {
        if (!hasHealthySuccessor(row)) {
            return;
        } else if (move.phase() == Phase.PAIRED) {
            handOver(row, move.in(Phase.DONE));
        } else if (move.phase() == Phase.STARTING) {
            put(row.id(), move.in(Phase.DONE));
        }
    }

    private boolean hasHealthySuccessor(Allocation row) {
        Allocation successor = Successor.of(state, row);
        return successor != null && Successor.isHealthy(state, successor);
    }

    /** Ends a move as failed, unless its successor has become healthy by now. */
    void fail(AllocationId id, CodedReason reason) {
        settle(id); // An operator may have declared it healthy.
        StoredMove move = MovesUnderWay.of(state, id);
        Allocation row = state.allocation(id);
        if (move == null || row == null || hasHealthySuccessor(row)) {
            return;
        }
        if (move.phase() == Phase.PAIRED) {
            giveUp(row, move.in(Phase.FAILED, reason));
        } else if (move.phase() == Phase.STARTING) {
            failStarting(row, move, reason);
        }
    }

    /**
     * Fails a move whose predecessor is already gone. A successor that has failed is replaced at once, even if its job
     * never reschedules.
     */
    void failStarting(Allocation row, StoredMove move, CodedReason reason) {
        Allocation successor = Successor.of(state, row);
        put(row.id(), move.in(Phase.FAILED, reason));
        if (successor != null
                && successor.status().client() == ClientStatus.FAILED
                && !move.terms().isForced()) {
            entry.request(successor.id(), FORCE_RESCHEDULE);
            evaluate();
        }
    }

    /**
     * Skips a move whose successor is already placed. Without a reason, a pair is dissolved instead, and the move waits
     * to begin again.
     */
    void withdraw(Allocation row, StoredMove move, CodedReason reason) {
        if (move.phase() == Phase.PAIRED) {
            giveUp(row, move.in(reason.isNone() ? Phase.WAITING : Phase.SKIPPED, reason));
        } else if (move.phase() == Phase.STARTING && !reason.isNone()) {
            put(row.id(), move.in(Phase.SKIPPED, reason));
        }
    }

    /** Stops the predecessor of a pair, so that the successor has the name. */
    void handOver(Allocation row, StoredMove after) {
        stop(row, false);
        put(row.id(), after);
        evaluate();
    }

    /** Stops the successor of a pair, and leaves the predecessor as if it had never had a successor. */
    void giveUp(Allocation row, StoredMove after) {
        Allocation successor = Successor.of(state, row);
        if (successor != null) {
            stop(successor, true);
        }
        History history = row.history();
        entry.putHistory(row.id(), history.withSuccessor(null, history.preemptedBy()));
        put(row.id(), after);
        evaluate();
    }

    private void stop(Allocation row, boolean isGivenUp) {
        if (!row.isServerTerminal()) {
            entry.stopMoved(row.id(), isGivenUp, !Successor.isConnected(state, row) && !row.isTerminal());
        }
    }

    /** Refuses the plans that were made on earlier states of the job, and has it planned again. */
    private void evaluate() {
        JobVersion job = state.job(key);
        if (job != null) {
            state.putPlacementIndex(key, entry.index());
            if (entry.evaluationsLeft() > 0) { // Otherwise the sweep finds the job.
                entry.createEvaluation(job, Evaluation.Trigger.ALLOC_STOP, 0, 0);
            }
        }
    }

    /**
     * Stores a move of the job. A plan places one successor, so each move that awaits a successor gets an evaluation.
     */
    void put(AllocationId id, StoredMove move) {
        StoredMove before = MovesUnderWay.of(state, id);
        MoveCommands.put(entry, id, move);
        if ((before != null) != move.phase().isUnderWay()) {
            index(id, before == null);
        }
        boolean wasPlacing = before != null && before.phase().isPlacing();
        if (wasPlacing != move.phase().isPlacing()
                && MovesUnderWay.ofJob(state, key).next() != null) {
            evaluate();
        }
    }

    private void index(AllocationId id, boolean isUnderWay) {
        List<AllocationId> ids = new ArrayList<>(MovesUnderWay.idsOf(state, key));
        ids.remove(id);
        if (isUnderWay) {
            ids.add(id);
        }
        String storedKey = MovesUnderWay.TABLE.storedKey(key);
        if (ids.isEmpty()) {
            state.dropKeyValue(storedKey, entry.index());
        } else {
            state.putKeyValue(storedKey, MovesUnderWay.TABLE.values().encode(ids), entry.index());
        }
    }
}
