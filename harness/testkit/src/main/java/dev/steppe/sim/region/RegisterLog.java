package dev.steppe.sim.region;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated log of one region as an atomic register: an entry is committed and applied in one step, in the order
 * of proposals, some time after its proposal. The state machine is the production class. Entries that are in flight
 * when their leader is lost are committed up to a certain one, and lost after it.
 */
final class RegisterLog {
    /** Receives every entry after it was applied. */
    interface Observer {
        void applied(Command command, StateView before, StateView after);
    }

    /** An entry that is not committed yet. */
    private record Proposal(DirectBuffer bytes, long term, long dueMs, ProposalListener<CommandOutcome> listener) {}

    /** An entry as a second replica would apply it. */
    private record Applied(DirectBuffer bytes, long term, long logTimeMs) {}

    private final EntryPosition position = new EntryPosition();
    private final CommandCodec codec = new CommandCodec();
    private final ArrayDeque<Proposal> inFlight = new ArrayDeque<>();
    private final List<Applied> entries = new ArrayList<>();
    private final EngineFsm fsm;
    private final Observer observer;
    private StateView view = StateStore.ofEmptyLog().view();
    private long lastTimeMs;

    RegisterLog(Observer observer) {
        this.observer = observer;
        fsm = EngineFsm.ofLog(newer -> view = newer, HistorySink.NONE);
    }

    StateView view() {
        return view;
    }

    long lastIndex() {
        return entries.size();
    }

    /** Log time of the last entry. */
    long lastTimeMs() {
        return lastTimeMs;
    }

    int inFlightCount() {
        return inFlight.size();
    }

    /** Appends a proposal; call {@link #commit} at {@code dueMs}. */
    void propose(
            DirectBuffer buffer,
            int offset,
            int length,
            long term,
            long dueMs,
            ProposalListener<CommandOutcome> listener) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        inFlight.add(new Proposal(new UnsafeBuffer(bytes), term, dueMs, listener));
    }

    /** Commits the proposals that are due at {@code nowMs}, up to the first that is not; returns their number. */
    int commit(long nowMs, long logTimeMs) {
        int count = 0;
        while (!inFlight.isEmpty() && inFlight.getFirst().dueMs() <= nowMs) {
            Proposal next = inFlight.removeFirst();
            CommandOutcome outcome = apply(next, logTimeMs);
            next.listener().onApplied(lastIndex(), next.term(), outcome);
            count++;
        }
        return count;
    }

    /** The leader of the entries in flight is lost, and so are the last {@code lostCount} of them. */
    void endTerm(int lostCount, long logTimeMs) {
        while (!inFlight.isEmpty()) {
            Proposal next = inFlight.removeFirst();
            if (inFlight.size() >= lostCount) {
                apply(next, logTimeMs);
                next.listener().onUnknown("the leadership ended before the outcome was known");
            } else {
                next.listener().onLost("another entry was committed instead");
            }
        }
    }

    private CommandOutcome apply(Proposal proposal, long logTimeMs) {
        lastTimeMs = Math.max(lastTimeMs, logTimeMs);
        entries.add(new Applied(proposal.bytes(), proposal.term(), lastTimeMs));
        Command command;
        try {
            command = codec.decode(proposal.bytes(), 0, proposal.bytes().capacity());
        } catch (MalformedBytes e) {
            throw new IllegalStateException("a proposed command cannot be decoded", e);
        }
        StateView before = view;
        CommandOutcome outcome = fsm.apply(position.at(lastIndex(), proposal.term(), lastTimeMs), command);
        fsm.applied(lastIndex(), lastTimeMs);
        observer.applied(command, before, view);
        return outcome;
    }

    /** A log with the first {@code entryCount} entries, which its observer does not see again. */
    RegisterLog backup(long entryCount) {
        RegisterLog backup = new RegisterLog(observer);
        backup.entries.addAll(entries.subList(0, (int) entryCount));
        backup.replayInto(backup.fsm);
        backup.lastTimeMs = lastTimeMs;
        return backup;
    }

    /** The hash of the state that a second replica has after the same entries. */
    long replayedHash() {
        EngineFsm replica = EngineFsm.ofLog(_ -> {}, HistorySink.NONE);
        replayInto(replica);
        return replica.stateHash();
    }

    private void replayInto(EngineFsm replica) {
        long index = 0;
        for (Applied entry : entries) {
            index++;
            replica.apply(
                    position.at(index, entry.term(), entry.logTimeMs()),
                    entry.bytes(),
                    0,
                    entry.bytes().capacity());
            replica.applied(index, entry.logTimeMs());
        }
    }

    long stateHash() {
        return fsm.stateHash();
    }
}
