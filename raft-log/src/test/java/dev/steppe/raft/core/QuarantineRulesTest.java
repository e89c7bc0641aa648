package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.reply;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static dev.steppe.raft.core.OneCore.voters;
import static dev.steppe.raft.core.OneCore.withEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import org.junit.jupiter.api.Test;

class QuarantineRulesTest {
    private static final long MAX_NS = OneCore.TIMES.electionMaxNs();

    private static OneCore damaged(int voterCount) {
        return new OneCore(
                voters(voterCount).pinned(1, OneCore.DIRECTORY), Quarantine.DAMAGED, CoreSettings.NO_LEASE, 0);
    }

    private static OneCore doubtful(int voterCount) {
        return new OneCore(
                voters(voterCount).pinned(1, OneCore.DIRECTORY), Quarantine.DOUBTFUL, CoreSettings.NO_LEASE, 4, 1, 4);
    }

    /** Three entries of leader 2 in term 6, of which it has committed two. */
    private static AppendRequest refill(long toIncarnation, boolean isSettled) {
        AppendRequest request = append(2, 6, 0, 0).after(0, 0, 2).to(toIncarnation, isSettled);
        return withEntries(request, 5, 3);
    }

    private static AppendReply lastReply(OneCore server) {
        return server.messageTo(2, AppendReply.class);
    }

    /** Lets heartbeats arrive until every vote of an earlier incarnation has expired. */
    private static OneCore outlives(OneCore server) {
        for (long passed = 0; passed < 2 * MAX_NS; passed += OneCore.TIMES.electionMinNs()) {
            server.nowNs += OneCore.TIMES.electionMinNs();
            server.receives(append(2, 6, 0, 0));
        }
        return server;
    }

    @Test
    void neitherVotesNorStartsElectionsNorCounts() {
        OneCore server = damaged(3).receives(voteRequest(2, 5, false, 9, 4));
        assertFalse(server.granted());
        assertTrue(((VoteReply) server.onlyMessage()).quarantined());
        assertFalse(server.receives(voteRequest(2, 5, true, 9, 4)).granted());
        for (int i = 0; i < 10; i++) {
            server.waits(MAX_NS);
            assertEquals(Role.FOLLOWER, server.core.role());
        }
        assertEquals(0, server.core.term());
        server.receives(append(2, 6, 0, 0).round(3));
        assertFalse(lastReply(server).counts());
        server.receives(new TimeoutNow(new Sender(2, 0, 7, 6)));
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void endsOnceTheLogOfASettledLeaderIsForcedUpToTheFloor() {
        OneCore server = outlives(damaged(3)).receives(refill(OneCore.INCARNATION, true));
        assertFalse(server.storedQuarantine.hasJustEnded(), "nothing is forced");
        server.forces(1);
        assertFalse(server.storedQuarantine.hasJustEnded(), "below the floor");
        server.forces(2);
        assertTrue(server.storedQuarantine.hasJustEnded());
        assertEquals(6, server.output.hardTerm());
        assertEquals(2, server.output.hardVotedFor(), "its vote in this term goes to its leader");
        assertEquals(Quarantine.NONE, server.output.hardQuarantine());
        assertFalse(lastReply(server).counts(), "not before that is forced");
        server.forcesHardState();
        assertFalse(server.core.isQuarantined());
        assertTrue(lastReply(server).counts());
        assertEquals(2, lastReply(server).matchIndex());
        assertFalse(server.receives(voteRequest(3, 6, false, 9, 6)).granted());
    }

    @Test
    void doesNotEndWithALeaderThatIsNotSettledForThisIncarnation() {
        OneCore server = outlives(damaged(3));
        server.receives(refill(OneCore.INCARNATION, false)).forces(3);
        assertFalse(server.storedQuarantine.hasJustEnded());
        server.receives(refill(OneCore.INCARNATION - 1, true));
        assertFalse(server.storedQuarantine.hasJustEnded());
        server.receives(refill(0, true));
        assertFalse(server.storedQuarantine.hasJustEnded());
        server.receives(refill(OneCore.INCARNATION, true));
        assertTrue(server.storedQuarantine.hasJustEnded());
    }

    @Test
    void needsTheFloorOfTheLeaderThatItFollows() {
        OneCore server = outlives(damaged(3)).receives(refill(OneCore.INCARNATION, true));
        server.receives(withEntries(append(3, 7, 0, 0).after(0, 0, 0), 5, 3));
        server.forces(3);
        assertFalse(server.storedQuarantine.hasJustEnded(), "the next leader has named none");
        server.receives(append(3, 7, 3, 5).after(3, 5, 3).to(OneCore.INCARNATION, true));
        assertTrue(server.storedQuarantine.hasJustEnded());
        assertEquals(3, server.output.hardVotedFor());
    }

    @Test
    void lastsUntilEveryVoteOfAnEarlierIncarnationHasExpired() {
        OneCore first = damaged(3).receives(refill(OneCore.INCARNATION, true)).forces(3);
        assertFalse(first.storedQuarantine.hasJustEnded());
        assertTrue(outlives(first).storedQuarantine.hasJustEnded());
        OneCore second = doubtful(3).receives(append(2, 6, 2, 4).after(2, 4, 2).to(OneCore.INCARNATION, true));
        assertTrue(second.storedQuarantine.hasJustEnded(), "one that has its vote need not wait");
    }

    @Test
    void keepsTheEndOfTheQuarantineThroughALaterTerm() {
        OneCore server =
                outlives(damaged(3)).receives(refill(OneCore.INCARNATION, true)).forces(3);
        assertTrue(server.storedQuarantine.hasJustEnded());
        server.receives(append(3, 7, 3, 5).round(4));
        assertEquals(Quarantine.NONE, server.output.hardQuarantine());
        assertFalse(server.storedQuarantine.hasJustEnded(), "reported once");
        assertFalse(server.messageTo(3, AppendReply.class).counts());
        server.forcesHardState();
        assertTrue(server.messageTo(3, AppendReply.class).counts());
    }

    @Test
    void endsAfterDoubtWithoutALeader() {
        OneCore first = doubtful(3).waits(2 * MAX_NS - 1);
        assertTrue(first.core.isQuarantined());
        first.waits(1);
        assertTrue(first.storedQuarantine.hasJustEnded());
        first.forcesHardState().waits(MAX_NS);
        assertEquals(Role.PRE_CANDIDATE, first.core.role());
        OneCore second = doubtful(3);
        for (int i = 0; i < 9; i++) {
            second.waits(MAX_NS - 1).receives(append(2, 6, 2, 4));
        }
        assertTrue(second.core.isQuarantined(), "a leader may know better");
        assertTrue(doubtful(3).core.nextDeadlineNs() <= 10_000 + 2 * MAX_NS);
    }

    @Test
    void endsAtOnceForASoleVoterInDoubt() {
        OneCore first = doubtful(1).waits(0);
        assertTrue(first.storedQuarantine.hasJustEnded());
        first.forcesHardState().waits(0);
        assertEquals(Role.CANDIDATE, first.core.role());
        OneCore second = damaged(1).waits(100 * MAX_NS);
        assertTrue(second.core.isQuarantined(), "damaged it stays so");
    }

    @Test
    void isCountedByNoLeader() {
        OneCore server = new OneCore(3, 4, 1, 4).leads().forces(3);
        server.receives(server.agreed(2, 3, 3).counting(false));
        assertEquals(0, server.core.commitIndex());
        server.receives(server.agreed(2, 3, 3));
        assertEquals(3, server.core.commitIndex(), "what it has counts as soon as it does");
    }

    @Test
    void neitherKeepsALeaderNorConfirmsReads() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        server.receives(server.agreed(2, 3, 3).counting(false)).step(new RaftInput.ReadRequested().set(5));
        for (int beat = 0; beat < 12 && server.core.role() == Role.LEADER; beat++) {
            server.waits(OneCore.TIMES.heartbeatNs());
            AppendRequest request = server.messageTo(2, AppendRequest.class);
            if (request != null) {
                server.receives(server.agreedInRound(2, 3, request.roundId()).counting(false));
                assertEquals(0, server.output.readCount());
            }
        }
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void ignoresMessagesOfAnEarlierIncarnation() {
        OneCore server =
                new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(1).forces(4);
        server.receives(new AppendReply()
                .from(2, 0, 8, 5, OneCore.INCARNATION)
                .counting(false)
                .accepting(0, 0));
        assertEquals(0, server.core.matchIndexOf(2));
        assertEquals(8, server.core.incarnationOf(2));
        server.receives(server.agreed(2, 4, 4));
        assertEquals(0, server.core.matchIndexOf(2), "a reply of incarnation 7");
        assertEquals(3, server.core.commitIndex());
    }

    @Test
    void isSettledOnlyAfterARoundStartedSinceTheIncarnationIsKnown() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().sendsHeartbeat(2);
        server.receives(new AppendReply()
                .from(3, 0, 8, 5, OneCore.INCARNATION)
                .counting(false)
                .accepting(0, 0));
        server.waits(OneCore.TIMES.heartbeatNs());
        AppendRequest before = server.messageTo(3, AppendRequest.class);
        assertEquals(8, before.toIncarnation());
        assertFalse(before.isSettled(), "no majority has confirmed the leader since");
        long round = server.messageTo(2, AppendRequest.class).roundId();
        server.receives(new AppendReply()
                .from(3, 0, 8, 5, OneCore.INCARNATION)
                .counting(false)
                .round(round)
                .accepting(0, 0));
        server.waits(OneCore.TIMES.heartbeatNs());
        assertFalse(server.messageTo(3, AppendRequest.class).isSettled(), "it cannot confirm its own healer");
        server.receives(server.agreedInRound(2, 3, round)).waits(OneCore.TIMES.heartbeatNs());
        assertTrue(server.messageTo(3, AppendRequest.class).isSettled());
    }

    @Test
    void isNotSettledBeforeAnEntryOfItsTermIsCommitted() {
        OneCore server = new OneCore(3, 4, 1, 4).leads();
        server.receives(new AppendReply()
                .from(3, 0, 8, 5, OneCore.INCARNATION)
                .counting(false)
                .accepting(0, 0));
        server.waits(OneCore.TIMES.heartbeatNs());
        long round = server.messageTo(2, AppendRequest.class).roundId();
        server.receives(server.agreedInRound(2, 2, round)).waits(OneCore.TIMES.heartbeatNs());
        assertFalse(server.messageTo(3, AppendRequest.class).isSettled());
    }

    @Test
    void isReportedByACandidateThatCannotWinForIt() {
        OneCore server = new OneCore(3, 4, 1, 4).waits(MAX_NS);
        long ballotId = server.messageTo(2, VoteRequest.class).ballotId();
        for (int id = 2; id <= 3; id++) {
            server.receives(new VoteReply(new Sender(id, 0, 7, 4), OneCore.INCARNATION, ballotId, false, true));
        }
        assertEquals(2, server.core.quarantinedVoterCount());
        server.waits(MAX_NS);
        assertEquals(2, server.core.quarantinedVoterCount(), "until it knows better");
        assertEquals(Role.PRE_CANDIDATE, server.core.role());
    }

    /** Otherwise a vote of an earlier incarnation could count after the voter was restored and has voted again. */
    @Test
    void countsNoVoteForLongerThanTheLongestTimeOut() {
        OneCore server = new OneCore(3, 4, 1, 4).startsElection();
        VoteRequest request = server.messageTo(2, VoteRequest.class);
        server.forcesHardState();
        server.nowNs += MAX_NS;
        server.receives(reply(2, 5, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.PRE_CANDIDATE, server.core.role());
    }

    @Test
    void startsToCountVotesWhenItsRequestsAreSent() {
        OneCore server = new OneCore(3, 4, 1, 4).startsElection();
        long hardSequence = server.output.hardSequence();
        VoteRequest request = server.messageTo(2, VoteRequest.class);
        server.nowNs += 3 * MAX_NS;
        server.step(RaftInput.Signal.TIME_PASSED);
        assertEquals(Role.CANDIDATE, server.core.role(), "its disk is late, and it waits for it");
        server.step(new RaftInput.HardStateForced(hardSequence));
        server.receives(reply(2, 5, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.LEADER, server.core.role());
    }
}
