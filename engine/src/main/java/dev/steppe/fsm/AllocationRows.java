package dev.steppe.fsm;

import dev.steppe.base.Invariant;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the changed rows of allocations that one entry stops, disconnects or reconnects
 * ({@code engine/docs/reference/allocations.md#client-reports}).
 */
final class AllocationRows {
    private AllocationRows() {}

    /** The row with that id, which must exist because a verified plan refers to it. */
    static Allocation named(EntryTx entry, AllocationId id) {
        Allocation row = entry.state().allocation(id);
        if (row == null) {
            throw Invariant.broken("a verified plan names an allocation that is not there", id.toString());
        }
        return row;
    }

    /** The stopped allocation; {@code isLost} if its node is down, so that its client cannot report how it ended. */
    static Allocation ended(
            EntryTx entry,
            Allocation row,
            DesiredStatus desired,
            String description,
            boolean isLost,
            long followUpEvalId) {
        Allocation.Status before = row.status();
        boolean isLostNow = isLost && !before.client().isTerminal();
        Allocation.Status status = Allocation.Status.of(
                desired, isLostNow ? ClientStatus.LOST : before.client(), before.health(), description);
        History history = row.history()
                .withStates(
                        isLostNow
                                ? withServerState(entry, row, ClientStatus.LOST)
                                : row.history().states(),
                        followUpEvalId == 0 ? row.history().followUpEvalId() : followUpEvalId);
        // The modify time of a failed allocation stays: the delay of its replacement depends on it.
        History after = before.client().isTerminal() ? history : touched(history, entry.nowMs());
        return row.with(row.origin(), status, after, entry.index());
    }

    /**
     * Ends an allocation that is shutting down although its client has not reported its end, and frees what it holds.
     */
    static void endShutdown(EntryTx entry, Allocation row, ClientStatus client) {
        History history = client == ClientStatus.LOST
                ? row.history()
                        .withStates(
                                withServerState(entry, row, client),
                                row.history().followUpEvalId())
                : row.history();
        Allocation ended = row.with(
                row.origin(), withClient(row.status(), client), touched(history, entry.nowMs()), entry.index());
        entry.state().putAllocation(ended);
        VolumeClaims.releaseAfter(entry, row, ended);
    }

    /** The allocation on a disconnected node: unknown until it reconnects or is lost. */
    static Allocation disconnected(EntryTx entry, Allocation row, long followUpEvalId) {
        History history = row.history().withStates(withServerState(entry, row, ClientStatus.UNKNOWN), followUpEvalId);
        return row.with(
                row.origin(),
                withClient(row.status(), ClientStatus.UNKNOWN),
                touched(history, entry.nowMs()),
                entry.index());
    }

    /** The allocation after its node reconnected: its status is again the one that the client reports. */
    static Allocation reconnected(EntryTx entry, Allocation row) {
        History history = row.history()
                .withStates(withServerState(entry, row, row.status().client()), 0);
        return row.with(row.origin(), row.status(), touched(history, entry.nowMs()), entry.index());
    }

    /** The same with another history; status and time of a failure stay. */
    static Allocation with(EntryTx entry, Allocation row, History history) {
        return row.with(row.origin(), row.status(), history, entry.index());
    }

    /** The same history with {@code nowMs} as its modify time. */
    static History touched(History history, long nowMs) {
        return history.withTasks(history.tasks(), nowMs);
    }

    /** The same status with another client status. */
    static Allocation.Status withClient(Allocation.Status status, ClientStatus client) {
        return Allocation.Status.of(status.desired(), client, status.health(), status.description());
    }

    private static List<History.ServerState> withServerState(EntryTx entry, Allocation row, ClientStatus client) {
        List<History.ServerState> states = new ArrayList<>(row.history().states());
        states.add(new History.ServerState(client, entry.nowMs()));
        return states;
    }
}
