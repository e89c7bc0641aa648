package dev.steppe.raft.core;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.BootstrapRequest;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.quorum.Ballot;
import dev.steppe.raft.quorum.Membership;

/**
 * Requests and grants votes. A round of pre-votes precedes each candidacy, and a member that hears a leader votes for
 * nobody else (Ongaro thesis §9.6, §4.2.3), so a member that cannot reach a majority disturbs nobody. Only a target of
 * a leadership transfer bypasses both. A candidate counts its own vote only once it is forced, and votes of others for
 * no longer than the longest time-out.
 *
 * <p>Memberships differ between logs, so a member may get a request from a server that it does not know as a voter, or
 * although it does not know itself as one. Then the candidate's log decides: only a log strictly ahead of ours can
 * contain the entry that we lack; any other candidate does not need our vote to win. Other requests, above all from
 * removed servers and wiped directories, get no reply.
 */
final class Election {
    private final MemberState memberState;
    private final Ballot ballot;
    private final Bootstrap bootstrap;
    private long ballotId;
    private long requestsSentNs;
    private boolean areRequestsSent;
    private long deadlineNs;
    private long stickyUntilNs;
    private long doubtEndsNs;
    private long randomState;
    private long roundCount;
    private long leaderLossCount;
    private int unableCount;

    Election(MemberState memberState, long seed, long nowNs) {
        this.memberState = memberState;
        ballot = new Ballot(membership().voterCount());
        bootstrap = new Bootstrap(nowNs);
        randomState = seed;
        // With leases, an earlier incarnation may have promised its leader to vote for nobody else for that long.
        stickyUntilNs = memberState.settings.hasLease()
                ? nowNs + memberState.settings.times().electionMinNs()
                : nowNs;
        doubtEndsNs = nowNs + memberState.settings.times().quarantineNs();
        if (isSoleVoter()) {
            deadlineNs = nowNs;
            doubtEndsNs = nowNs;
        } else {
            restartTimer(nowNs);
        }
    }

    private Election(Election other, MemberState memberState) {
        this.memberState = memberState;
        ballot = other.ballot.copy();
        bootstrap = other.bootstrap.copy();
        ballotId = other.ballotId;
        requestsSentNs = other.requestsSentNs;
        areRequestsSent = other.areRequestsSent;
        deadlineNs = other.deadlineNs;
        stickyUntilNs = other.stickyUntilNs;
        doubtEndsNs = other.doubtEndsNs;
        randomState = other.randomState;
        roundCount = other.roundCount;
        leaderLossCount = other.leaderLossCount;
        unableCount = other.unableCount;
    }

    Election copy(MemberState stateCopy) {
        return new Election(this, stateCopy);
    }

    long deadlineNs() {
        if (mayBootstrap()) {
            return Math.min(deadlineNs, bootstrap.dueNs());
        }
        return memberState.quarantine() == Quarantine.DOUBTFUL ? Math.min(deadlineNs, doubtEndsNs) : deadlineNs;
    }

    /** Number of rounds that this member has started, pre-votes included. */
    long roundCount() {
        return roundCount;
    }

    /** How often this member lost a leader that it had followed. */
    long leaderLossCount() {
        return leaderLossCount;
    }

    /**
     * Number of voters that replied in this round that they are quarantined; early in a round, the number of the
     * previous one.
     */
    int quarantinedVoterCount() {
        return isRequestingVotes() ? Math.max(unableCount, ballot.unableCount()) : 0;
    }

    /** A message of this term's leader has arrived. */
    void heardLeader(long nowNs) {
        stickyUntilNs = nowNs + memberState.electionMinNs();
        doubtEndsNs = nowNs + memberState.settings.times().quarantineNs();
        restartTimer(nowNs);
    }

    /**
     * Called when the quarantine has ended and this member may vote again. The only voter of a group starts an election
     * at once.
     */
    void healed(long nowNs) {
        if (isSoleVoter()) {
            deadlineNs = nowNs;
        }
    }

    /** Draws a new time-out, starting now. */
    void restartTimer(long nowNs) {
        randomState += 0x9E3779B97F4A7C15L;
        long span = memberState.electionMaxNs() - memberState.electionMinNs();
        long drawn = Long.remainderUnsigned(StateHash.fold(randomState, span), span);
        deadlineNs = nowNs + memberState.electionMinNs() + drawn;
    }

    void onVoteRequest(VoteRequest request, long nowNs, RaftOutput output) {
        boolean isVoterHere = membership().isVoter(request.fromMember(), request.directoryId());
        if (!isVoterHere && !isAhead(request)) {
            return;
        }
        boolean granted = request.preVote() ? wouldVote(request, nowNs) : grantsVote(request, nowNs);
        VoteReply reply = new VoteReply(
                memberState.sender(), request.incarnation(), request.ballotId(), granted, memberState.isQuarantined());
        output.message(request.fromMember(), memberState.hardSequence(), reply);
    }

    void onVoteReply(VoteReply reply, long nowNs, RaftOutput output) {
        boolean ofThisRound = reply.requesterIncarnation() == memberState.incarnation() && reply.ballotId() == ballotId;
        int ordinal = membership().ordinalOf(reply.fromMember());
        boolean isVoter = ordinal >= 0 && ordinal < membership().voterCount();
        if (!ofThisRound || !isRequestingVotes() || !isVoter || haveVotesExpired(nowNs)) {
            return;
        }
        if (reply.quarantined()) {
            ballot.recordUnable(ordinal);
        } else {
            ballot.record(ordinal, reply.granted());
            advanceIfWon(nowNs, output);
        }
    }

    /** Replies to a blank member's question whether this log is empty. */
    void onBootstrapRequest(BootstrapRequest request, RaftOutput output) {
        output.message(
                request.fromMember(),
                memberState.hardSequence(),
                new BootstrapReply(
                        memberState.sender(),
                        request.directoryId(),
                        request.incarnation(),
                        request.requestId(),
                        memberState.isEmpty()));
    }

    void onBootstrapReply(BootstrapReply reply, long nowNs) {
        boolean isForThisRound = reply.requesterDirectoryId() == memberState.settings.directoryId()
                && reply.requesterIncarnation() == memberState.incarnation()
                && reply.requestId() == bootstrap.requestId();
        int ordinal = membership().ordinalOf(reply.fromMember());
        if (mayBootstrap()
                && isForThisRound
                && ordinal >= 0
                && ordinal < membership().voterCount()) {
            bootstrap.record(ordinal, reply.directoryId(), reply.term(), reply.isEmpty());
            endQuarantineIfNew(nowNs);
        }
    }

    /**
     * Called after the machine was suspended: the votes of this round may be older than they seem, so they no longer
     * count.
     */
    void suspended(long nowNs) {
        requestsSentNs = nowNs - memberState.settings.times().longestNs();
    }

    /** The leader asks this member to take over. */
    void onTimeoutNow(TimeoutNow message, long nowNs, RaftOutput output) {
        boolean isFromLeader = message.term() == memberState.term() && message.fromMember() == memberState.leaderId();
        if (isFromLeader
                && memberState.role() == Role.FOLLOWER
                && memberState.isVoter()
                && memberState.mayBeCandidate()) {
            becomeCandidate(true, nowNs, output);
        }
    }

    /** More hard state is forced; a candidate's vote for itself may now count. */
    void onHardStateForced(long nowNs, RaftOutput output) {
        boolean isOwnVoteForced =
                memberState.role() == Role.CANDIDATE && memberState.hardStateForced() == memberState.hardSequence();
        if (!isOwnVoteForced) {
            return;
        }
        if (!areRequestsSent) {
            areRequestsSent = true;
            requestsSentNs = nowNs;
        }
        if (isSoleVoter() || !haveVotesExpired(nowNs)) {
            recordOwnVote();
            advanceIfWon(nowNs, output);
        }
    }

    /** Starts a round if no leader was heard in time, unless this member may not be a candidate. */
    void expire(long nowNs, RaftOutput output) {
        if (memberState.role() == Role.LEADER) {
            return;
        }
        if (memberState.quarantine() == Quarantine.DOUBTFUL && nowNs >= doubtEndsNs) {
            // No leader has restored this member in time, so all members may have lost power at once.
            memberState.endQuarantine();
        }
        if (mayBootstrap() && nowNs >= bootstrap.dueNs()) {
            bootstrap.requestsSent(nowNs + memberState.settings.times().heartbeatNs());
            sendToVoters(new BootstrapRequest(memberState.sender(), bootstrap.requestId()), output);
            endQuarantineIfNew(nowNs);
        }
        if (nowNs < deadlineNs) {
            return;
        }
        if (memberState.role() == Role.CANDIDATE && memberState.hardStateForced() != memberState.hardSequence()) {
            // Its vote for itself is still being forced; another term would only have to be forced as well.
            restartTimer(nowNs);
            return;
        }
        if (memberState.leaderId() != CoreSettings.NOBODY) {
            leaderLossCount++;
        }
        if (!memberState.mayBeCandidate()) {
            memberState.become(Role.FOLLOWER, CoreSettings.NOBODY);
            restartTimer(nowNs);
            return;
        }
        memberState.become(Role.PRE_CANDIDATE, CoreSettings.NOBODY);
        beginRound(nowNs);
        recordOwnVote();
        requestVotes(true, false, output);
        advanceIfWon(nowNs, output);
    }

    long fold(long hash) {
        long folded = StateHash.fold(StateHash.fold(hash, ballot.bits()), ballotId);
        folded = StateHash.fold(StateHash.fold(folded, areRequestsSent ? requestsSentNs : -1), deadlineNs);
        folded = StateHash.fold(StateHash.fold(folded, stickyUntilNs), doubtEndsNs);
        return bootstrap.fold(StateHash.fold(folded, randomState));
    }

    private Membership membership() {
        return memberState.membership();
    }

    /** Whether this member is one of the first voters and knows only the configured membership. */
    private boolean mayBootstrap() {
        return memberState.quarantine() == Quarantine.BLANK
                && memberState.isEmpty()
                && memberState.memberships.latestIndex() == 0
                && memberState.isVoter();
    }

    private void endQuarantineIfNew(long nowNs) {
        int ownOrdinal = membership().ordinalOf(memberState.settings.memberId());
        if (!bootstrap.isNew(membership().voterCount(), ownOrdinal, nowNs)) {
            return;
        }
        if (bootstrap.highestTerm() > 0 && bootstrap.highestTerm() >= memberState.term()) {
            memberState.enterTerm(bootstrap.highestTerm() + 1);
        }
        memberState.endQuarantine();
        restartTimer(nowNs);
    }

    private boolean isSoleVoter() {
        return memberState.isVoter() && membership().voterCount() == 1;
    }

    private boolean isRequestingVotes() {
        return memberState.role() == Role.PRE_CANDIDATE || memberState.role() == Role.CANDIDATE;
    }

    /**
     * Votes may be delayed for any time, and a vote from a voter's earlier incarnation must not count for ever.
     * Requests leave only when the candidate's term is forced, so nobody can have voted before that.
     */
    private boolean haveVotesExpired(long nowNs) {
        return memberState.role() == Role.CANDIDATE
                && areRequestsSent
                && nowNs - requestsSentNs >= memberState.settings.times().longestNs();
    }

    private void recordOwnVote() {
        if (memberState.isVoter()) {
            ballot.record(membership().ordinalOf(memberState.settings.memberId()), true);
        }
    }

    /** Whether a vote in the next term would be granted; changes nothing here. */
    private boolean wouldVote(VoteRequest request, long nowNs) {
        return mayVoteFor(request)
                && request.term() >= memberState.term()
                && !hasOtherLeader(request.fromMember(), nowNs)
                && isUpToDate(request);
    }

    private boolean grantsVote(VoteRequest request, long nowNs) {
        if (request.term() < memberState.term() || !mayVoteFor(request)) {
            return false;
        }
        if (request.term() > memberState.term()) {
            if (!request.transfer() && hasOtherLeader(request.fromMember(), nowNs)) {
                return false;
            }
            memberState.enterTerm(request.term());
        }
        boolean free = memberState.votedFor() == CoreSettings.NOBODY || memberState.votedFor() == request.fromMember();
        if (!free || !isUpToDate(request)) {
            return false;
        }
        memberState.vote(request.fromMember());
        memberState.become(Role.FOLLOWER, memberState.leaderId());
        restartTimer(nowNs);
        return true;
    }

    /**
     * A quarantined member never votes; one that does not know itself as a voter votes only for a log that is ahead.
     */
    private boolean mayVoteFor(VoteRequest request) {
        return !memberState.isQuarantined() && (memberState.isVoter() || isAhead(request));
    }

    /**
     * Whether this member leads, or has heard its leader within the shortest time-out. A request from that leader
     * itself shows that it has stepped down.
     */
    private boolean hasOtherLeader(int candidateId, long nowNs) {
        if (memberState.role() == Role.LEADER) {
            return true;
        }
        return nowNs < stickyUntilNs && memberState.leaderId() != candidateId;
    }

    /**
     * Whether the candidate's log is at least as up to date as ours: it has a later last term, or the same last term
     * and is not shorter (Raft paper §5.4.1).
     */
    private boolean isUpToDate(VoteRequest request) {
        long ownLastTerm = memberState.terms.lastTerm();
        return request.lastTerm() > ownLastTerm
                || (request.lastTerm() == ownLastTerm && request.lastIndex() >= memberState.terms.lastIndex());
    }

    private boolean isAhead(VoteRequest request) {
        boolean isEqual = request.lastTerm() == memberState.terms.lastTerm()
                && request.lastIndex() == memberState.terms.lastIndex();
        return !isEqual && isUpToDate(request);
    }

    private void beginRound(long nowNs) {
        roundCount++;
        ballotId++;
        unableCount = ballot.unableCount();
        ballot.clear(membership().voterCount());
        areRequestsSent = false;
        restartTimer(nowNs);
    }

    private void advanceIfWon(long nowNs, RaftOutput output) {
        if (ballot.verdict() != Ballot.Verdict.WON) {
            return;
        }
        if (memberState.role() == Role.CANDIDATE) {
            memberState.become(Role.LEADER, memberState.settings.memberId());
            return;
        }
        becomeCandidate(false, nowNs, output);
    }

    private void becomeCandidate(boolean transfer, long nowNs, RaftOutput output) {
        memberState.enterTerm(memberState.term() + 1);
        if (memberState.isVoter()) {
            memberState.vote(memberState.settings.memberId());
        }
        memberState.become(Role.CANDIDATE, CoreSettings.NOBODY);
        beginRound(nowNs);
        requestVotes(false, transfer, output);
    }

    private void requestVotes(boolean preVote, boolean transfer, RaftOutput output) {
        sendToVoters(
                new VoteRequest(
                        memberState.sender(),
                        preVote,
                        transfer,
                        ballotId,
                        memberState.terms.lastIndex(),
                        memberState.terms.lastTerm()),
                output);
    }

    private void sendToVoters(RaftMessage request, RaftOutput output) {
        int ownId = memberState.settings.memberId();
        for (int i = 0; i < membership().voterCount(); i++) {
            if (membership().memberId(i) != ownId) {
                output.message(membership().memberId(i), memberState.hardSequence(), request);
            }
        }
    }
}
