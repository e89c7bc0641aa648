package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.DIRECTORY;
import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What restarts the election timer, and what happens when it expires. It runs for 1,000 to 2,000 ns. */
class ElectionTimerTest {
    @Test
    void countsTheLossOfALeaderOnceHoweverManyRoundsFollow() {
        OneCore server = new OneCore(3, 1).waits(2_000);
        assertEquals(0, server.core.leaderLossCount());

        server.receives(append(2, 1, 0, 0)).waits(2_000).waits(2_000).waits(2_000);

        assertEquals(1, server.core.leaderLossCount());
    }

    @Test
    void aMemberThatCannotBeACandidateOnlyForgetsItsLeader() {
        OneCore server = member(voters(3), Quarantine.DAMAGED, 1).receives(append(2, 1, 0, 0));

        server.waits(2_000);

        assertEquals(CoreSettings.NOBODY, server.core.leaderId());
        assertRestarted(server);
    }

    @Test
    void onlyAFollowerDefersItsElection() {
        assertRestarted(new OneCore(3, 1).waits(999).step(RaftInput.Signal.DEFER_ELECTION));

        OneCore candidate = new OneCore(3, 1).startsElection().waits(999);
        long deadlineNs = candidate.core.nextDeadlineNs();
        assertEquals(
                deadlineNs, candidate.step(RaftInput.Signal.DEFER_ELECTION).core.nextDeadlineNs());
    }

    @Test
    void aPreCandidateThatVotesForAnotherFollows() {
        OneCore server = new OneCore(3, 1).waits(2_000);

        assertTrue(server.receives(voteRequest(2, 1, false, 0, 0)).granted());
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void aDoubtLastsForTwoTimeOutsAfterTheLastLeaderWasHeard() {
        OneCore server = member(voters(3), Quarantine.DOUBTFUL, 1).waits(500).receives(append(2, 1, 0, 0));

        assertEquals(Quarantine.DOUBTFUL, server.waits(3_999).core.quarantine());
        assertEquals(Quarantine.NONE, server.waits(1).core.quarantine());
    }

    @Test
    void aBlankMemberWakesToRepeatItsRequests() {
        OneCore server = member(voters(3), Quarantine.BLANK, 0).waits(0);

        assertEquals(server.nowNs + 100, server.core.nextDeadlineNs());
    }

    @Test
    void aNewGroupBeginsWithAWholeTimeOutInATermThatNoVoterHasSeen() {
        OneCore server = member(voters(2), Quarantine.BLANK, 3).waits(999);

        server.receives(blank(2, 20, 1, true)).receives(blank(2, 20, 2, true));

        assertEquals(4, server.core.term());
        assertRestarted(server);
    }

    @Test
    void aNewGroupNeedsTheSameDirectoriesInTwoRoundsInARow() {
        OneCore server = member(voters(7), Quarantine.BLANK, 0).waits(0);
        List<Quarantine> afterRounds = new ArrayList<>();

        for (long requestId = 1; requestId <= 3; requestId++) {
            for (int id = 2; id <= 7; id++) {
                server.receives(blank(id, id == 7 && requestId == 1 ? 99 : id, requestId, true));
            }
            afterRounds.add(server.core.quarantine());
        }

        assertEquals(List.of(Quarantine.BLANK, Quarantine.BLANK, Quarantine.NONE), afterRounds);
    }

    @Test
    void aLearnerDoesNotHoldUpANewGroup() {
        OneCore server = member(voters(2).withLearner(OneCore.server(3)), Quarantine.BLANK, 0)
                .waits(0);

        server.receives(blank(3, 30, 1, false)).receives(blank(2, 20, 1, true));
        server.receives(blank(2, 20, 2, true));

        assertEquals(Quarantine.NONE, server.core.quarantine());
    }

    @Test
    void aLeaderThatStepsDownWaitsForAWholeTimeOut() {
        OneCore server = new OneCore(3, 0).leadsAndHasCommitted();
        IntStream.range(0, 15).forEach(i -> server.sendsHeartbeat(2));
        server.nowNs += 999;

        assertRestarted(server.step(RaftInput.Signal.STEP_DOWN));
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    private static void assertRestarted(OneCore server) {
        assertEquals(1_500, server.core.nextDeadlineNs() - server.nowNs, 500.0);
    }

    private static OneCore member(Membership membership, Quarantine quarantine, long term) {
        return new OneCore(membership, quarantine, CoreSettings.NO_LEASE, term);
    }

    private static BootstrapReply blank(int memberId, long directoryId, long requestId, boolean isEmpty) {
        Sender sender = new Sender(memberId, directoryId, 7, 3);
        return new BootstrapReply(sender, DIRECTORY, OneCore.INCARNATION, requestId, isEmpty);
    }
}
