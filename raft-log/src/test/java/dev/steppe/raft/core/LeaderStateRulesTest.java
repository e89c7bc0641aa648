package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderStateRulesTest {
    private static final long HEARTBEAT_NS = OneCore.TIMES.heartbeatNs();
    private static final long MIN_NS = OneCore.TIMES.electionMinNs();

    @Test
    void refusesAProposalWhileItDoesNotLead() {
        OneCore server = new OneCore(3, 4, 1, 4).proposes(1);
        assertEquals(AppendSource.NONE, server.output.appendSource());
        assertEquals(2, server.core.logTerms().lastIndex());
    }

    /** Deposed in three ways: by a reply, by its own vote, and by the first message of its successor. */
    @Test
    void appendsNothingOnceItIsDeposed() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        server.receives(new AppendReply().from(2, 0, 7, 6, OneCore.INCARNATION).refusing(2, 1, 0));
        assertEquals(AppendSource.NONE, server.proposes(1).output.appendSource());
        assertTrue(server.receives(OneCore.voteRequest(2, 6, false, 3, 5)).granted());
        assertEquals(AppendSource.NONE, server.proposes(1).output.appendSource());
        server.receives(OneCore.append(2, 6, 3, 5));
        assertEquals(AppendSource.NONE, server.proposes(1).output.appendSource());
        assertEquals(3, server.core.logTerms().lastIndex());
    }

    @Test
    void sendsNewEntriesBeforeItHasForcedThem() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(2);
        assertEquals(AppendSource.PROPOSED, server.output.appendSource());
        AppendRequest request = (AppendRequest) server.messageTo(2);
        assertEquals(3, request.prevIndex());
        assertEquals(2, request.entryCount());
        assertEquals(5, request.entryTerm());
        assertEquals(0, server.outgoingTo(2).afterForced());
    }

    @Test
    void countsItselfOnlyAfterItsOwnForce() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(1);
        server.receives(server.agreed(2, 4, 4));
        assertEquals(3, server.core.commitIndex());
        server.forces(4);
        assertEquals(4, server.core.commitIndex());
        assertEquals(4, server.output.applyUpTo());
    }

    @Test
    void countsAFollowerOnlyAfterItsForce() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(1);
        server.forces(4).receives(server.agreed(2, 3, 4));
        assertEquals(3, server.core.commitIndex());
        server.receives(server.agreed(2, 4, 4));
        assertEquals(4, server.core.commitIndex());
    }

    @Test
    void commitsWithoutItselfOnceAMajorityHasForced() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(1);
        server.receives(server.agreed(2, 4, 4)).receives(server.agreed(3, 4, 4));
        assertEquals(4, server.core.commitIndex());
    }

    /** Figure 8 of the Raft paper: entry 2 of term 2 is on a majority in term 4 and must not count as committed. */
    @Test
    void commitsNoEntryOfAnEarlierTermByCounting() {
        OneCore server = new OneCore(5, 3, 1, 2).leads();
        assertEquals(4, server.core.term());
        server.forces(3);
        server.receives(server.agreed(2, 2, 2)).receives(server.agreed(3, 2, 2));
        assertEquals(0, server.core.commitIndex());
        server.receives(server.agreed(2, 3, 3)).receives(server.agreed(3, 3, 3));
        assertEquals(3, server.core.commitIndex());
    }

    @Test
    void streamsWithoutWaitingUntilTheWindowIsFull() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        for (int i = 0; i < 10; i++) {
            server.proposes(1);
            assertEquals(1, server.appendsTo(2).size(), "proposal " + i);
        }
        for (int i = 0; i < 1_000; i++) {
            server.proposes(1);
        }
        assertEquals(List.of(), server.appendsTo(2));
        long sentUpTo = server.core.nextIndexOf(2) - 1;
        assertTrue(sentUpTo < 400, "sent in spite of the window: " + sentUpTo);
        server.forces(1_013).receives(server.agreed(2, sentUpTo, sentUpTo));
        List<AppendRequest> more = server.appendsTo(2);
        assertEquals(sentUpTo, more.get(0).prevIndex());
        assertTrue(more.get(0).entryCount() > 1);
    }

    @Test
    void sendsOnlyOneTermPerMessage() {
        OneCore server = new OneCore(3, 4, 1, 1, 2, 2, 4).leads();
        server.receives(new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION).refusing(5, 1, 0));
        AppendRequest probe = server.appendsTo(2).get(0);
        assertEquals(0, probe.prevIndex());
        assertEquals(2, probe.entryCount());
        assertEquals(1, probe.entryTerm());
        server.receives(server.agreed(2, 0, 2));
        List<AppendRequest> rest = server.appendsTo(2);
        assertEquals(
                List.of(2L, 4L, 5L), rest.stream().map(AppendRequest::entryTerm).toList());
    }

    @Test
    void probesWhereTheHintPoints() {
        OneCore first = new OneCore(3, 6, 1, 2, 2, 5, 5, 5).leads();
        first.receives(new AppendReply().from(2, 0, 7, 7, OneCore.INCARNATION).refusing(6, 2, 2));
        assertEquals(3, first.appendsTo(2).get(0).prevIndex());
        OneCore second = new OneCore(3, 6, 1, 2, 2, 5, 5, 5).leads();
        second.receives(new AppendReply().from(2, 0, 7, 7, OneCore.INCARNATION).refusing(6, 3, 4));
        assertEquals(2, second.appendsTo(2).get(0).prevIndex());
    }

    @Test
    void ignoresOldRefusal() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        long nextIndex = server.core.nextIndexOf(2);
        server.receives(new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION).refusing(2, 1, 0));
        assertEquals(nextIndex, server.core.nextIndexOf(2));
    }

    @Test
    void neverLowersTheMatchIndex() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(2);
        server.receives(server.agreed(2, 5, 5)).receives(server.agreed(2, 3, 3));
        assertEquals(5, server.core.matchIndexOf(2));
        assertEquals(6, server.core.nextIndexOf(2));
    }

    @Test
    void neverProbesBelowTheMatchIndex() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(2);
        server.receives(new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION).refusing(4, 1, 0));
        assertEquals(3, server.appendsTo(2).get(0).prevIndex());
        assertTrue(server.core.nextIndexOf(2) > server.core.matchIndexOf(2));
    }

    @Test
    void ignoresReplyOfAnotherTermOrIncarnation() {
        OneCore server = new OneCore(3, 4, 1, 4).leads();
        server.receives(new AppendReply().from(2, 0, 7, 4, OneCore.INCARNATION).accepting(2, 2));
        server.receives(
                new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION - 1).accepting(2, 2));
        assertEquals(0, server.core.matchIndexOf(2));
    }

    @Test
    void ignoresReplyToEntriesThatWereNeverSent() {
        OneCore server = new OneCore(3, 4, 1, 4).leads();
        server.receives(server.agreed(2, 9, 9));
        assertEquals(0, server.core.matchIndexOf(2), "an entry that the leader lacks");
        server.receives(server.agreedInRound(2, 2, 1_000));
        assertEquals(0, server.core.matchIndexOf(2), "a round that has not begun");
        server.receives(server.agreed(2, 3, 2));
        assertEquals(Role.LEADER, server.core.role());
        assertEquals(0, server.core.matchIndexOf(2));
    }

    @Test
    void resendsEntriesAfterALostMessage() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(1);
        server.forces(4);
        boolean sentAgain = false;
        long roundId = 0;
        for (int beat = 0; beat < 4 && !sentAgain; beat++) {
            server.receives(server.agreedInRound(2, 3, roundId))
                    .receives(server.agreed(3, 4, 4))
                    .waits(HEARTBEAT_NS);
            roundId = server.appendsTo(2).get(0).roundId();
            sentAgain = server.appendsTo(2).stream()
                    .anyMatch(request -> request.prevIndex() == 3 && request.entryCount() == 1);
        }
        assertTrue(sentAgain);
    }

    @Test
    void sendsTheCommitIndexToAnIdleFollower() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(1);
        server.receives(server.agreed(2, 4, 4)).forces(4);
        AppendRequest news = server.appendsTo(2).get(0);
        assertEquals(4, news.commitIndex());
        assertEquals(0, news.entryCount());
        assertEquals(0, news.roundId());
    }

    @Test
    void stepsDownWithoutAMajority() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        server.waits(MIN_NS - 1);
        assertEquals(Role.LEADER, server.core.role());
        server.waits(1);
        assertEquals(Role.FOLLOWER, server.core.role());
        assertEquals(CoreSettings.NOBODY, server.core.leaderId());
    }

    @Test
    void stepsDownWhenItsOwnLogIsStuckThoughEveryoneReplies() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted().proposes(1);
        for (long passed = 0; passed < MIN_NS; passed += HEARTBEAT_NS) {
            assertEquals(Role.LEADER, server.core.role());
            server.receives(server.agreed(2, 4, 4)).receives(server.agreed(3, 4, 4));
            server.waits(HEARTBEAT_NS);
        }
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void stepsDownForALaterTerm() {
        OneCore server = new OneCore(3, 4, 1, 4).leads();
        server.receives(new AppendReply().from(2, 0, 7, 9, OneCore.INCARNATION).refusing(2, 1, 0));
        assertEquals(Role.FOLLOWER, server.core.role());
        assertEquals(9, server.core.term());
    }
}
