package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.reply;
import static dev.steppe.raft.core.OneCore.server;
import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.core.RaftOutput.TransferEnd;
import dev.steppe.raft.core.RaftOutput.TransferVerdict;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import org.junit.jupiter.api.Test;

class TransferRulesTest {
    private static final long MIN_NS = OneCore.TIMES.electionMinNs();

    private static OneCore leader() {
        return new OneCore(
                        voters(3).pinned(1, OneCore.DIRECTORY).withLearner(server(4)),
                        Quarantine.NONE,
                        CoreSettings.NO_LEASE,
                        4,
                        1,
                        4)
                .leadsAndHasCommitted()
                .sendsHeartbeat(2, 3);
    }

    private static OneCore transfers(OneCore server, int targetId) {
        return server.step(new RaftInput.TransferRequested(targetId));
    }

    private static VoteRequest asksAfterTransfer(int memberId, long term) {
        return new VoteRequest(new Sender(memberId, 0, 7, term), false, true, 1, 3, 5);
    }

    @Test
    void sendsTimeoutNowOnceTheTargetHasTheWholeLog() {
        OneCore server = leader().proposes(1);
        transfers(server, 3);
        assertEquals(TransferVerdict.ACCEPTED, server.output.transferVerdict());
        assertNull(server.messageTo(3, TimeoutNow.class));
        server.forces(4).receives(server.agreed(2, 4, 4));
        assertEquals(4, server.core.commitIndex());
        assertNull(server.messageTo(3, TimeoutNow.class), "committed without it");
        server.receives(server.agreed(3, 3, 4));
        assertNull(server.messageTo(3, TimeoutNow.class), "stored is not forced");
        server.receives(server.agreed(3, 4, 4));
        assertNotNull(server.messageTo(3, TimeoutNow.class));
        assertNull(server.messageTo(2, TimeoutNow.class));
        server.receives(server.agreed(3, 4, 4));
        assertNull(server.messageTo(3, TimeoutNow.class), "once is enough");
        server.waits(OneCore.TIMES.heartbeatNs());
        assertNotNull(server.messageTo(3, TimeoutNow.class), "unless it got lost");
    }

    /** Otherwise their proposers could not learn the outcome. */
    @Test
    void commitsPendingEntriesBeforeTheTransfer() {
        OneCore server = leader().proposes(1);
        transfers(server, 3);
        server.receives(server.agreed(3, 4, 4));
        assertNull(server.messageTo(3, TimeoutNow.class), "the target has everything, but no majority has");
        server.forces(4);
        assertNotNull(server.messageTo(3, TimeoutNow.class));
    }

    @Test
    void choosesTheVoterWithTheHighestForcedIndex() {
        OneCore server = leader().proposes(1);
        server.receives(server.agreed(3, 4, 4));
        transfers(server, 0);
        assertEquals(3, server.core.transferTargetId());
    }

    @Test
    void refusesTargetThatCannotTakeOver() {
        for (int targetId : new int[] {1, 4, 9}) {
            OneCore server = transfers(leader(), targetId);
            assertEquals(TransferVerdict.NO_TARGET, server.output.transferVerdict(), "member " + targetId);
            assertEquals(TransferEnd.NONE, server.output.transferEnd());
        }
        OneCore server = leader();
        server.receives(server.agreed(2, 3, 3).counting(false));
        assertEquals(TransferVerdict.NO_TARGET, transfers(server, 2).output.transferVerdict(), "quarantined");
        OneCore follower = transfers(new OneCore(3, 4, 1), 2);
        assertEquals(TransferVerdict.NOT_LEADER, follower.output.transferVerdict());
    }

    @Test
    void refusesCommandsAndChangesDuringTheTransfer() {
        OneCore server = transfers(leader(), 2);
        assertEquals(AppendSource.NONE, server.proposes(1).output.appendSource());
        assertEquals(3, server.core.logTerms().lastIndex());
        server.changes(server.core.membership().without(3));
        assertEquals(MembershipVerdict.IN_PROGRESS, server.output.membershipVerdict());
        assertEquals(TransferVerdict.IN_PROGRESS, transfers(server, 3).output.transferVerdict());
        OneCore changing = leader();
        changing.changes(changing.core.membership().without(3));
        assertEquals(TransferVerdict.IN_PROGRESS, transfers(changing, 2).output.transferVerdict());
    }

    @Test
    void keepsLeadingWhenTheTransferTimesOut() {
        OneCore server = transfers(leader(), 2);
        for (long passed = 0; passed < MIN_NS; passed += OneCore.TIMES.heartbeatNs()) {
            assertEquals(TransferEnd.NONE, server.output.transferEnd());
            server.receives(server.agreed(2, 3, 3))
                    .receives(server.agreed(3, 3, 3))
                    .waits(OneCore.TIMES.heartbeatNs());
        }
        assertEquals(TransferEnd.FAILED, server.output.transferEnd());
        assertEquals(Role.LEADER, server.core.role());
        assertEquals(0, server.core.transferTargetId());
        assertEquals(AppendSource.PROPOSED, server.proposes(1).output.appendSource());
        assertEquals(TransferEnd.NONE, server.output.transferEnd());
    }

    @Test
    void succeedsWhenTheTargetStartsAnElection() {
        OneCore server = transfers(leader(), 2).receives(asksAfterTransfer(2, 6));
        assertEquals(Role.FOLLOWER, server.core.role());
        assertEquals(TransferEnd.HANDED_OVER, server.output.transferEnd());
        assertTrue(server.granted());
    }

    @Test
    void failsWhenAnotherMemberBecomesLeader() {
        OneCore server = transfers(leader(), 2).receives(append(3, 9, 3, 5));
        assertEquals(TransferEnd.FAILED, server.output.transferEnd());
        assertEquals(
                TransferEnd.NONE, server.receives(append(3, 9, 3, 5)).output.transferEnd());
    }

    @Test
    void startsItsNextLeadershipWithoutTheOldTransfer() {
        OneCore server =
                transfers(leader(), 2).receives(append(3, 9, 3, 5)).receives(new TimeoutNow(new Sender(3, 0, 7, 9)));
        long ballotId = server.messageTo(2, VoteRequest.class).ballotId();
        server.forcesHardState().receives(reply(2, 10, OneCore.INCARNATION, ballotId, true));
        assertEquals(Role.LEADER, server.core.role());
        assertEquals(TransferEnd.NONE, server.output.transferEnd());
        assertEquals(0, server.core.transferTargetId());
        assertEquals(AppendSource.PROPOSED, server.proposes(1).output.appendSource());
    }

    @Test
    void startsAnElectionAtOnceOnTimeoutNow() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(append(2, 4, 2, 4));
        server.receives(new TimeoutNow(new Sender(2, 0, 7, 4)));
        assertEquals(Role.CANDIDATE, server.core.role());
        assertEquals(5, server.core.term());
        VoteRequest request = server.messageTo(3, VoteRequest.class);
        assertTrue(request.transfer());
        assertFalse(request.preVote());
        assertEquals(server.output.hardSequence(), server.outgoingTo(3).afterHardState());
    }

    @Test
    void ignoresTimeoutNowFromAnyoneButItsLeader() {
        OneCore first = new OneCore(3, 4, 1, 4).receives(append(2, 4, 2, 4));
        first.receives(new TimeoutNow(new Sender(3, 0, 7, 4)));
        first.receives(new TimeoutNow(new Sender(2, 0, 7, 3)));
        first.receives(new TimeoutNow(new Sender(2, 0, 7, 9)));
        assertEquals(Role.FOLLOWER, first.core.role());
        assertEquals(4, first.core.term());
        OneCore second = new OneCore(3, 4, 1, 4).receives(new TimeoutNow(new Sender(2, 0, 7, 4)));
        assertEquals(Role.FOLLOWER, second.core.role(), "no leader is known");
    }

    @Test
    void votesForTheTransferTargetDespiteALiveLeader() {
        OneCore first = new OneCore(3, 4, 1, 4).receives(append(2, 4, 2, 4));
        assertTrue(first.receives(new VoteRequest(new Sender(3, 0, 7, 5), false, true, 1, 2, 4))
                .granted());
        OneCore second = new OneCore(3, 4, 1, 4).receives(append(2, 4, 2, 4));
        assertFalse(
                second.receives(new VoteRequest(new Sender(3, 0, 7, 5), false, true, 1, 1, 4))
                        .granted(),
                "log behind");
    }

    @Test
    void marksItsRequestsAsTransferOnlyAfterTimeoutNow() {
        OneCore server = new OneCore(3, 4, 1, 4).startsElection();
        assertEquals(Role.CANDIDATE, server.core.role());
        VoteRequest request = server.messageTo(3, VoteRequest.class);
        assertFalse(request.preVote());
        assertFalse(request.transfer());
    }

    @Test
    void returnsToPreVotesWhenATransferFails() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(append(2, 4, 2, 4));
        server.receives(new TimeoutNow(new Sender(2, 0, 7, 4))).forcesHardState();
        server.waits(OneCore.TIMES.electionMaxNs());
        assertEquals(Role.PRE_CANDIDATE, server.core.role());
        assertFalse(server.messageTo(3, VoteRequest.class).transfer());
    }
}
