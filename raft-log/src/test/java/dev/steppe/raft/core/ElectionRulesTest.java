package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.reply;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class ElectionRulesTest {
    private static final long MIN_NS = OneCore.TIMES.electionMinNs();
    private static final long MAX_NS = OneCore.TIMES.electionMaxNs();

    @Test
    void staysQuietBeforeTheShortestTimeOut() {
        OneCore server = new OneCore(3, 4, 1, 4).waits(MIN_NS - 1);
        assertEquals(Role.FOLLOWER, server.core.role());
        assertTrue(server.core.nextDeadlineNs() >= 10_000 + MIN_NS);
        assertTrue(server.core.nextDeadlineNs() < 10_000 + MAX_NS);
    }

    @Test
    void requestsPreVotesWithoutRaisingItsTerm() {
        OneCore server = new OneCore(3, 4, 1, 4).waits(MAX_NS);
        assertEquals(Role.PRE_CANDIDATE, server.core.role());
        assertEquals(4, server.core.term());
        assertEquals(0, server.output.hardSequence());
        VoteRequest request = (VoteRequest) server.messageTo(3);
        assertTrue(request.preVote());
        assertEquals(2, request.lastIndex());
        assertEquals(4, request.lastTerm());
    }

    @Test
    void delaysVoteRequestsUntilTermAndOwnVoteAreForced() {
        OneCore server = new OneCore(3, 4, 1, 4).startsElection();
        assertEquals(5, server.output.hardTerm());
        assertEquals(1, server.output.hardVotedFor());
        assertEquals(server.output.hardSequence(), server.outgoingTo(2).afterHardState());
        assertNotEquals(0, server.output.hardSequence());
    }

    @Test
    void countsItsOwnVoteOnlyOnceItIsForced() {
        OneCore server = new OneCore(1, 0).waits(0);
        assertEquals(Role.CANDIDATE, server.core.role());
        server.forcesHardState();
        assertEquals(Role.LEADER, server.core.role());
        OneCore ofThree = new OneCore(3, 4, 1, 4).startsElection();
        long sequence = ofThree.output.hardSequence();
        VoteRequest request = (VoteRequest) ofThree.messageTo(2);
        ofThree.receives(reply(2, 5, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.CANDIDATE, ofThree.core.role());
        ofThree.step(new RaftInput.HardStateForced(sequence));
        assertEquals(Role.LEADER, ofThree.core.role());
    }

    @Test
    void ignoresAForceOfAnEarlierTermWhileItsOwnVoteIsUnforced() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(voteRequest(2, 6, false, 2, 4));
        long earlier = server.output.hardSequence();
        server.startsElection();
        VoteRequest request = (VoteRequest) server.messageTo(2);
        server.step(new RaftInput.HardStateForced(earlier));
        server.receives(reply(2, 7, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.CANDIDATE, server.core.role());
    }

    @Test
    void appendsAnEmptyEntryOfItsTermFirst() {
        OneCore server = new OneCore(3, 4, 1, 4).leads();
        assertEquals(AppendSource.NO_OP, server.output.appendSource());
        assertEquals(3, server.output.appendFirstIndex());
        assertEquals(5, server.output.appendTerm());
        assertTrue(server.output.roleChanged());
    }

    @Test
    void countsNoVoteTwice() {
        OneCore server = new OneCore(5, 4, 1, 4).startsElection();
        VoteRequest request = (VoteRequest) server.messageTo(2);
        server.forcesHardState();
        VoteReply vote = reply(2, 5, OneCore.INCARNATION, request.ballotId(), true);
        server.receives(vote).receives(vote).receives(vote);
        assertEquals(Role.CANDIDATE, server.core.role());
    }

    @Test
    void ignoresVotesOfAnotherRoundOrIncarnationOrOfANonMember() {
        OneCore server = new OneCore(3, 4, 1, 4).startsElection();
        VoteRequest request = (VoteRequest) server.messageTo(2);
        server.forcesHardState();
        server.receives(reply(2, 5, OneCore.INCARNATION, request.ballotId() - 1, true));
        server.receives(reply(2, 5, OneCore.INCARNATION - 1, request.ballotId(), true));
        server.receives(reply(9, 5, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.CANDIDATE, server.core.role());
    }

    /**
     * The votes may have been in transit for any time, and the members that gave them may have lost their disks since.
     */
    @Test
    void ignoresVotesFromBeforeASuspension() {
        OneCore server = new OneCore(3, 4, 1, 4).startsElection();
        VoteRequest request = (VoteRequest) server.messageTo(2);
        server.forcesHardState().step(RaftInput.Signal.SUSPENDED);
        server.receives(reply(2, 5, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.CANDIDATE, server.core.role());
    }

    @Test
    void refusesVoteToShorterLog() {
        assertFalse(
                new OneCore(3, 4, 1, 4).receives(voteRequest(2, 5, false, 1, 4)).granted());
    }

    @Test
    void refusesVoteToLongerLogOfEarlierTerm() {
        assertFalse(
                new OneCore(3, 4, 1, 4).receives(voteRequest(2, 5, false, 9, 3)).granted());
    }

    @Test
    void grantsVoteToEqualLogAndToShorterLogOfLaterTerm() {
        assertTrue(
                new OneCore(3, 4, 1, 4).receives(voteRequest(2, 5, false, 2, 4)).granted());
        assertTrue(
                new OneCore(3, 4, 1, 4).receives(voteRequest(2, 6, false, 1, 5)).granted());
    }

    @Test
    void repeatsItsVoteButGrantsNoOther() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(voteRequest(2, 5, false, 2, 4));
        long sequence = server.output.hardSequence();
        assertTrue(server.receives(voteRequest(2, 5, false, 2, 4)).granted());
        assertEquals(sequence, server.outgoingTo(2).afterHardState());
        assertFalse(server.receives(voteRequest(3, 5, false, 2, 4)).granted());
    }

    @Test
    void delaysItsVoteUntilItIsForced() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(voteRequest(2, 5, false, 2, 4));
        assertTrue(server.granted());
        assertNotEquals(0, server.output.hardSequence());
        assertEquals(server.output.hardSequence(), server.outgoingTo(2).afterHardState());
    }

    @Test
    void restartsItsTimerOnlyWhenItGrantsAVote() {
        OneCore server = new OneCore(3, 4, 1, 4);
        long first = server.core.nextDeadlineNs();
        server.nowNs += MIN_NS / 2;
        server.receives(voteRequest(2, 5, false, 1, 4));
        assertEquals(first, server.core.nextDeadlineNs());
        server.nowNs = first - 1;
        server.receives(voteRequest(3, 5, false, 2, 4));
        assertTrue(server.core.nextDeadlineNs() >= server.nowNs + MIN_NS);
    }

    @Test
    void drawsAnotherTimeOutForEachAttempt() {
        OneCore server = new OneCore(3, 4, 1, 4);
        long distinct = IntStream.range(0, 20)
                .mapToLong(i -> {
                    server.waits(MAX_NS);
                    return server.core.nextDeadlineNs() - server.nowNs;
                })
                .distinct()
                .count();
        assertTrue(distinct > 10, "distinct time-outs: " + distinct);
    }

    @Test
    void refusesVotesWhileItHearsALeader() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(append(2, 4, 2, 4));
        server.nowNs += MIN_NS - 1;
        assertFalse(server.receives(voteRequest(3, 4, true, 9, 4)).granted());
        assertFalse(server.receives(voteRequest(3, 9, false, 9, 4)).granted());
        assertEquals(4, server.core.term());
        server.nowNs += 1;
        assertTrue(server.receives(voteRequest(3, 4, true, 9, 4)).granted());
    }

    @Test
    void votesAtOnceWhenTheLeaderItselfRequestsVotes() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(append(2, 4, 2, 4));
        assertTrue(server.receives(voteRequest(2, 4, true, 2, 4)).granted());
    }

    @Test
    void changesNothingInAPreVote() {
        OneCore server = new OneCore(3, 4, 1, 4);
        long before = server.core.stateHash();
        assertTrue(server.receives(voteRequest(2, 8, true, 2, 4)).granted());
        assertEquals(before, server.core.stateHash());
    }

    @Test
    void repliesToALaggingCandidateWithTheLaterTerm() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(voteRequest(2, 3, true, 9, 3));
        assertFalse(server.granted());
        assertEquals(4, server.onlyMessage().term());
    }

    @Test
    void entersTheLaterTermOfAReply() {
        OneCore server = new OneCore(3, 4, 1, 4).waits(MAX_NS);
        VoteRequest request = (VoteRequest) server.messageTo(2);
        server.receives(reply(2, 9, OneCore.INCARNATION, request.ballotId(), false));
        assertEquals(Role.FOLLOWER, server.core.role());
        assertEquals(9, server.core.term());
    }

    @Test
    void keepsItsVoteWhenItsElectionFailsWithinTheTerm() {
        OneCore server = new OneCore(3, 4, 1, 4).startsElection();
        server.forcesHardState().receives(append(2, 5, 2, 4));
        assertEquals(Role.FOLLOWER, server.core.role());
        assertEquals(1, server.core.votedFor());
        assertFalse(server.receives(voteRequest(3, 5, false, 9, 5)).granted());
    }

    @Test
    void refusesToStartWithATermBelowItsLog() {
        Assertions.assertThrows(InvariantBroken.class, () -> new OneCore(3, 3, 1, 4));
    }
}
