package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.message.RaftMessage.AppendRequest;

/**
 * Handles a leader's entries: checks that the logs agree at the entry before the run, truncates only at a conflicting
 * term, appends new entries, and acknowledges what is forced. Entries that are already present are never touched, so an
 * old or reordered append cannot remove acknowledged ones. Entries up to the log's base were committed, so every leader
 * has the same.
 */
final class FollowerState {
    private final MemberState memberState;
    private final Election election;
    private QuarantineExit quarantineExit;
    private long leaderIncarnation;
    private long matchedTerm;
    private long matchedIndex;
    private long reportedIndex;

    FollowerState(MemberState memberState, Election election, long nowNs) {
        this.memberState = memberState;
        this.election = election;
        Quarantine quarantine = memberState.quarantine();
        // A blank directory may have replaced another one that had voted.
        boolean mayHaveVoted = quarantine != Quarantine.NONE && quarantine != Quarantine.DOUBTFUL;
        long quarantineNs = memberState.settings.times().quarantineNs();
        quarantineExit = new QuarantineExit(mayHaveVoted ? nowNs + quarantineNs : nowNs);
    }

    private FollowerState(FollowerState other, MemberState memberState, Election election) {
        this.memberState = memberState;
        this.election = election;
        quarantineExit = other.quarantineExit.copy();
        leaderIncarnation = other.leaderIncarnation;
        matchedTerm = other.matchedTerm;
        matchedIndex = other.matchedIndex;
        reportedIndex = other.reportedIndex;
    }

    /**
     * Restarts the quarantine after the directory turned out to be an older copy. This member may have made promises in
     * a later incarnation than its own, and no longer knows them.
     */
    void restored(long nowNs) {
        quarantineExit = new QuarantineExit(nowNs + memberState.settings.times().quarantineNs());
    }

    FollowerState copy(MemberState stateCopy, Election electionCopy) {
        return new FollowerState(this, stateCopy, electionCopy);
    }

    /** Incarnation of the current leader. */
    long leaderIncarnation() {
        return leaderIncarnation;
    }

    /** A message of this term's leader has arrived. */
    void follow(int leaderId, long incarnation, long nowNs) {
        if (memberState.role() == Role.LEADER) {
            throw Invariant.broken(
                    "two leaders in one term: term, other, own", memberState.term(), leaderId, own().memberId());
        }
        memberState.become(Role.FOLLOWER, leaderId);
        election.heardLeader(nowNs);
        leaderIncarnation = incarnation;
        if (matchedTerm != memberState.term()) {
            matchedTerm = memberState.term();
            matchedIndex = 0;
            reportedIndex = 0;
        }
    }

    /** Handles an append of this term or an earlier one. */
    void onAppendRequest(AppendRequest request, RaftInput.Arrived arrived, long nowNs, RaftOutput output) {
        if (request.term() < memberState.term()) {
            // Tells an old leader, or one that we have overtaken in a lost election, which term it must enter.
            replyRefusing(request, Math.max(1, request.prevIndex()), 1, 0, output);
            return;
        }
        follow(request.fromMember(), request.incarnation(), nowNs);
        if (request.isSettled() && request.toIncarnation() == memberState.incarnation()) {
            quarantineExit.settled(request.term(), request.commitIndex());
        }
        if (memberState.isInstalling()) {
            // The log is undefined until the snapshot is installed; only the round is confirmed.
            if (request.roundId() != 0) {
                replyAccepting(request.roundId(), output);
            }
            return;
        }
        if (agrees(request, output)) {
            store(request, arrived, output);
            matchedIndex = Math.max(matchedIndex, request.lastIndex());
            memberState.commit(Math.min(request.commitIndex(), request.lastIndex()));
            endQuarantineIfComplete(nowNs);
            boolean allForced = memberState.forcedIndex() >= request.lastIndex();
            if (request.roundId() != 0 || (request.entryCount() > 0 && allForced)) {
                replyAccepting(request.roundId(), output);
            }
        }
    }

    /**
     * Called when more of the log is forced. Reports the progress to the leader if the forced entries agree with the
     * leader's log.
     */
    void onForced(long nowNs, RaftOutput output) {
        if (hasLeaderWithLog()) {
            endQuarantineIfComplete(nowNs);
            if (ownMatchIndex() > reportedIndex) {
                replyAccepting(0, output);
            }
        }
    }

    /**
     * Entries up to {@code index} agree with the leader's log, because they came with its snapshot or were already
     * committed here.
     */
    void hasSnapshot(long index, long nowNs) {
        if (hasLeaderWithLog()) {
            matchedIndex = Math.max(matchedIndex, index);
            endQuarantineIfComplete(nowNs);
        }
    }

    /** The end of the quarantine is forced: informs the leader at once instead of with the next round. */
    void onHealed(RaftOutput output) {
        if (hasLeaderWithLog()) {
            replyAccepting(0, output);
        }
    }

    long fold(long hash) {
        long folded = StateHash.fold(StateHash.fold(hash, leaderIncarnation), matchedTerm);
        return quarantineExit.fold(StateHash.fold(StateHash.fold(folded, matchedIndex), reportedIndex));
    }

    private boolean hasLeaderWithLog() {
        return memberState.role() == Role.FOLLOWER
                && memberState.leaderId() != CoreSettings.NOBODY
                && matchedTerm == memberState.term();
    }

    private void endQuarantineIfComplete(long nowNs) {
        boolean isOpen = memberState.quarantine() != Quarantine.NONE && matchedTerm == memberState.term();
        if (isOpen && quarantineExit.isComplete(memberState.term(), ownMatchIndex(), nowNs)) {
            memberState.endQuarantine();
        }
    }

    /** Whether the logs agree at the entry before the run; replies if they do not. */
    private boolean agrees(AppendRequest request, RaftOutput output) {
        long prevIndex = request.prevIndex();
        if (prevIndex > memberState.terms.lastIndex()) {
            replyRefusing(request, prevIndex, memberState.terms.lastIndex() + 1, 0, output);
            return false;
        }
        if (prevIndex < memberState.terms.baseIndex()) {
            boolean reachesBehindBase = request.lastIndex() >= memberState.terms.baseIndex();
            if (reachesBehindBase && request.entryTerm() != memberState.terms.baseTerm()) {
                throw contradiction(memberState.terms.baseIndex(), request.entryTerm(), memberState.terms.baseTerm());
            }
            return true;
        }
        long termHere = memberState.terms.termAt(prevIndex);
        if (termHere == request.prevTerm()) {
            return true;
        }
        if (prevIndex <= memberState.commitIndex()) {
            throw contradiction(prevIndex, request.prevTerm(), termHere);
        }
        replyRefusing(request, prevIndex, memberState.terms.runFirstIndex(prevIndex), termHere, output);
        return false;
    }

    private static RuntimeException contradiction(long index, long leaderTerm, long termHere) {
        return Invariant.broken(
                "the leader contradicts a committed entry: index, its term, term here", index, leaderTerm, termHere);
    }

    private void store(AppendRequest request, RaftInput.Arrived arrived, RaftOutput output) {
        long newIndex = Math.max(request.prevIndex(), memberState.terms.baseIndex()) + 1;
        long lastIndex = request.lastIndex();
        while (newIndex <= Math.min(lastIndex, memberState.terms.lastIndex())
                && memberState.terms.termAt(newIndex) == request.entryTerm()) {
            newIndex = Math.min(lastIndex, memberState.terms.runLastIndex(newIndex)) + 1;
        }
        if (newIndex > lastIndex) {
            return;
        }
        if (newIndex <= memberState.terms.lastIndex()) {
            memberState.truncateFrom(newIndex);
            output.truncateFrom(newIndex);
        }
        int skipCount = (int) (newIndex - request.prevIndex() - 1);
        memberState.terms.append(request.entryTerm(), request.entryCount() - skipCount, request.entryBytes());
        output.append(AppendSource.ARRIVED, newIndex, lastIndex, request.entryTerm(), skipCount);
        for (int i = 0; i < arrived.membershipCount(); i++) {
            if (arrived.membershipIndex(i) >= newIndex) {
                memberState.memberships.push(arrived.membershipIndex(i), arrived.membership(i));
            }
        }
    }

    private long ownMatchIndex() {
        return Math.min(memberState.forcedIndex(), matchedIndex);
    }

    private void replyAccepting(long roundId, RaftOutput output) {
        reportedIndex = ownMatchIndex();
        output.appendReply(memberState.leaderId(), memberState.hardSequence(), reportedIndex)
                .from(
                        own().memberId(),
                        own().directoryId(),
                        memberState.incarnation(),
                        memberState.term(),
                        leaderIncarnation)
                .counting(!memberState.isQuarantined())
                .round(roundId)
                .accepting(reportedIndex, matchedIndex);
    }

    private void replyRefusing(
            AppendRequest request, long refusedPrevIndex, long conflictIndex, long conflictTerm, RaftOutput output) {
        // The reply carries our term, so an older request's round id would be mistaken for a round of this term. The
        // sender may lead again with another directory, whose incarnations and rounds count from the start.
        long roundId = request.term() == memberState.term() ? request.roundId() : 0;
        output.appendReply(request.fromMember(), memberState.hardSequence(), 0)
                .from(
                        own().memberId(),
                        own().directoryId(),
                        memberState.incarnation(),
                        memberState.term(),
                        request.incarnation())
                .counting(!memberState.isQuarantined())
                .round(roundId)
                .refusing(refusedPrevIndex, conflictIndex, conflictTerm);
    }

    private CoreSettings own() {
        return memberState.settings;
    }
}
