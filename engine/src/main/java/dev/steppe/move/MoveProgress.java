package dev.steppe.move;

import dev.steppe.apply.ApplyTx;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Takes the moves that are under way from phase to phase ({@code engine/docs/internals/moves.md}).
 *
 * <p>An entry notes each job that it evaluates, plans or has a report on, and this class looks at the moves of these
 * jobs after the command. So a predecessor is stopped by the very entry that shows its successor healthy, and no state
 * has a pair with an ended, lost, marked or outdated member: planners need no rule for these.
 */
public final class MoveProgress {
    private static final History.Transition FORCE_RESCHEDULE = new History.Transition(false, true, true, false);

    private final ApplyTx entry;
    private final StateTx state;
    private final JobKey key;

    MoveProgress(ApplyTx entry, JobKey key) {
        this.entry = entry;
        this.key = key;
        state = entry.state();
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
        } else if (move.phase() == Phase.PAIRED) {
            settlePair(row, move);
        } else {
            settleStarting(row, move);
        }
    }

    private @Nullable Allocation successorOf(Allocation row) {
        AllocationId next = row.history().next();
        return next == null ? null : state.allocation(next);
    }

    private void settlePlacing(Allocation row, StoredMove move) {
        Allocation successor = successorOf(row);
        if (successor != null
                && successor.createIndex() == entry.index()
                && successor.nodeId().equals(move.toNodeId())) {
            put(row.id(), move.in(row.isTerminal() ? Phase.STARTING : Phase.PAIRED));
            settle(row.id()); // A later plan of the entry may have evicted the successor.
            return;
        }
        entry.spend(state.allocationCountOf(key) / ApplyTx.READS_PER_STEP);
        boolean isPaced = !move.terms().isForced();
        CodedReason obstacle = MoveRules.obstacleOfJob(state, row, isPaced);
        CodedReason reason = obstacle == null ? obstacleOfNode(row) : obstacle;
        if (reason != null) {
            put(row.id(), isPaced ? move.in(Phase.WAITING) : move.in(Phase.SKIPPED, reason));
        } else if (isPaced && !MoveRules.mayBegin(state, row, move, move.phase() == Phase.PLACING_BESIDE)) {
            put(row.id(), move.in(Phase.WAITING));
        }
    }

    private @Nullable CodedReason obstacleOfNode(Allocation row) {
        if (!isConnected(row)) {
            return ReasonCode.SOURCE_NOT_READY.reason();
        }
        return DisconnectTimeouts.hasToReconnect(row) ? ReasonCode.NOT_RECONNECTED.reason() : null;
    }

    private void settlePair(Allocation row, StoredMove move) {
        Allocation successor = successorOf(row);
        JobVersion job = state.job(key);
        CodedReason fault = faultOf(successor);
        if (successor == null || fault != null) {
            giveUp(row, move.in(Phase.FAILED, Objects.requireNonNull(fault)));
        } else if (job == null || job.stopped() || isUnwanted(row)) {
            giveUp(row, move.in(Phase.SKIPPED, ReasonCode.ALLOCATION_ENDED.reason()));
        } else if (!row.origin().isOf(job)) {
            giveUp(row, move.in(Phase.WAITING)); // It begins again if the update leaves the allocation in place.
        } else if (isLeaving(successor) || isDraining(successor)) {
            giveUp(row, move.in(Phase.SKIPPED, ReasonCode.SUCCESSOR_LEAVING.with(successor.nodeId())));
        } else if (isHealthy(successor) || row.isTerminal() || !isConnected(row) || isLeaving(row)) {
            stop(row, false);
            put(row.id(), move.in(isHealthy(successor) ? Phase.DONE : Phase.STARTING));
            evaluate();
        }
    }

    /** The predecessor is gone. So a successor that fails is replaced at once, even if its job never reschedules. */
    private void settleStarting(Allocation row, StoredMove move) {
        Allocation successor = successorOf(row);
        CodedReason fault = faultOf(successor);
        if (successor != null && isHealthy(successor)) {
            put(row.id(), move.in(Phase.DONE));
        } else if (successor != null
                && successor.status().desired() == Allocation.DesiredStatus.STOP
                && !isLost(successor)) {
            put(
                    row.id(),
                    move.in(
                            Phase.SKIPPED,
                            ReasonCode.SUCCESSOR_STOPPED.with(successor.status().codedReason())));
        } else if (fault != null) {
            put(row.id(), move.in(Phase.FAILED, fault));
            if (successor != null
                    && successor.status().client() == ClientStatus.FAILED
                    && !move.terms().isForced()) {
                entry.request(successor.id(), FORCE_RESCHEDULE);
                evaluate();
            }
        }
    }

    /** Why the successor will not become healthy; null if it may. */
    private @Nullable CodedReason faultOf(@Nullable Allocation successor) {
        if (successor == null || isLost(successor) || !isConnected(successor)) {
            return ReasonCode.SUCCESSOR_LOST.reason();
        } else if (successor.status().desired() == Allocation.DesiredStatus.EVICT) {
            return ReasonCode.SUCCESSOR_EVICTED.reason();
        } else if (successor.status().client().isTerminal()) {
            String message = state.reportMessage(successor.id());
            boolean hasFailed = successor.status().client() == ClientStatus.FAILED;
            return message.isEmpty()
                    ? (hasFailed ? ReasonCode.SUCCESSOR_FAILED : ReasonCode.SUCCESSOR_ENDED).reason()
                    : (hasFailed ? ReasonCode.SUCCESSOR_FAILED_WITH : ReasonCode.SUCCESSOR_ENDED_WITH).with(message);
        } else if (successor.isTerminal()) {
            return ReasonCode.SUCCESSOR_STOPPED.with(successor.status().codedReason());
        }
        return successor.status().health() == Health.UNHEALTHY ? ReasonCode.SUCCESSOR_UNHEALTHY.reason() : null;
    }

    /** Nobody judges the health of work that runs to completion. */
    private boolean isHealthy(Allocation successor) {
        JobVersion job = state.job(key);
        boolean isRunning = !successor.isTerminal() && successor.status().client() == ClientStatus.RUNNING;
        return (job != null && job.spec().type().runsToCompletion())
                ? isRunning || successor.hasSucceeded()
                : isRunning && successor.status().health() == Health.HEALTHY;
    }

    private static boolean isLost(Allocation row) {
        return row.status().endedAs(Allocation.Outcome.LOST);
    }

    private static boolean isUnwanted(Allocation row) {
        return row.status().cause() == StopCause.NOT_NEEDED;
    }

    /** Whether the deadline of a drain or an operator has told it to leave. A mark to reschedule awaits its failure. */
    private static boolean isLeaving(Allocation row) {
        return row.history().transition().migrate();
    }

    private boolean isDraining(Allocation row) {
        NodeRow node = state.node(row.nodeId());
        return node != null && node.eligibility() == NodeRow.Eligibility.DRAINING;
    }

    private boolean isConnected(Allocation row) {
        NodeRow node = state.node(row.nodeId());
        return node != null && node.status() != NodeStatus.DOWN && node.status() != NodeStatus.DISCONNECTED;
    }

    /** Ends a move whose successor is placed, and has not become healthy in time. */
    void fail(AllocationId id, CodedReason reason) {
        settle(id); // An operator may have declared it healthy.
        StoredMove move = MovesUnderWay.of(state, id);
        Allocation row = state.allocation(id);
        if (move == null || row == null) {
            return;
        }
        if (move.phase() == Phase.PAIRED) {
            giveUp(row, move.in(Phase.FAILED, reason));
        } else if (move.phase() == Phase.STARTING) {
            put(row.id(), move.in(Phase.FAILED, reason));
        }
    }

    /** Stops the successor of a pair, and leaves the predecessor as if it had never had one. */
    private void giveUp(Allocation row, StoredMove after) {
        Allocation successor = successorOf(row);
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
            entry.stopMoved(row.id(), isGivenUp, !isConnected(row) && !row.isTerminal());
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

    /** Stores a move of the job. A plan places one successor, so each move that awaits one gets an evaluation. */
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
