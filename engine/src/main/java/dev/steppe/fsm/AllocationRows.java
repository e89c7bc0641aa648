package dev.steppe.fsm;

import dev.steppe.base.Invariant;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.StopCause;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.move.StoredMove;
import dev.steppe.reconcile.Losses;
import dev.steppe.state.AllocationEdit;
import dev.steppe.state.table.AllocationDraft;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the allocations that one entry stops, disconnects or reconnects
 * ({@code engine/docs/reference/allocations.md#client-reports}).
 */
final class AllocationRows {
    private AllocationRows() {}

    /** The row with that id, which must exist because a verified plan or the state itself refers to it. */
    static AllocationEdit named(EntryTx entry, AllocationId id) {
        AllocationEdit row = entry.state().editAllocation(id);
        if (row == null) {
            throw Invariant.broken("a verified plan names an allocation that does not exist", id.toString());
        }
        return row;
    }

    /** Writes the draft of {@code row}, and releases the volumes that the allocation no longer uses. */
    static void write(EntryTx entry, AllocationEdit row) {
        boolean usedVolumes = VolumeClaims.usesVolumes(entry, row);
        row.write();
        if (entry.state().hasMoves()) {
            entry.noteMoves(row.job());
        }
        if (usedVolumes && !VolumeClaims.usesVolumes(entry, row)) {
            VolumeClaims.release(entry, row);
        }
    }

    /** Stops the allocation for the reason of {@code stop}; {@code followUpEvalId}: 0 = none. */
    static void stop(EntryTx entry, AllocationEdit row, Plan.Stop stop, long followUpEvalId) {
        if (row.isOverdue() && stop.lost()) {
            TimeLimits.end(entry, row);
            return;
        }
        Allocation.Status before = row.status();
        // The node is down, so its client cannot report how the allocation ended.
        boolean isLostNow = stop.lost() && !before.client().isTerminal();
        StopCause cause = causeOf(entry, row, stop.reason());
        AllocationDraft draft = row.draft(entry.index());
        if (isLostNow || followUpEvalId != 0) {
            History history = isLostNow && !row.isServerTerminal() ? withLoss(entry, row) : row.history();
            // The wait for a silent shutdown is over, and must not restart as the wait for a lost allocation.
            boolean hasWaited = row.isServerTerminal() && entry.state().follows(ApplyRule.SILENT_SHUTDOWNS_ARE_AWAITED);
            draft.history(history.withStates(
                    isLostNow ? withServerState(entry, history, ClientStatus.LOST) : history.states(),
                    followUpEvalId == 0 && !hasWaited ? history.followUpEvalId() : followUpEvalId));
        }
        // The modify time of a failed allocation stays: the delay of its replacement depends on it.
        if (!before.client().isTerminal()) {
            draft.modifyTimeMs(entry.nowMs());
        }
        // An allocation that was already stopped and is now lost keeps its first cause: it is not replaced.
        draft.status(Allocation.Status.of(
                row.isServerTerminal() ? before.desired() : DesiredStatus.STOP,
                isLostNow ? ClientStatus.LOST : before.client(),
                before.health(),
                row.isServerTerminal() ? before.description() : cause.spelling()));
        write(entry, row);
    }

    /** The cause to store for a stop. Stopping an allocation that has already ended does not change its outcome. */
    private static StopCause causeOf(EntryTx entry, AllocationEdit row, Plan.StopReason reason) {
        if (row.isTerminal() && entry.state().follows(ApplyRule.ALLOCATIONS_HAVE_OUTCOMES)) {
            if (row.status().cause() != StopCause.NONE) {
                return row.status().cause();
            } else if (row.hasSucceeded()) {
                return StopCause.AFTER_SUCCESS;
            }
        }
        return reason == Plan.StopReason.MIGRATING && entry.state().follows(ApplyRule.MIGRATIONS_NAME_THEIR_CAUSE)
                ? migrationOf(entry, row)
                : reason.cause();
    }

    /** Stops a live allocation as lost, although its node is not down. */
    static void abandon(EntryTx entry, AllocationEdit row) {
        History history = withLoss(entry, row);
        row.draft(entry.index())
                .history(history.withStates(
                        withServerState(entry, history, ClientStatus.LOST), history.followUpEvalId()))
                .modifyTimeMs(entry.nowMs())
                .status(Allocation.Status.of(
                        DesiredStatus.STOP, ClientStatus.LOST, row.status().health(), StopCause.ABANDONED));
        write(entry, row);
    }

    /**
     * Stops the successor of a move whose predecessor keeps running. No loss is counted, as nothing replaces the
     * successor.
     */
    static void giveUp(EntryTx entry, AllocationEdit row, boolean isLost) {
        Allocation.Status before = row.status();
        History history = row.history();
        AllocationDraft draft = row.draft(entry.index());
        if (isLost) {
            draft.history(history.withStates(withServerState(entry, history, ClientStatus.LOST), 0));
        }
        ClientStatus client = isLost ? ClientStatus.LOST : before.client();
        draft.modifyTimeMs(entry.nowMs())
                .status(Allocation.Status.of(DesiredStatus.STOP, client, before.health(), StopCause.MOVE_GIVEN_UP));
        write(entry, row);
    }

    /** The history of a live allocation that is about to be lost, with that loss counted. */
    private static History withLoss(EntryTx entry, AllocationEdit row) {
        History history = row.history();
        JobVersion job = entry.state().follows(ApplyRule.LOSSES_ARE_BOUNDED)
                ? entry.state().job(row.job())
                : null;
        return job == null || Losses.boundOf(job, row.group()) == 0
                ? history
                : history.withTracker(history.tracker().withLossCount(Losses.countAfterLoss(job, row.record())));
    }

    /**
     * The cause of a migration: a drain, a move or a request. A past drain counts too, because a drain that reaches its
     * deadline may end before the plans that stop its last allocations.
     */
    private static StopCause migrationOf(EntryTx entry, AllocationEdit row) {
        NodeRow node = entry.state().node(row.nodeId());
        if (node != null && node.eligibility() == NodeRow.Eligibility.DRAINING) {
            return StopCause.DRAINED;
        } else if (MovesUnderWay.of(entry.state(), row.id()) != null
                || StoredMove.untrackedOf(entry.state(), row.id()) != null) {
            return StopCause.MOVED;
        }
        boolean wasDrained = node != null && node.wasDrainedSince(row.history().createTimeMs());
        return wasDrained ? StopCause.DRAINED : StopCause.REQUESTED;
    }

    /**
     * Evicts a live allocation for the placement {@code by}, which is null if the cause is that the node has shrunk.
     */
    static void evict(EntryTx entry, AllocationEdit row, @Nullable AllocationId by) {
        StopCause cause = by == null ? StopCause.NODE_SHRUNK : StopCause.PREEMPTED;
        History history = row.history();
        row.draft(entry.index())
                .history(history.withSuccessor(history.next(), by))
                .modifyTimeMs(entry.nowMs())
                .status(Allocation.Status.of(
                        DesiredStatus.EVICT, row.status().client(), row.status().health(), cause));
        write(entry, row);
    }

    /**
     * Ends an allocation that is shutting down although its client has not reported its end, and frees what it holds.
     */
    static void endShutdown(EntryTx entry, AllocationEdit row, ClientStatus client) {
        endShutdown(entry, row, client, entry.nowMs());
    }

    /**
     * Ends a shutdown without a report from the client. If the allocation is lost, the loss is dated {@code lostAtMs}.
     */
    static void endShutdown(EntryTx entry, AllocationEdit row, ClientStatus client, long lostAtMs) {
        if (row.isOverdue()) {
            TimeLimits.end(entry, row);
            return;
        }
        AllocationDraft draft = row.draft(entry.index());
        if (client == ClientStatus.LOST) {
            History history = row.history();
            draft.history(history.withStates(withServerState(history, client, lostAtMs), history.followUpEvalId()));
        }
        draft.status(withClient(row.status(), client)).modifyTimeMs(entry.nowMs());
        write(entry, row);
    }

    /**
     * Records a client status that the server sets: unknown while the node is disconnected, and the client's own status
     * once it has reconnected.
     */
    static void putServerState(EntryTx entry, AllocationEdit row, ClientStatus client, long followUpEvalId) {
        History history = row.history();
        row.draft(entry.index())
                .history(history.withStates(withServerState(entry, history, client), followUpEvalId))
                .modifyTimeMs(entry.nowMs())
                .status(withClient(row.status(), client));
        row.write();
    }

    /** Replaces the allocation's history. Its status and the time of a failure are unchanged. */
    static void putHistory(EntryTx entry, AllocationEdit row, History history) {
        row.draft(entry.index()).history(history);
        row.write();
    }

    /** Adds {@code transition} to the transitions that are requested for the allocation. */
    static void request(EntryTx entry, AllocationEdit row, History.Transition transition) {
        History.Transition requested = row.transition().and(transition);
        if (!requested.equals(row.transition())) {
            putHistory(entry, row, row.history().withTransition(requested));
        }
    }

    private static Allocation.Status withClient(Allocation.Status status, ClientStatus client) {
        return Allocation.Status.of(status.desired(), client, status.health(), status.description());
    }

    private static List<History.ServerState> withServerState(EntryTx entry, History history, ClientStatus client) {
        return withServerState(history, client, entry.nowMs());
    }

    private static List<History.ServerState> withServerState(History history, ClientStatus client, long atMs) {
        List<History.ServerState> states = new ArrayList<>(history.states());
        states.add(new History.ServerState(client, atMs));
        return states;
    }
}
