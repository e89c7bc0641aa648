package dev.steppe.raft.core;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.core.RaftOutput.TransferVerdict;
import dev.steppe.raft.message.MembershipCodec;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotReply;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.quorum.Membership.Server;
import dev.steppe.raft.quorum.MembershipStep;
import org.jspecify.annotations.Nullable;

/**
 * The leader's part of Raft. It first appends one empty entry of its own term, then whatever is proposed, and sends to
 * every follower as fast as the follower's window allows. An entry of its term is committed once a majority has forced
 * it, together with all earlier ones. A leader steps down if it has not heard a majority, or its own log has forced
 * nothing, for the shortest election time-out. A leader that was removed or made a learner continues without counting
 * itself until that change is committed, and then steps down.
 */
final class LeaderState {
    /** Length of an entry without payload; only used to limit the bytes in flight. */
    private static final int EMPTY_ENTRY_BYTES = 24;

    private final MemberState memberState;
    private final Followers followers;
    private final Replication replication;
    private final PendingReads pendingReads;
    private final LeadershipTransfer leadershipTransfer;
    private final HeartbeatRounds heartbeatRounds;
    private long noOpIndex;
    private long heartbeatDueNs;
    private long roundId;
    private long roundCommitIndex;
    private long confirmedRoundId;
    private long forcedNs;
    /** The lowest bound of the election time-out that any member has reported. */
    private long lowestElectionMinNs;

    LeaderState(MemberState memberState) {
        this.memberState = memberState;
        followers = new Followers(memberState.settings.memberId(), memberState.membership());
        replication = new Replication(memberState);
        pendingReads = new PendingReads();
        leadershipTransfer = new LeadershipTransfer();
        heartbeatRounds = new HeartbeatRounds();
    }

    private LeaderState(LeaderState other, MemberState memberState) {
        this.memberState = memberState;
        followers = other.followers.copy();
        replication = new Replication(memberState);
        pendingReads = other.pendingReads.copy();
        leadershipTransfer = other.leadershipTransfer.copy();
        heartbeatRounds = other.heartbeatRounds.copy();
        noOpIndex = other.noOpIndex;
        heartbeatDueNs = other.heartbeatDueNs;
        roundId = other.roundId;
        roundCommitIndex = other.roundCommitIndex;
        confirmedRoundId = other.confirmedRoundId;
        forcedNs = other.forcedNs;
        lowestElectionMinNs = other.lowestElectionMinNs;
    }

    LeaderState copy(MemberState stateCopy) {
        return new LeaderState(this, stateCopy);
    }

    /** The progress of a follower; null if there is none with that id. */
    @Nullable
    Progress follower(int memberId) {
        return followers.find(memberId);
    }

    /** The last round that was started, in this leadership or an earlier one. */
    long roundId() {
        return roundId;
    }

    /** The target of the leadership transfer in progress; {@link LeadershipTransfer#NOBODY} if there is none. */
    int transferTargetId() {
        return leadershipTransfer.targetId();
    }

    /** This member was just elected. */
    void begin(long nowNs, RaftOutput output) {
        long firstNextIndex = memberState.terms.lastIndex() + 1;
        followers.begin(memberState.membership(), firstNextIndex, nowNs);
        leadershipTransfer.clear();
        heartbeatRounds.voidLease();
        lowestElectionMinNs = memberState.settings.times().electionMinNs();
        noOpIndex = firstNextIndex;
        confirmedRoundId = roundId;
        heartbeatDueNs = nowNs;
        append(AppendSource.NO_OP, 1, EMPTY_ENTRY_BYTES, nowNs, output);
    }

    /** This member has stopped leading. */
    void end(RaftOutput output) {
        pendingReads.refuseAll(output);
        if (leadershipTransfer.isOpen()) {
            int targetId = leadershipTransfer.targetId();
            boolean isHandedOver = memberState.votedFor() == targetId || memberState.leaderId() == targetId;
            leadershipTransfer.close();
            output.transferEnded(isHandedOver);
        }
    }

    void onProposed(RaftInput.Proposed proposed, long nowNs, RaftOutput output) {
        if (leadershipTransfer.isOpen()) {
            return;
        }
        append(AppendSource.PROPOSED, proposed.entryCount(), proposed.entryBytes(), nowNs, output);
    }

    void onReadRequested(RaftInput.ReadRequested request, long nowNs, RaftOutput output) {
        long readId = request.readId();
        if (memberState.settings.hasLease() && request.mayUseLease() && nowNs < leaseEndNs()) {
            output.read(readId, memberState.commitIndex());
        } else if (!pendingReads.offer(readId)) {
            output.read(readId, -1);
        }
    }

    void onMembershipRequested(Membership requested, long nowNs, RaftOutput output) {
        MembershipVerdict verdict = verdictOn(requested, nowNs);
        if (verdict == MembershipVerdict.ACCEPTED) {
            change(requested, nowNs, output);
        }
        output.membership(verdict);
    }

    void onTransferRequested(int requestedId, long nowNs, RaftOutput output) {
        Progress target = requestedId == LeadershipTransfer.NOBODY ? followers.best() : followers.find(requestedId);
        if (leadershipTransfer.isOpen() || !memberState.isMembershipCommitted()) {
            output.transfer(TransferVerdict.IN_PROGRESS);
        } else if (target == null
                || target.memberId() == memberState.settings.memberId()
                || !memberState.membership().isVoter(target.memberId())
                || !target.peerIncarnation().counts()) {
            output.transfer(TransferVerdict.NO_TARGET);
        } else {
            leadershipTransfer.open(target.memberId(), nowNs + memberState.electionMinNs());
            output.transfer(TransferVerdict.ACCEPTED);
        }
    }

    /**
     * A member reports that, after hearing this leader, it votes for nobody else for at least {@code electionMinNs}.
     */
    void onElectionTimeoutReported(long electionMinNs) {
        lowestElectionMinNs = Math.min(lowestElectionMinNs, electionMinNs);
    }

    /** Revokes the lease after the machine was suspended: the rounds sent so far may be older than they seem. */
    void suspended() {
        heartbeatRounds.voidLease();
    }

    /** The leader's own log has forced more. */
    void onForced(long nowNs) {
        forcedNs = nowNs;
        raiseCommit();
    }

    /** Handles a member's reply to an append that this incarnation sent in this term. */
    void onAppendReply(AppendReply reply, long nowNs) {
        boolean isInvalid = reply.roundId() > roundId
                || reply.storedIndex() > memberState.terms.lastIndex()
                || reply.matchIndex() > reply.storedIndex();
        Progress progress = isInvalid ? null : heard(reply, nowNs);
        if (progress == null) {
            // A follower cannot have more than it was sent. The error is its own, so the reply is ignored.
            return;
        }
        boolean countedBefore = progress.peerIncarnation().counts();
        progress.peerIncarnation().counts(reply.counts());
        progress.heard(reply.roundId(), roundId, roundCommitIndex, nowNs);
        if (!reply.accepted()) {
            replication.onRefusal(progress, reply, nowNs);
        } else if (progress.matched(reply.matchIndex(), reply.storedIndex(), nowNs) || !countedBefore) {
            raiseCommit();
        }
    }

    /** Handles a member's reply to a snapshot chunk that this incarnation sent in this term. */
    void onInstallSnapshotReply(InstallSnapshotReply reply, long nowNs) {
        Progress progress = heard(reply, nowNs);
        if (progress == null) {
            return;
        }
        progress.heard(0, roundId, roundCommitIndex, nowNs);
        if (reply.snapshotIndex() != progress.snapshotTransfer().index()) {
            // The reply is about a snapshot that is no longer being sent.
            return;
        }
        if (reply.done()) {
            progress.hasSnapshot(reply.snapshotIndex(), nowNs);
        } else {
            progress.snapshotTransfer().wants(reply.nextOffsetBytes(), nowNs);
        }
    }

    /** A local snapshot cannot be read any more: transfers of it end, and others begin in their place. */
    void snapshotUnavailable(long index) {
        for (int i = 0; i < followers.count(); i++) {
            Progress progress = followers.peer(i);
            if (progress.snapshotTransfer().index() == index) {
                progress.snapshotTransfer().end();
            }
        }
    }

    /** Steps down if no majority is heard or the own log is stuck; ends an expired leadership transfer. */
    void expire(long nowNs, RaftOutput output) {
        if (nowNs >= leadershipEndNs()) {
            memberState.become(Role.FOLLOWER, CoreSettings.NOBODY);
        } else if (nowNs >= leadershipTransfer.deadlineNs()) {
            leadershipTransfer.close();
            output.transferEnded(false);
        }
    }

    long nextDeadlineNs() {
        return Math.min(leadershipTransfer.deadlineNs(), Math.min(heartbeatDueNs, leadershipEndNs()));
    }

    /** Sends everything that is due: rounds, entries within the windows, commit indexes. */
    void send(long nowNs, RaftOutput output) {
        confirmRounds(output);
        boolean isHeartbeatDue = nowNs >= heartbeatDueNs;
        boolean readRound = pendingReads.areWaiting() && isSettled() && !pendingReads.areUnderWay();
        if (isHeartbeatDue || readRound) {
            // Directories are pinned with every round, not only with heartbeats: while reads keep starting rounds, no
            // heartbeat is ever due.
            pin(nowNs, output);
            beginRound(nowNs, output);
            // A sole voter is its own majority.
            confirmRounds(output);
        }
        replication.setRounds(roundId, settledRoundId());
        for (int i = 0; i < followers.count(); i++) {
            if (!followers.isSelf(i)) {
                replication.send(followers.peer(i), nowNs, output);
            }
        }
        sendTimeoutNow(isHeartbeatDue, output);
        stepDownIfRemoved(output);
    }

    long fold(long hash) {
        long folded = StateHash.fold(StateHash.fold(hash, noOpIndex), heartbeatDueNs);
        folded = StateHash.fold(StateHash.fold(folded, roundId), confirmedRoundId);
        folded = StateHash.fold(StateHash.fold(folded, forcedNs), roundCommitIndex);
        folded = StateHash.fold(folded, lowestElectionMinNs);
        return pendingReads.fold(heartbeatRounds.fold(leadershipTransfer.fold(followers.fold(folded))));
    }

    /** Whether an entry of this leader's own term is committed. */
    private boolean isSettled() {
        return memberState.commitIndex() >= noOpIndex;
    }

    private long settledRoundId() {
        return isSettled() ? confirmedRoundId : 0;
    }

    /**
     * The progress of the sender if it is a follower and this is its latest known incarnation, otherwise null. A new
     * incarnation is recorded.
     */
    private @Nullable Progress heard(RaftMessage message, long nowNs) {
        Progress progress = followers.find(message.fromMember());
        if (progress == null) {
            return null;
        }
        long knownIncarnation = progress.peerIncarnation().incarnation();
        PeerIncarnation.Verdict verdict =
                progress.peerIncarnation().observe(message.incarnation(), message.directoryId(), roundId);
        if (verdict == PeerIncarnation.Verdict.NEW && knownIncarnation != 0) {
            progress.forget(nowNs);
        }
        if (verdict == PeerIncarnation.Verdict.NEW
                && !progress.snapshotTransfer().isWanted()) {
            // A snapshot that was offered while the follower was away may be outdated.
            progress.snapshotTransfer().end();
        }
        return verdict == PeerIncarnation.Verdict.EARLIER ? null : progress;
    }

    private void append(AppendSource source, int entryCount, int entryBytes, long nowNs, RaftOutput output) {
        long firstIndex = extendLog(entryCount, entryBytes, nowNs);
        output.append(source, firstIndex, memberState.terms.lastIndex(), memberState.term(), 0);
    }

    private long extendLog(int entryCount, int entryBytes, long nowNs) {
        if (memberState.forcedIndex() == memberState.terms.lastIndex()) {
            // Everything was forced until now, so the time-out for forces starts now.
            forcedNs = nowNs;
        }
        long firstIndex = memberState.terms.lastIndex() + 1;
        memberState.terms.append(memberState.term(), entryCount, entryBytes);
        return firstIndex;
    }

    private MembershipVerdict verdictOn(Membership requested, long nowNs) {
        if (!isSettled()) {
            return MembershipVerdict.NOT_SETTLED;
        }
        if (!memberState.isMembershipCommitted() || leadershipTransfer.isOpen()) {
            return MembershipVerdict.IN_PROGRESS;
        }
        MembershipStep step = MembershipStep.between(memberState.membership(), requested);
        switch (step.kind()) {
            case NONE, PINNED, NOT_ONE -> {
                return MembershipVerdict.NOT_ONE_STEP;
            }
            case PROMOTED -> {
                Progress learner = followers.find(step.memberId());
                boolean isCaughtUp = learner != null && learner.isCaughtUp();
                if (requested.fits() && !isCaughtUp) {
                    return MembershipVerdict.NOT_CAUGHT_UP;
                }
            }
            default -> {}
        }
        if (!requested.fits()) {
            return MembershipVerdict.TOO_MANY;
        }
        long sinceNs = nowNs - memberState.electionMinNs();
        return followers.hearsMajorityOf(requested, sinceNs)
                ? MembershipVerdict.ACCEPTED
                : MembershipVerdict.UNREACHABLE;
    }

    /** A new membership is in force as soon as it is in the log. */
    private void change(Membership membership, long nowNs, RaftOutput output) {
        long index = extendLog(1, EMPTY_ENTRY_BYTES + MembershipCodec.lengthOf(membership), nowNs);
        memberState.memberships.push(index, membership);
        output.appendMembership(index, memberState.term(), membership);
        followers.change(membership, index, nowNs);
        heartbeatRounds.voidLease();
    }

    /**
     * Pins members without a pinned directory to the directory that they now use, as soon as the membership may change.
     */
    private void pin(long nowNs, RaftOutput output) {
        boolean mayAppend = isSettled()
                && memberState.isMembershipCommitted()
                && !leadershipTransfer.isOpen()
                && output.appendSource() == AppendSource.NONE;
        if (!mayAppend) {
            return;
        }
        Membership membership = memberState.membership();
        Membership pinned = membership;
        for (int i = 0; i < membership.serverCount(); i++) {
            Server server = membership.server(i);
            boolean isSelf = server.memberId() == memberState.settings.memberId();
            long currentId = isSelf
                    ? memberState.settings.directoryId()
                    : followers.peer(i).peerIncarnation().directoryId();
            if (server.directoryId() == 0 && currentId != 0) {
                pinned = pinned.pinned(server.memberId(), currentId);
            }
        }
        if (!pinned.equals(membership)) {
            change(pinned, nowNs, output);
        }
    }

    /** When this member steps down if it hears nothing and forces nothing more. */
    private long leadershipEndNs() {
        if (followers.isAlone()) {
            // Nobody could take over: stepping down would only waste a term for each time-out that the disk is late.
            return Long.MAX_VALUE;
        }
        long toleranceNs = memberState.electionMinNs();
        long contactNs = followers.contactOfMajorityNs();
        long contactEndNs = contactNs == Long.MAX_VALUE ? Long.MAX_VALUE : contactNs + toleranceNs;
        boolean isForcePending = memberState.forcedIndex() < memberState.terms.lastIndex();
        return isForcePending ? Math.min(contactEndNs, forcedNs + toleranceNs) : contactEndNs;
    }

    /**
     * Commits what a majority has forced if it is of this term; entries of earlier terms are never committed by
     * counting (§5.4.2).
     */
    private void raiseCommit() {
        long forcedByMajority = followers.forcedByMajority(memberState.forcedIndex());
        if (forcedByMajority > memberState.commitIndex()
                && memberState.terms.termAt(forcedByMajority) == memberState.term()) {
            memberState.commit(forcedByMajority);
        }
    }

    private void beginRound(long nowNs, RaftOutput output) {
        roundId++;
        roundCommitIndex = memberState.commitIndex();
        heartbeatDueNs = nowNs + memberState.settings.times().heartbeatNs();
        heartbeatRounds.sent(roundId, nowNs);
        if (isSettled()) {
            pendingReads.join(roundId, memberState.commitIndex());
        }
        replication.setRounds(roundId, settledRoundId());
        for (int i = 0; i < followers.count(); i++) {
            if (!followers.isSelf(i)) {
                replication.sendRound(followers.peer(i), nowNs, output);
            }
        }
    }

    private void confirmRounds(RaftOutput output) {
        confirmedRoundId = Math.max(confirmedRoundId, followers.roundOfMajority(roundId));
        pendingReads.confirm(confirmedRoundId, output);
    }

    /** See {@link RaftCore#leaseEndNs}. */
    long leaseEndNs() {
        if (!isSettled() || leadershipTransfer.isOpen() || leadershipTransfer.hasNotifiedAnyone()) {
            return Long.MIN_VALUE;
        }
        if (followers.isAlone()) {
            return Long.MAX_VALUE;
        }
        CoreSettings own = memberState.settings;
        return own.hasLease()
                ? heartbeatRounds.leaseEndNs(confirmedRoundId, lowestElectionMinNs, own.maxClockDriftPpm())
                : Long.MIN_VALUE;
    }

    /**
     * Asks the target of a transfer to start an election once it has the whole log, and repeats that with each
     * heartbeat, in case the message was lost. Entries in progress are committed first, because a former leader could
     * not tell their proposers the outcome.
     */
    private void sendTimeoutNow(boolean isHeartbeatDue, RaftOutput output) {
        Progress target = leadershipTransfer.isOpen() ? followers.find(leadershipTransfer.targetId()) : null;
        boolean isAllCommitted = memberState.commitIndex() == memberState.terms.lastIndex();
        boolean isDue = isAllCommitted && (!leadershipTransfer.isTargetNotified() || isHeartbeatDue);
        if (target != null && isDue && target.matchIndex() == memberState.terms.lastIndex()) {
            leadershipTransfer.targetNotified();
            output.message(target.memberId(), memberState.hardSequence(), new TimeoutNow(memberState.sender()));
        }
    }

    /**
     * A leader that is no longer a voter steps down once that is committed, and asks the follower with the most
     * complete log to take over.
     */
    private void stepDownIfRemoved(RaftOutput output) {
        if (!memberState.isMembershipCommitted() || memberState.isVoter()) {
            return;
        }
        Progress best = followers.best();
        if (best != null && best.matchIndex() == memberState.terms.lastIndex()) {
            output.message(best.memberId(), memberState.hardSequence(), new TimeoutNow(memberState.sender()));
        }
        memberState.become(Role.FOLLOWER, CoreSettings.NOBODY);
    }

    /**
     * Steps down at once and asks the follower with the most complete log to take over without waiting for its
     * time-out.
     */
    void resign(RaftOutput output) {
        if (memberState.role() != Role.LEADER) {
            return;
        }
        Progress best = followers.best();
        if (best != null) {
            output.message(best.memberId(), memberState.hardSequence(), new TimeoutNow(memberState.sender()));
        }
        memberState.become(Role.FOLLOWER, CoreSettings.NOBODY);
    }
}
