package dev.steppe.move;

import dev.steppe.apply.ApplyTx;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.StateReads;
import java.util.Objects;

/**
 * The decisions on moves that apply makes at level 4; from level 5 on, the leader makes them. This class replays old
 * logs, and never changes.
 */
final class OldMovePolicy {
    private final ApplyTx entry;
    private final StateReads state;
    private final MoveProgress progress;

    OldMovePolicy(ApplyTx entry, MoveProgress progress) {
        this.entry = entry;
        this.progress = progress;
        state = entry.state();
    }

    /** The waiting move once it has begun; unchanged if it cannot begin. */
    StoredMove begun(Allocation row, StoredMove move) {
        if (MoveRules.obstacle(state, row, true) != null) {
            return move;
        }
        boolean startsFirst = Disruption.startsFirst(state, row);
        return mayBegin(row, move, startsFirst)
                ? move.in(startsFirst ? Phase.PLACING_BESIDE : Phase.PLACING_INSTEAD)
                        .holdingRoom(true)
                : move;
    }

    /** Whether the job can spare the movable allocation now, and no outage follows that the request does not allow. */
    private boolean mayBegin(Allocation row, StoredMove move, boolean startsFirst) {
        JobVersion job = Objects.requireNonNull(state.job(row.slot().job()));
        OldDisruptionBudget budget = new OldDisruptionBudget(state, job, id -> false);
        return budget.allowsMove(row)
                && (startsFirst || move.terms().allowsOutage() || budget.servingCountBeside(row) > 0);
    }

    /** Settles a move that has no successor yet. */
    void settlePlacing(Allocation row, StoredMove move) {
        entry.spend(state.allocationCountOf(row.slot().job()) / ApplyTx.READS_PER_STEP);
        boolean isPaced = !move.terms().isForced();
        CodedReason obstacle = MoveRules.obstacleOfJob(state, row, isPaced);
        CodedReason reason = obstacle == null ? MoveRules.obstacleOfNode(state, row) : obstacle;
        if (reason != null) {
            progress.put(row.id(), isPaced ? move.in(Phase.WAITING) : move.in(Phase.SKIPPED, reason));
        } else if (isPaced && !mayBegin(row, move, move.phase() == Phase.PLACING_BESIDE)) {
            progress.put(row.id(), move.in(Phase.WAITING));
        }
    }

    void settlePair(Allocation row, StoredMove move) {
        Allocation successor = Successor.of(state, row);
        JobVersion job = state.job(row.slot().job());
        CodedReason fault = Successor.faultOf(state, successor);
        if (successor == null || fault != null) {
            progress.giveUp(row, move.in(Phase.FAILED, Objects.requireNonNull(fault)));
        } else if (job == null || job.stopped() || MoveProgress.isUnwanted(row)) {
            progress.giveUp(row, move.in(Phase.SKIPPED, ReasonCode.ALLOCATION_ENDED.reason()));
        } else if (!row.origin().isOf(job)) {
            progress.giveUp(row, move.in(Phase.WAITING));
        } else if (MoveProgress.isLeaving(successor) || MoveRules.isDraining(state, successor)) {
            progress.giveUp(row, move.in(Phase.SKIPPED, ReasonCode.SUCCESSOR_LEAVING.with(successor.nodeId())));
        } else if (Successor.isHealthy(state, successor)) {
            progress.handOver(row, move.in(Phase.DONE));
        } else if (progress.isGone(row)) {
            progress.handOver(row, move.in(Phase.STARTING));
        }
    }

    void settleStarting(Allocation row, StoredMove move) {
        Allocation successor = Successor.of(state, row);
        CodedReason fault = Successor.faultOf(state, successor);
        if (successor != null && Successor.isHealthy(state, successor)) {
            progress.put(row.id(), move.in(Phase.DONE));
        } else if (successor != null && Successor.isStopped(successor)) {
            progress.put(row.id(), move.in(Phase.SKIPPED, Successor.stopOf(successor)));
        } else if (fault != null) {
            progress.failStarting(row, move, fault);
        }
    }
}
