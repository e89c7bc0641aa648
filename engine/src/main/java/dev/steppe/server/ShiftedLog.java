package dev.steppe.server;

import dev.steppe.command.CommandOutcome;
import dev.steppe.model.time.LogShift;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.api.SessionClosing;
import dev.steppe.raft.api.SessionListener;
import dev.steppe.raft.api.SessionOpening;
import dev.steppe.runtime.Published;
import dev.steppe.state.StateView;
import java.util.OptionalInt;
import org.agrona.DirectBuffer;

/**
 * The log as the tasks of a server see it: log time and read indexes have the {@link LogShift} of the published state,
 * and so compare with views. Outcomes of commands are shifted by apply; the status stays that of Raft. Any thread.
 */
record ShiftedLog(RaftServer<CommandOutcome> raft, Published<StateView> published)
        implements RaftServer<CommandOutcome> {
    @Override
    public long logTimeMs() {
        return raft.logTimeMs() + published.get().shift().logTimeMs();
    }

    @Override
    public long entryTimeMs() {
        return raft.entryTimeMs() + published.get().shift().logTimeMs();
    }

    @Override
    public ProposeVerdict read(ReadListener listener) {
        return raft.read(new ReadListener() {
            @Override
            public void onReadable(long appliedIndex) {
                // On the apply agent, right after it has published that index.
                listener.onReadable(appliedIndex + published.get().shift().index());
            }

            @Override
            public void onRefused(String reason) {
                listener.onRefused(reason);
            }
        });
    }

    @Override
    public ProposeVerdict propose(
            DirectBuffer buffer, int offset, int length, ProposalListener<CommandOutcome> listener) {
        return raft.propose(buffer, offset, length, listener);
    }

    @Override
    public ProposeVerdict propose(
            long sessionId,
            long sequence,
            DirectBuffer buffer,
            int offset,
            int length,
            SessionListener<CommandOutcome> listener) {
        return raft.propose(sessionId, sequence, buffer, offset, length, listener);
    }

    @Override
    public ProposeVerdict openSession(SessionOpening listener) {
        return raft.openSession(listener);
    }

    @Override
    public ProposeVerdict closeSession(long sessionId, SessionClosing listener) {
        return raft.closeSession(sessionId, listener);
    }

    @Override
    public ProposeVerdict changeMembership(MembershipChange change, ChangeListener listener) {
        return raft.changeMembership(change, listener);
    }

    @Override
    public ProposeVerdict transferLeadership(int targetId, ChangeListener listener) {
        return raft.transferLeadership(targetId, listener);
    }

    @Override
    public void snapshotNow() {
        raft.snapshotNow();
    }

    /** The lease index of Raft. It is not shifted, since an entry that is not applied yet may change the shift. */
    @Override
    public long leaseIndex() {
        return raft.leaseIndex();
    }

    @Override
    public RaftStatus status() {
        return raft.status();
    }

    @Override
    public OptionalInt membersLevel() {
        return raft.membersLevel();
    }

    @Override
    public int doWork() {
        return raft.doWork();
    }

    @Override
    public void close() {
        raft.close();
    }
}
