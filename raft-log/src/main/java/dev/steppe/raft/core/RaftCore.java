package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.core.RaftOutput.TransferVerdict;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.BootstrapRequest;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.quorum.Membership;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state of one member, with a single entry point, {@link #step}. Owned by the consensus agent.
 *
 * <p>Its parts share one {@link MemberState}. {@link Election} requests and grants votes. {@link FollowerState} accepts
 * a leader's entries, {@link SnapshotReceiver} its snapshots. {@link LeaderState} commits, changes the membership and
 * transfers leadership; within it, {@link Replication} sends to followers and {@link PendingReads} waits for
 * confirmations. Each step first processes the input, then begins or ends a leadership if the role has changed, then
 * handles expired deadlines, and finally lets a leader send. The input comes before the deadlines, so that a leader's
 * message that waited while the process was paused still resets the election time-out.
 *
 * <p>Invariants: {@code commitIndex <= lastIndex}, {@code forcedIndex <= lastIndex}, {@code matchIndex < nextIndex} for
 * every follower; term and commit index never decrease; one vote per term; a committed entry is never truncated. A
 * message leaves only after the term that it contains is forced here, and an acknowledgement only after the entries
 * that it acknowledges are.
 *
 * <p>Requests of leaders and candidates are accepted from anyone, because the membership in a log that lags behind may
 * be outdated. Only members, and only from their pinned directory, are counted, and only they can raise the term with a
 * reply. A message never breaks an invariant here unless it proves that safety is already violated: two leaders in one
 * term, or a leader that contradicts a committed entry.
 *
 * <ol>
 *   <li>Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm (extended version), 2014.
 *   <li>Ongaro: Consensus: Bridging Theory and Practice, thesis, 2014: §3.10 transfer, §4 membership, §5 snapshots,
 *       §6.4 reads, §9.6 pre-vote, §10.2 writing to the leader's disk in parallel.
 *   <li>Ongaro: bug in single-server membership changes, raft-dev, 2015: an own-term commit before each change.
 *   <li>Howard, Abraham: Raft does not guarantee liveness in the face of network faults, 2020 (check-quorum).
 * </ol>
 */
public final class RaftCore {
    /** Role of a member in a term. */
    public enum Role {
        FOLLOWER,
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER
    }

    private final MemberState memberState;
    private final Election election;
    private final FollowerState followerState;
    private final SnapshotReceiver snapshotReceiver;
    private final LeaderState leaderState;
    private long emittedHardSequence;
    private long emittedCommitIndex;
    private long emittedChangeCount;
    private boolean wasQuarantined;

    /**
     * What a member recovers from its disk when it starts.
     *
     * @param term last forced term, not below that of the last entry; 0 at the very first start
     * @param votedFor vote given in that term, or {@link CoreSettings#NOBODY}
     * @param quarantine whether the content of the directory can be trusted
     * @param terms terms of the recovered log, all of it forced; owned by the core from now on
     * @param memberships memberships in the log, based on that of the snapshot or the configuration; owned by the core
     *     from now on
     * @param snapshot the newest readable snapshot, null if there is none; its last entry is in the log or is its base
     */
    public record Recovered(
            long term,
            int votedFor,
            Quarantine quarantine,
            LogTerms terms,
            MembershipHistory memberships,
            @Nullable StoredSnapshot snapshot) {}

    /**
     * A follower with the recovered state.
     *
     * @param settings fixed settings
     * @param recovered state from the disk
     * @param seed for the time-outs; must differ between members
     * @param nowNs not negative, from any origin; must not decrease in later steps
     */
    public RaftCore(CoreSettings settings, Recovered recovered, long seed, long nowNs) {
        memberState = new MemberState(settings, recovered);
        election = new Election(memberState, seed, nowNs);
        followerState = new FollowerState(memberState, election, nowNs);
        snapshotReceiver = new SnapshotReceiver(memberState, followerState);
        leaderState = new LeaderState(memberState);
        emittedCommitIndex = memberState.commitIndex();
        emittedChangeCount = memberState.memberships.changeCount();
        wasQuarantined = memberState.isQuarantined();
    }

    private RaftCore(RaftCore other) {
        memberState = other.memberState.copy();
        election = other.election.copy(memberState);
        followerState = other.followerState.copy(memberState, election);
        snapshotReceiver = other.snapshotReceiver.copy(memberState, followerState);
        leaderState = other.leaderState.copy(memberState);
        emittedHardSequence = other.emittedHardSequence;
        emittedCommitIndex = other.emittedCommitIndex;
        emittedChangeCount = other.emittedChangeCount;
        wasQuarantined = other.wasQuarantined;
    }

    /** An independent core in the same state. */
    public RaftCore copy() {
        return new RaftCore(this);
    }

    /** Hash of the whole state, deadlines included; equal for equal states. */
    public long stateHash() {
        long folded = StateHash.fold(StateHash.fold(memberState.fold(0), emittedHardSequence), emittedCommitIndex);
        return leaderState.fold(snapshotReceiver.fold(followerState.fold(election.fold(folded))));
    }

    /** Processes {@code input} at {@code nowNs} and writes all results to {@code output}, which it clears first. */
    public void step(RaftInput input, long nowNs, RaftOutput output) {
        output.clear();
        Role roleBefore = memberState.role();
        long termBefore = memberState.term();
        int leaderBefore = memberState.leaderId();
        process(input, nowNs, output);
        settle(roleBefore, termBefore, nowNs, output);
        expire(nowNs, output);
        if (memberState.role() == Role.LEADER) {
            leaderState.send(nowNs, output);
            // The leader may have stepped down while sending.
            settle(Role.LEADER, memberState.term(), nowNs, output);
        }
        if (roleBefore != memberState.role()
                || termBefore != memberState.term()
                || leaderBefore != memberState.leaderId()) {
            output.noteRoleChange();
        }
        emit(output);
    }

    /**
     * When to call {@link #step} again, with {@link RaftInput.Signal#TIME_PASSED}, if no input arrives before; in the
     * same time as {@code nowNs}.
     */
    public long nextDeadlineNs() {
        return memberState.role() == Role.LEADER ? leaderState.nextDeadlineNs() : election.deadlineNs();
    }

    /** Settings that this core was created with. */
    public CoreSettings settings() {
        return memberState.settings;
    }

    /**
     * Incarnation of this member: the one that it started with, or a later one if that turned out to have been used
     * before.
     */
    public long incarnation() {
        return memberState.incarnation();
    }

    /**
     * Why this member neither votes nor counts; NONE if it is not quarantined, or if the end of its quarantine only
     * remains to be forced.
     */
    public Quarantine quarantine() {
        return memberState.quarantine();
    }

    /** The last round that this leader has started. */
    public long roundId() {
        return leaderState.roundId();
    }

    /** The current shortest election time-out of this member. */
    public long electionMinNs() {
        return memberState.electionMinNs();
    }

    /**
     * The time before which no other member can lead, unless a later step gives the lease up. {@code Long.MIN_VALUE}
     * without a lease; {@code Long.MAX_VALUE} for a sole voter, which needs no clock.
     */
    public long leaseEndNs() {
        return memberState.role() == Role.LEADER ? leaderState.leaseEndNs() : Long.MIN_VALUE;
    }

    /** Current role. */
    public Role role() {
        return memberState.role();
    }

    /** Current term. */
    public long term() {
        return memberState.term();
    }

    /** Vote given in the current term, or {@link CoreSettings#NOBODY}. */
    public int votedFor() {
        return memberState.votedFor();
    }

    /** Known leader of the current term, or {@link CoreSettings#NOBODY}. */
    public int leaderId() {
        return memberState.leaderId();
    }

    /** Terms and lengths of the log; read only. */
    public LogTerms logTerms() {
        return memberState.terms;
    }

    /** Last entry that is forced here. */
    public long forcedIndex() {
        return memberState.forcedIndex();
    }

    /** Last entry that is known here to be committed. */
    public long commitIndex() {
        return memberState.commitIndex();
    }

    /** Number of log truncations requested so far; the log includes this number when it reports a force. */
    public long truncationCount() {
        return memberState.truncationCount();
    }

    /** The membership in force: the latest in the log, committed or not. */
    public Membership membership() {
        return memberState.membership();
    }

    /** Index of the entry with the membership in force; at most the base if the log has none. */
    public long membershipIndex() {
        return memberState.memberships.latestIndex();
    }

    /**
     * The membership in force at {@code index}, which must not be before the log's base. A snapshot up to that entry
     * must contain it.
     */
    public Membership membershipAt(long index) {
        return memberState.memberships.at(index);
    }

    /** Whether the current term and vote are forced. */
    public boolean isHardStateForced() {
        return memberState.hardStateForced() == memberState.hardSequence();
    }

    /** Whether this member is quarantined; true until the end of the quarantine is forced. */
    public boolean isQuarantined() {
        return memberState.isQuarantined();
    }

    /**
     * Number of voters that replied to this candidate that they are quarantined; 0 unless it requests votes. If the
     * others are not a majority, nobody can be elected until an operator helps.
     */
    public int quarantinedVoterCount() {
        return election.quarantinedVoterCount();
    }

    /** Last entry of the newest local snapshot, 0 if there is none. */
    public long snapshotIndex() {
        return memberState.snapshots.newestIndex();
    }

    /** The target of the leadership transfer in progress; 0 if there is none. */
    public int transferTargetId() {
        return memberState.role() == Role.LEADER ? leaderState.transferTargetId() : 0;
    }

    /**
     * Last entry forced on that member as far as this leader knows; -1 if this member does not lead or there is no such
     * member.
     */
    public long matchIndexOf(int memberId) {
        Progress progress = leaderState.follower(memberId);
        return progress == null ? -1 : progress.matchIndex();
    }

    /** First entry to send to that member next; -1 if this member does not lead or there is no such member. */
    public long nextIndexOf(int memberId) {
        Progress progress = leaderState.follower(memberId);
        return progress == null ? -1 : progress.nextIndex();
    }

    /** Last entry of the snapshot being sent to that member; 0 if there is none or this member does not lead. */
    public long sendingIndexOf(int memberId) {
        Progress progress = memberState.role() == Role.LEADER ? leaderState.follower(memberId) : null;
        return progress == null ? 0 : progress.snapshotTransfer().index();
    }

    /** Bytes sent of that snapshot, the chunk in flight included; 0 if there is none. */
    public long sentBytesOf(int memberId) {
        Progress progress = memberState.role() == Role.LEADER ? leaderState.follower(memberId) : null;
        return progress == null
                ? 0
                : progress.snapshotTransfer().offsetBytes()
                        + progress.snapshotTransfer().inFlightBytes();
    }

    /** Whether entries are pipelined to that member; only while leading. */
    public boolean isStreamingTo(int memberId) {
        Progress progress = leaderState.follower(memberId);
        return progress != null && progress.isStreaming();
    }

    /**
     * Length of the snapshot from which that member is restored, until the member has caught up with the entries after
     * it; 0 if it is not being restored or this member does not lead.
     */
    public long restoringBytesOf(int memberId) {
        Progress progress = memberState.role() == Role.LEADER ? leaderState.follower(memberId) : null;
        return progress == null ? 0 : progress.restoringBytes();
    }

    /** While that member is restored: index after which it needs the log's entries. */
    public long restoringIndexOf(int memberId) {
        Progress progress = leaderState.follower(memberId);
        return progress == null ? 0 : progress.restoringIndex();
    }

    /** Incarnation of that member as far as this leader knows; 0 if unknown or if this member does not lead. */
    public long incarnationOf(int memberId) {
        Progress progress = leaderState.follower(memberId);
        return progress == null ? 0 : progress.peerIncarnation().incarnation();
    }

    /** Whether that member counts towards a majority as far as this leader knows; only while leading. */
    public boolean counts(int memberId) {
        Progress progress = leaderState.follower(memberId);
        return progress != null && progress.peerIncarnation().counts();
    }

    /** Number of rounds of votes that this member has started, pre-votes included. */
    public long electionCount() {
        return election.roundCount();
    }

    /** How often this member lost contact to a leader that it followed. */
    public long leaderLossCount() {
        return election.leaderLossCount();
    }

    private void process(RaftInput input, long nowNs, RaftOutput output) {
        switch (input) {
            case RaftInput.Arrived arrived -> receive(arrived, nowNs, output);
            case RaftInput.Forced forced -> onForced(forced, nowNs, output);
            case RaftInput.Proposed proposed -> onProposed(proposed, nowNs, output);
            case RaftInput.ReadRequested request -> onReadRequested(request, nowNs, output);
            case RaftInput.HardStateForced hardState -> onHardStateForced(hardState.hardSequence(), nowNs, output);
            case RaftInput.MembershipRequested request -> onMembershipRequested(request.membership(), nowNs, output);
            case RaftInput.TransferRequested request -> onTransferRequested(request.targetId(), nowNs, output);
            case RaftInput.ElectionTimeoutChosen chosen -> {
                memberState.choose(chosen.electionMinNs());
                election.restartTimer(nowNs);
            }
            case RaftInput.ElectionTimeoutReported report
            when memberState.role() == Role.LEADER -> leaderState.onElectionTimeoutReported(report.electionMinNs());
            case RaftInput.Signal signal -> onSignal(signal, nowNs, output);
            case null, default -> processSnapshotInput(input, nowNs, output);
        }
    }

    private void onSignal(RaftInput.Signal signal, long nowNs, RaftOutput output) {
        if (signal == RaftInput.Signal.STEP_DOWN) {
            leaderState.resign(output);
        } else if (signal == RaftInput.Signal.SUSPENDED) {
            leaderState.suspended();
            election.suspended(nowNs);
        } else if (signal == RaftInput.Signal.DEFER_ELECTION && memberState.role() == Role.FOLLOWER) {
            election.restartTimer(nowNs);
        }
    }

    private void processSnapshotInput(RaftInput input, long nowNs, RaftOutput output) {
        if (input instanceof RaftInput.SnapshotTaken taken) {
            memberState.snapshotTaken(
                    new StoredSnapshot(taken.index(), taken.term(), taken.totalBytes(), taken.membership()));
        } else if (input instanceof RaftInput.SnapshotUnavailable lost) {
            memberState.snapshotUnavailable(lost.index());
            leaderState.snapshotUnavailable(lost.index());
        } else if (input instanceof RaftInput.Compacted compacted) {
            memberState.compacted(compacted.index());
        } else if (input instanceof RaftInput.ChunkStored stored) {
            snapshotReceiver.onChunkStored(stored, output);
        } else if (input instanceof RaftInput.SnapshotReceived received) {
            snapshotReceiver.onReceived(received, output);
        } else if (input instanceof RaftInput.Installed installed) {
            snapshotReceiver.onInstalled(installed, nowNs, output);
        }
    }

    private void receive(RaftInput.Arrived arrived, long nowNs, RaftOutput output) {
        RaftMessage message = arrived.message();
        if (message.fromMember() == memberState.settings.memberId()) {
            return;
        }
        if (message instanceof VoteRequest request) {
            // A vote request raises the term only if the vote may be granted: a member that hears a leader keeps its
            // term.
            election.onVoteRequest(request, nowNs, output);
            return;
        }
        if (message instanceof BootstrapReply reply && isToLaterIncarnation(reply)) {
            memberState.restored(reply.requesterIncarnation());
            followerState.restored(nowNs);
            wasQuarantined = true;
            return;
        }
        if (message instanceof TimeoutNow timeoutNow) {
            // May be the last message of a leader that has just stepped down; it was sent to us in its term.
            election.onTimeoutNow(timeoutNow, nowNs, output);
            return;
        }
        boolean isLeaders = message instanceof AppendRequest || message instanceof InstallSnapshotRequest;
        if (!isLeaders && !memberState.isOfMember(message)) {
            return;
        }
        boolean namesTerm = isLeaders
                || message instanceof AppendReply
                || message instanceof VoteReply
                || message instanceof InstallSnapshotReply;
        if (namesTerm && message.term() > memberState.term()) {
            memberState.enterTerm(message.term());
        }
        if (message instanceof AppendRequest request) {
            followerState.onAppendRequest(request, arrived, nowNs, output);
        } else if (message instanceof InstallSnapshotRequest request) {
            snapshotReceiver.onInstallSnapshotRequest(request, nowNs, output);
        } else if (message instanceof VoteReply reply) {
            election.onVoteReply(reply, nowNs, output);
        } else if (message instanceof BootstrapRequest request) {
            election.onBootstrapRequest(request, output);
        } else if (message instanceof BootstrapReply reply) {
            election.onBootstrapReply(reply, nowNs);
        } else if (memberState.role() == Role.LEADER && message.term() == memberState.term()) {
            receiveAsLeader(message, nowNs);
        }
    }

    /** A reply to a later incarnation than the present one proves that the directory was replaced by an older copy. */
    private boolean isToLaterIncarnation(BootstrapReply reply) {
        return reply.requesterDirectoryId() == memberState.settings.directoryId()
                && reply.requesterIncarnation() > memberState.incarnation();
    }

    private void receiveAsLeader(RaftMessage message, long nowNs) {
        long ownIncarnation = memberState.incarnation();
        if (message instanceof AppendReply reply && reply.requesterIncarnation() == ownIncarnation) {
            leaderState.onAppendReply(reply, nowNs);
        } else if (message instanceof InstallSnapshotReply reply && reply.requesterIncarnation() == ownIncarnation) {
            leaderState.onInstallSnapshotReply(reply, nowNs);
        }
    }

    private void onForced(RaftInput.Forced forced, long nowNs, RaftOutput output) {
        if (!memberState.forced(forced.forcedIndex(), forced.truncationCount())) {
            return;
        }
        if (memberState.role() == Role.LEADER) {
            leaderState.onForced(nowNs);
        } else {
            followerState.onForced(nowNs, output);
        }
    }

    private void onHardStateForced(long hardSequence, long nowNs, RaftOutput output) {
        memberState.hardStateForced(hardSequence);
        election.onHardStateForced(nowNs, output);
        if (wasQuarantined && !memberState.isQuarantined()) {
            wasQuarantined = false;
            election.healed(nowNs);
            followerState.onHealed(output);
        }
    }

    private void onProposed(RaftInput.Proposed proposed, long nowNs, RaftOutput output) {
        if (memberState.role() == Role.LEADER) {
            leaderState.onProposed(proposed, nowNs, output);
        }
    }

    private void onReadRequested(RaftInput.ReadRequested request, long nowNs, RaftOutput output) {
        if (memberState.role() == Role.LEADER) {
            leaderState.onReadRequested(request, nowNs, output);
        } else {
            output.read(request.readId(), -1);
        }
    }

    private void onMembershipRequested(Membership membership, long nowNs, RaftOutput output) {
        if (memberState.role() == Role.LEADER) {
            leaderState.onMembershipRequested(membership, nowNs, output);
        } else {
            output.membership(MembershipVerdict.NOT_LEADER);
        }
    }

    private void onTransferRequested(int targetId, long nowNs, RaftOutput output) {
        if (memberState.role() == Role.LEADER) {
            leaderState.onTransferRequested(targetId, nowNs, output);
        } else {
            output.transfer(TransferVerdict.NOT_LEADER);
        }
    }

    private void expire(long nowNs, RaftOutput output) {
        Role roleBefore = memberState.role();
        long termBefore = memberState.term();
        if (roleBefore == Role.LEADER) {
            leaderState.expire(nowNs, output);
        } else {
            election.expire(nowNs, output);
        }
        settle(roleBefore, termBefore, nowNs, output);
    }

    /** Begins or ends a leadership if the role has changed. */
    private void settle(Role roleBefore, long termBefore, long nowNs, RaftOutput output) {
        boolean wasLeader = roleBefore == Role.LEADER;
        boolean isLeader = memberState.role() == Role.LEADER;
        if (wasLeader && isLeader && termBefore != memberState.term()) {
            throw Invariant.broken(
                    "the member led two terms in one step: first, second", termBefore, memberState.term());
        }
        if (wasLeader && !isLeader) {
            leaderState.end(output);
            election.restartTimer(nowNs);
        } else if (!wasLeader && isLeader) {
            leaderState.begin(nowNs, output);
        }
    }

    private void emit(RaftOutput output) {
        if (memberState.hardSequence() != emittedHardSequence) {
            emittedHardSequence = memberState.hardSequence();
            output.hardState(memberState);
        }
        if (memberState.commitIndex() != emittedCommitIndex) {
            emittedCommitIndex = memberState.commitIndex();
            output.applyUpTo(emittedCommitIndex);
        }
        if (memberState.memberships.changeCount() != emittedChangeCount) {
            emittedChangeCount = memberState.memberships.changeCount();
            output.noteMembershipChange();
        }
    }
}
