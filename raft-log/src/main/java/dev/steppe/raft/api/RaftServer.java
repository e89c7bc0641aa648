package dev.steppe.raft.api;

import java.util.OptionalInt;
import org.agrona.DirectBuffer;

/**
 * One member of one Raft group, for its embedder. Every method may be called from any thread unless it says otherwise;
 * only {@link #close} blocks.
 *
 * @param <R> result that the state machine returns to a proposer
 */
public interface RaftServer<R> extends AutoCloseable {
    /**
     * Proposes one command; the bytes are copied before the call returns. ACCEPTED promises exactly one call of
     * {@code listener}; any other verdict promises none.
     */
    ProposeVerdict propose(DirectBuffer buffer, int offset, int length, ProposalListener<R> listener);

    /**
     * Opens a session, in which each command is applied at most once however often it is proposed (Ongaro thesis §6.3).
     * ACCEPTED promises exactly one call of {@code listener}.
     */
    ProposeVerdict openSession(SessionOpening listener);

    /**
     * Closes a session on every replica. Later commands of the session are not applied and are answered like those of
     * an expired session ({@link SessionListener#onExpired}). ACCEPTED promises exactly one call of {@code listener}.
     *
     * <p>Releases that do not support closing a session cannot follow a log in which one was closed. So the first time,
     * all members must be up and support it; otherwise the request fails and the listener gets the members that do not.
     */
    default ProposeVerdict closeSession(long sessionId, SessionClosing listener) {
        listener.onLost("this server cannot close sessions");
        return ProposeVerdict.ACCEPTED;
    }

    /**
     * Proposes one command of a session, like {@link #propose(DirectBuffer, int, int, ProposalListener)}. It is applied
     * only if the session is open and no command with this or a later sequence was applied in it. A client has one
     * command of a session in flight at a time, and repeats it with the same sequence until it knows the outcome.
     *
     * @param sequence from 1, increasing within the session
     */
    ProposeVerdict propose(
            long sessionId, long sequence, DirectBuffer buffer, int offset, int length, SessionListener<R> listener);

    /**
     * Requests a linearizable read (ReadIndex, Ongaro thesis §6.4). ACCEPTED promises exactly one call of
     * {@code listener}, on the apply agent, once the local state contains everything that was committed before this
     * call.
     */
    ProposeVerdict read(ReadListener listener);

    /**
     * The commit index if this member is certain that it leads during this call: it is the only voter, or holds a
     * {@linkplain RaftConfig.Options#withLease lease}. A read of a state that contains this entry is then linearizable.
     * Otherwise -1, as by default: use {@link #read}. Allocates nothing and takes no lock.
     */
    default long leaseIndex() {
        return -1;
    }

    /**
     * Requests one membership change. ACCEPTED promises exactly one call of {@code listener}; a member that does not
     * lead refuses through it.
     */
    ProposeVerdict changeMembership(MembershipChange change, ChangeListener listener);

    /**
     * Asks this leader to transfer leadership to another voter within one election time-out; proposals are refused
     * meanwhile. ACCEPTED promises exactly one call of {@code listener}.
     *
     * @param targetId the next leader; 0 for the voter with the most complete log
     */
    ProposeVerdict transferLeadership(int targetId, ChangeListener listener);

    /**
     * Requests a snapshot, which starts as soon as any snapshot in progress is finished. Does nothing if the state
     * machine does not support snapshots. {@link RaftStatus.GroupStatus#snapshotIndex()} shows the result.
     */
    void snapshotNow();

    /**
     * The log time in milliseconds: the highest {@link #entryTimeMs()} that this method has seen, so it never
     * decreases.
     */
    long logTimeMs();

    /**
     * The log time in milliseconds that a batch written now would carry: exact on the leader, elsewhere an estimate. It
     * never decreases during a leadership. When the leadership ends, it falls back to the time of the last entry, from
     * which the next leader counts, so a leader's timers should use this time and start anew with each leadership.
     */
    default long entryTimeMs() {
        return logTimeMs();
    }

    /** A consistent status of this member, at most one duty cycle old; under load one millisecond. */
    RaftStatus status();

    /**
     * Highest state level that every member supports: voters, learners and this server, as reported by their running
     * builds ({@link dev.steppe.raft.api.machine.StateMachine#newestLevel()}). A command that raises the level to this
     * value can be applied by every member that belongs to the group when it is proposed. Empty while a member is not
     * connected to this server, because it may be restarting with another build. The default implementation is always
     * empty.
     */
    default OptionalInt membersLevel() {
        return OptionalInt.empty();
    }

    /** Runs one duty cycle of every agent of this member. Only for the {@code invoked} layout, by the owning thread. */
    int doWork();

    /**
     * Stops all threads, forces what was written and releases the directory. Idempotent. A leader first transfers its
     * leadership to another voter if one can take over, which blocks for at most one shortest election time-out.
     */
    @Override
    void close();
}
