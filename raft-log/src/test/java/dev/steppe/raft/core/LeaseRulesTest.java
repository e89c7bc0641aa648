package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.server;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftOutput.TransferEnd;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import org.junit.jupiter.api.Test;

class LeaseRulesTest {
    private static final long MIN_NS = OneCore.TIMES.electionMinNs();
    private static final long HEARTBEAT_NS = OneCore.TIMES.heartbeatNs();
    /** A tenth of the time-out. */
    private static final int DRIFT_PPM = 100_000;

    private static OneCore with(int driftPpm) {
        return new OneCore(voters(3).pinned(1, OneCore.DIRECTORY), Quarantine.NONE, driftPpm, 4, 1, 4);
    }

    /** A leader whose latest round was just confirmed. */
    private static OneCore leader(int driftPpm) {
        return with(driftPpm).leadsAndHasCommitted().sendsHeartbeat(2);
    }

    private static boolean answersAtOnce(OneCore server) {
        return server.step(new RaftInput.ReadRequested().set(7)).output.readCount() == 1;
    }

    @Test
    void answersAtOnceWhileTheLastRoundIsRecent() {
        OneCore server = leader(DRIFT_PPM);
        assertTrue(answersAtOnce(server));
        assertEquals(3, server.output.readIndex(0));
        assertEquals(0, server.output.messageCount());
        assertFalse(answersAtOnce(leader(CoreSettings.NO_LEASE)));
    }

    /** The lease starts when the round is sent, less the drift, because the time in transit is unknown. */
    @Test
    void startsARoundOnceTheLeaseHasExpired() {
        OneCore first = leader(DRIFT_PPM);
        first.nowNs += MIN_NS - MIN_NS / 10 - 2;
        assertTrue(answersAtOnce(first));
        OneCore second = leader(DRIFT_PPM);
        second.nowNs += MIN_NS - MIN_NS / 10;
        assertFalse(answersAtOnce(second));
        OneCore late = with(DRIFT_PPM).leadsAndHasCommitted().waits(HEARTBEAT_NS);
        long round = late.messageTo(2, AppendRequest.class).roundId();
        late.nowNs += MIN_NS - 1 - HEARTBEAT_NS;
        late.receives(late.agreedInRound(2, 3, round));
        assertFalse(answersAtOnce(late));
    }

    /**
     * A member that reported a shorter time-out may have confirmed the round of the lease before it changed to a longer
     * one.
     */
    @Test
    void endsWithTheShortestReportedTimeOut() {
        OneCore server = leader(0);
        server.step(new RaftInput.ElectionTimeoutReported(MIN_NS / 2))
                .step(new RaftInput.ElectionTimeoutReported(2 * MIN_NS));
        server.nowNs += MIN_NS / 2 - 2;
        assertTrue(answersAtOnce(server));
        server.nowNs += 1;
        assertFalse(answersAtOnce(server));
    }

    @Test
    void needsAnEntryOfItsOwnTermAndARoundOfThisLeadership() {
        OneCore first = with(DRIFT_PPM).leads();
        first.receives(first.agreedInRound(2, 2, 1));
        assertFalse(answersAtOnce(first));
        OneCore second = with(DRIFT_PPM).leadsAndHasCommitted();
        assertFalse(answersAtOnce(second), "no round was confirmed");
    }

    @Test
    void hasNoLeaseDuringATransfer() {
        OneCore server = leader(DRIFT_PPM).proposes(1);
        server.step(new RaftInput.TransferRequested(2));
        assertFalse(answersAtOnce(server));
    }

    /**
     * The message may still be in transit, and the target's vote requests are granted even by members that hear this
     * leader.
     */
    @Test
    void hasNoLeaseOnceATransferTargetWasNotified() {
        OneCore server = leader(DRIFT_PPM);
        server.step(new RaftInput.TransferRequested(2));
        assertNotNull(server.messageTo(2, TimeoutNow.class));
        for (int beat = 0; beat < 11; beat++) {
            server.sendsHeartbeat(2, 3);
        }
        assertEquals(0, server.core.transferTargetId());
        assertEquals(TransferEnd.NONE, server.output.transferEnd());
        assertFalse(answersAtOnce(server));
    }

    @Test
    void hasNoLeaseFromRoundsOfAnotherMembership() {
        OneCore server = leader(DRIFT_PPM).sendsHeartbeat(2, 3);
        server.changes(server.core.membership().withLearner(server(4)));
        assertFalse(answersAtOnce(server));
        server.allHave(2).sendsHeartbeat(2);
        assertTrue(answersAtOnce(server));
    }

    /** An earlier incarnation may have heard a leader a moment ago. */
    @Test
    void refusesVotesForOneTimeOutAfterAStart() {
        OneCore server = with(DRIFT_PPM);
        server.nowNs += MIN_NS - 1;
        assertFalse(server.receives(voteRequest(2, 5, false, 2, 4)).granted());
        server.nowNs += 1;
        assertTrue(server.receives(voteRequest(2, 5, false, 2, 4)).granted());
        assertTrue(with(CoreSettings.NO_LEASE)
                .receives(voteRequest(2, 5, false, 2, 4))
                .granted());
        VoteRequest handedOver = new VoteRequest(new Sender(2, 0, 7, 5), false, true, 1, 2, 4);
        assertTrue(with(DRIFT_PPM).receives(handedOver).granted());
    }

    @Test
    void refusesVotesWhileItHearsALeaderDespiteALaterTerm() {
        OneCore server = with(DRIFT_PPM);
        server.nowNs += MIN_NS;
        server.receives(append(2, 4, 2, 4));
        server.receives(OneCore.reply(3, 9, OneCore.INCARNATION, 77, false));
        assertEquals(9, server.core.term());
        assertFalse(server.receives(voteRequest(3, 10, false, 2, 4)).granted());
    }

    @Test
    void refusesADriftThatLeavesNoLease() {
        assertThrows(IllegalArgumentException.class, () -> with(1_000_000));
        assertThrows(IllegalArgumentException.class, () -> with(-2));
    }
}
