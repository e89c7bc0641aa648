package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.DIRECTORY;
import static dev.steppe.raft.core.OneCore.INCARNATION;
import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static dev.steppe.raft.core.OneCore.voters;
import static dev.steppe.raft.core.OneCore.withEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.BootstrapRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import org.junit.jupiter.api.Test;

class BootstrapRulesTest {
    private static OneCore blank(int voterCount) {
        return new OneCore(voters(voterCount), Quarantine.BLANK, CoreSettings.NO_LEASE, 0)
                .step(RaftInput.Signal.TIME_PASSED);
    }

    private static BootstrapReply replies(int memberId, long directoryId, long term, long requestId, boolean isEmpty) {
        return new BootstrapReply(
                new Sender(memberId, directoryId, 7, term), DIRECTORY, INCARNATION, requestId, isEmpty);
    }

    private static OneCore seesAllEmpty(OneCore server, long requestId) {
        return server.receives(replies(2, 20, 0, requestId, true)).receives(replies(3, 30, 0, requestId, true));
    }

    private static long receivesRequest(OneCore server) {
        return server.messageTo(2, BootstrapRequest.class).requestId();
    }

    @Test
    void sendsRequestsToAllVotersAtOnceAndRepeatsThem() {
        OneCore server = blank(3);
        assertEquals(1, receivesRequest(server));
        assertEquals(1, server.messageTo(3, BootstrapRequest.class).requestId());
        server.receives(replies(2, 20, 0, 1, true)).waits(OneCore.TIMES.heartbeatNs());
        assertEquals(1, receivesRequest(server), "the same look until all have answered");
    }

    @Test
    void countsAfterTwoRoundsWithAllVoters() {
        OneCore server = seesAllEmpty(blank(3), 1);
        assertTrue(server.core.isQuarantined(), "once is not enough");
        assertEquals(2, receivesRequest(server));
        server.receives(replies(2, 20, 0, 2, true));
        assertTrue(server.core.isQuarantined(), "a majority is not enough");
        server.receives(replies(3, 30, 0, 2, true));
        assertTrue(server.storedQuarantine.hasJustEnded());
        assertTrue(server.core.isQuarantined(), "not before it is forced");
        server.forcesHardState();
        assertFalse(server.core.isQuarantined());
        assertEquals(0, server.core.term());
        assertTrue(server.leads().core.role() == Role.LEADER);
    }

    @Test
    void neitherVotesNorStartsElectionsBefore() {
        OneCore server = blank(3);
        assertFalse(server.receives(voteRequest(2, 5, false, 0, 0)).granted());
        assertFalse(server.receives(voteRequest(2, 5, false, 9, 4)).granted(), "not even for more");
        server.waits(3 * OneCore.TIMES.electionMaxNs());
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    /** Another member may have entries that this one acknowledged in a directory that it has lost. */
    @Test
    void startsAgainWhenAnyVoterHasEntries() {
        OneCore server = seesAllEmpty(blank(3), 1);
        server.receives(replies(2, 20, 0, 2, true))
                .receives(replies(3, 30, 4, 2, false))
                .receives(replies(3, 30, 4, 2, true));
        assertTrue(server.core.isQuarantined());
        server.waits(OneCore.TIMES.heartbeatNs());
        assertEquals(3, receivesRequest(server));
        seesAllEmpty(server, 3);
        assertTrue(server.core.isQuarantined(), "the look before is forgotten");
    }

    /** A directory that was wiped between the rounds need not have been empty in between. */
    @Test
    void needsBothRoundsFromTheSameDirectories() {
        OneCore server = seesAllEmpty(blank(3), 1);
        server.receives(replies(2, 20, 0, 2, true)).receives(replies(3, 31, 0, 2, true));
        assertTrue(server.core.isQuarantined());
        server.receives(replies(2, 20, 0, 3, true)).receives(replies(3, 31, 0, 3, true));
        assertEquals(Quarantine.NONE, server.output.hardQuarantine());
    }

    @Test
    void acceptsOnlyRepliesToItsOwnRequests() {
        OneCore server = seesAllEmpty(blank(3), 1);
        Sender two = new Sender(2, 20, 7, 0);
        server.receives(new BootstrapReply(two, DIRECTORY + 1, INCARNATION, 2, true));
        server.receives(new BootstrapReply(two, DIRECTORY, INCARNATION - 1, 2, true));
        server.receives(new BootstrapReply(two, DIRECTORY, INCARNATION, 1, true));
        server.receives(replies(4, 40, 0, 2, true)).receives(replies(3, 30, 0, 2, true));
        assertTrue(server.core.isQuarantined());
        assertEquals(0, server.output.hardSequence());
    }

    /** A vote of a lost directory may be on its way to the member that reported that term. */
    @Test
    void votesOnlyInTermsAfterEveryReportedOne() {
        OneCore server = blank(3).receives(replies(2, 20, 6, 1, true)).receives(replies(3, 30, 2, 1, true));
        server.receives(replies(2, 20, 6, 2, true)).receives(replies(3, 30, 2, 2, true));
        assertEquals(7, server.core.term());
        assertEquals(CoreSettings.NOBODY, server.core.votedFor());
        server.forcesHardState();
        assertFalse(server.receives(voteRequest(2, 6, false, 0, 0)).granted());
        assertTrue(server.receives(voteRequest(2, 7, false, 0, 0)).granted());
    }

    @Test
    void stopsOnceItHasReceivedEntries() {
        OneCore server = seesAllEmpty(blank(3), 1);
        server.receives(withEntries(append(2, 1, 0, 0), 1, 1));
        seesAllEmpty(server, 2);
        assertTrue(server.core.isQuarantined());
        server.waits(OneCore.TIMES.heartbeatNs());
        assertNull(server.messageTo(2, BootstrapRequest.class));
    }

    @Test
    void isDoneAtOnceAlone() {
        OneCore server = blank(1).step(RaftInput.Signal.TIME_PASSED);
        assertTrue(server.storedQuarantine.hasJustEnded());
        server.forcesHardState();
        assertFalse(server.core.isQuarantined());
    }

    /** Only a voter without entries that is not quarantined, or only because it is blank, reports an empty log. */
    @Test
    void reportsWhetherTheLogIsEmpty() {
        Sender requester = new Sender(2, 20, 7, 0);
        BootstrapRequest request = new BootstrapRequest(requester, 5);
        BootstrapReply reply = blank(3).receives(request).messageTo(2, BootstrapReply.class);
        assertEquals(new BootstrapReply(new Sender(1, DIRECTORY, INCARNATION, 0), 20, 7, 5, true), reply);
        assertTrue(new OneCore(3, 4)
                .receives(request)
                .messageTo(2, BootstrapReply.class)
                .isEmpty());
        assertFalse(new OneCore(3, 4, 1)
                .receives(request)
                .messageTo(2, BootstrapReply.class)
                .isEmpty());
        for (Quarantine doubt : new Quarantine[] {Quarantine.DOUBTFUL, Quarantine.DAMAGED}) {
            OneCore other = new OneCore(voters(3), doubt, CoreSettings.NO_LEASE, 4);
            assertFalse(
                    other.receives(request).messageTo(2, BootstrapReply.class).isEmpty(), doubt.name());
        }
        OneCore pinned = new OneCore(voters(3).pinned(2, 21), Quarantine.NONE, CoreSettings.NO_LEASE, 4);
        assertNull(
                pinned.receives(request).messageTo(2, BootstrapReply.class),
                "another directory replies for that member");
    }

    /** As after damage: a leader that was elected without it has restored it, and old votes have expired. */
    @Test
    void countsOnceALeaderHasRestoredIt() {
        OneCore server = blank(3);
        server.receives(withEntries(append(2, 3, 0, 0).to(INCARNATION, true), 3, 1))
                .forces(1);
        server.receives(append(2, 3, 1, 3).to(INCARNATION, true));
        assertTrue(server.core.isQuarantined(), "votes of the directory that went may be under way");
        server.nowNs += 2 * OneCore.TIMES.electionMaxNs();
        server.receives(append(2, 3, 1, 3).to(INCARNATION, true));
        assertEquals(Quarantine.NONE, server.output.hardQuarantine());
    }
}
