package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.reply;
import static dev.steppe.raft.core.OneCore.server;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static dev.steppe.raft.core.OneCore.voters;
import static dev.steppe.raft.core.OneCore.withEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.quorum.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipRulesTest {
    private static final long MAX_NS = OneCore.TIMES.electionMaxNs();
    private static final Membership WITH_LEARNER = voters(3).withLearner(server(4));

    private static OneCore under(Membership membership) {
        return new OneCore(pinnedSelf(membership), Quarantine.NONE, CoreSettings.NO_LEASE, 4, 1, 4);
    }

    /** Pins member 1 to its directory, so that no further pinning happens during the test. */
    private static Membership pinnedSelf(Membership membership) {
        return membership.ordinalOf(1) < 0 ? membership : membership.pinned(1, OneCore.DIRECTORY);
    }

    private static OneCore unpinned() {
        return new OneCore(voters(3), Quarantine.NONE, CoreSettings.NO_LEASE, 4, 1, 4);
    }

    private static OneCore leader(Membership membership) {
        return under(membership).leadsAndHasCommitted();
    }

    private static MembershipVerdict verdict(OneCore server) {
        return server.output.membershipVerdict();
    }

    private static Membership membershipOf(OneCore server) {
        return server.core.membership();
    }

    @Test
    void refusesAChangeWhileItDoesNotLead() {
        assertEquals(MembershipVerdict.NOT_LEADER, verdict(under(voters(3)).changes(WITH_LEARNER)));
    }

    @Test
    void refusesAChangeBeforeAnEntryOfItsOwnTermIsCommitted() {
        OneCore server = under(voters(3)).leads();
        server.changes(membershipOf(server).withLearner(server(4)));
        assertEquals(MembershipVerdict.NOT_SETTLED, verdict(server));
        assertEquals(AppendSource.NONE, server.output.appendSource());
    }

    @Test
    void hasTheMembershipInTheLogAndInForceAtOnce() {
        OneCore server = leader(voters(3));
        Membership next = membershipOf(server).withLearner(server(4));
        server.changes(next);
        assertEquals(MembershipVerdict.ACCEPTED, verdict(server));
        assertEquals(AppendSource.MEMBERSHIP, server.output.appendSource());
        assertEquals(next, server.output.appendMembership());
        assertEquals(4, server.output.appendFirstIndex());
        assertTrue(server.output.membershipChanged());
        assertEquals(next, server.core.membership());
        assertEquals(4, server.core.membershipIndex());
        assertNotNull(server.messageTo(4, AppendRequest.class), "the learner gets entries");
    }

    @Test
    void refusesASecondChangeBeforeTheFirstIsCommitted() {
        OneCore server = leader(voters(3));
        server.changes(membershipOf(server).withLearner(server(4)));
        Membership second = membershipOf(server).withLearner(server(5));
        assertEquals(MembershipVerdict.IN_PROGRESS, verdict(server.changes(second)));
        server.allHave(2);
        assertEquals(MembershipVerdict.ACCEPTED, verdict(server.changes(second)));
    }

    @Test
    void refusesMoreThanOneStep() {
        OneCore server = leader(WITH_LEARNER);
        Membership now = membershipOf(server);
        assertEquals(MembershipVerdict.NOT_ONE_STEP, verdict(server.changes(now)));
        assertEquals(
                MembershipVerdict.NOT_ONE_STEP,
                verdict(server.changes(now.without(2).without(4))));
        assertEquals(MembershipVerdict.NOT_ONE_STEP, verdict(server.changes(now.pinned(2, 9))));
        assertEquals(2, now.without(2).voterCount());
    }

    @Test
    void refusesMoreThanAGroupMayHave() {
        Membership seven = voters(7).withLearner(server(20));
        OneCore server = under(seven).leads().allHave(2, 3, 4, 5);
        assertEquals(
                MembershipVerdict.TOO_MANY,
                verdict(server.changes(membershipOf(server).promoted(20))));
        for (int id = 21; id <= 27; id++) {
            server.changes(membershipOf(server).withLearner(server(id))).allHave(2, 3, 4, 5);
        }
        assertEquals(
                MembershipVerdict.TOO_MANY,
                verdict(server.changes(membershipOf(server).withLearner(server(28)))));
    }

    @Test
    void refusesToPromoteALearnerThatIsNotCaughtUp() {
        OneCore server = leader(WITH_LEARNER);
        Membership promoted = membershipOf(server).promoted(4);
        assertEquals(MembershipVerdict.NOT_CAUGHT_UP, verdict(server.changes(promoted)));
        server.waits(OneCore.TIMES.heartbeatNs());
        long round = server.messageTo(4, AppendRequest.class).roundId();
        server.receives(server.agreedInRound(4, 2, round));
        assertEquals(MembershipVerdict.NOT_CAUGHT_UP, verdict(server.changes(promoted)), "one entry is missing");
        server.receives(server.agreedInRound(4, 3, round));
        assertEquals(MembershipVerdict.ACCEPTED, verdict(server.changes(promoted)));
    }

    @Test
    void refusesToPromoteAQuarantinedLearner() {
        OneCore server = leader(WITH_LEARNER).waits(OneCore.TIMES.heartbeatNs());
        long round = server.messageTo(4, AppendRequest.class).roundId();
        server.receives(server.agreedInRound(4, 3, round).counting(false));
        assertEquals(
                MembershipVerdict.NOT_CAUGHT_UP,
                verdict(server.changes(membershipOf(server).promoted(4))));
    }

    @Test
    void refusesAMembershipWhoseMajorityIsUnreachable() {
        OneCore server = leader(voters(3));
        for (int i = 0; i < 12; i++) {
            server.sendsHeartbeat(2);
        }
        assertEquals(
                MembershipVerdict.UNREACHABLE,
                verdict(server.changes(membershipOf(server).without(2))));
        assertEquals(
                MembershipVerdict.ACCEPTED,
                verdict(server.changes(membershipOf(server).without(3))));
    }

    @Test
    void countsNoLearner() {
        OneCore server = leader(WITH_LEARNER).proposes(1);
        server.forces(4).receives(server.agreed(4, 4, 4));
        assertEquals(3, server.core.commitIndex());
        server.receives(server.agreed(2, 4, 4));
        assertEquals(4, server.core.commitIndex());
    }

    @Test
    void countsNoVoteOfALearner() {
        OneCore server = under(WITH_LEARNER).startsElection();
        long ballotId = server.messageTo(2, VoteRequest.class).ballotId();
        server.forcesHardState().receives(reply(4, 5, OneCore.INCARNATION, ballotId, true));
        assertEquals(Role.CANDIDATE, server.core.role());
        server.receives(reply(2, 5, OneCore.INCARNATION, ballotId, true));
        assertEquals(Role.LEADER, server.core.role());
    }

    @Test
    void ignoresLearnersForReadsAndLeadership() {
        OneCore server = leader(WITH_LEARNER).step(new RaftInput.ReadRequested().set(5));
        long round = server.messageTo(4, AppendRequest.class).roundId();
        assertEquals(
                0, server.receives(server.agreedInRound(4, 3, round)).output.readCount());
        for (int i = 0; i < 12; i++) {
            server.sendsHeartbeat(4);
        }
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void needsThreeOfFour() {
        OneCore first = leader(WITH_LEARNER).sendsHeartbeat(2, 3, 4);
        first.changes(membershipOf(first).promoted(4));
        first.forces(4).receives(first.agreed(4, 4, 4));
        assertEquals(3, first.core.commitIndex(), "two of four");
        first.receives(first.agreed(3, 4, 4));
        assertEquals(4, first.core.commitIndex());
        OneCore second = leader(WITH_LEARNER).sendsHeartbeat(2, 3, 4);
        second.changes(membershipOf(second).promoted(4));
        second.forces(4).receives(second.agreed(2, 4, 4));
        assertEquals(3, second.core.commitIndex(), "two of those who voted before");
    }

    @Test
    void stepsDownWithoutCountingItselfOnceItsRemovalIsCommitted() {
        OneCore server = leader(voters(3)).sendsHeartbeat(2, 3);
        server.changes(membershipOf(server).without(1));
        server.forces(4).receives(server.agreed(3, 4, 4));
        assertEquals(Role.LEADER, server.core.role());
        assertEquals(3, server.core.commitIndex(), "itself and one other");
        server.receives(server.agreed(2, 4, 4));
        assertEquals(4, server.core.commitIndex());
        assertEquals(Role.FOLLOWER, server.core.role());
        assertNotNull(server.messageTo(2, TimeoutNow.class), "the next one need not wait");
        assertEquals(4, server.messageTo(3, AppendRequest.class).commitIndex(), "and all hear of it");
        for (int i = 0; i < 5; i++) {
            server.waits(MAX_NS);
            assertEquals(Role.FOLLOWER, server.core.role());
        }
    }

    @Test
    void startsAnElectionAtOnceWhenItsLeaderWasRemoved() {
        OneCore server = under(voters(3));
        AppendRequest run = withEntries(append(2, 4, 2, 4), 4, 1);
        server.step(new RaftInput.Arrived(run).with(3, membershipOf(server).without(2)))
                .forces(3);
        server.receives(append(2, 4, 3, 4).after(3, 4, 3)).receives(new TimeoutNow(new Sender(2, 0, 7, 4)));
        assertEquals(Role.CANDIDATE, server.core.role());
        assertNull(server.messageTo(2, VoteRequest.class));
        assertTrue(server.messageTo(3, VoteRequest.class).transfer());
    }

    @Test
    void keepsLeadingWhenAnotherMemberIsRemoved() {
        OneCore server = leader(voters(3)).sendsHeartbeat(2, 3);
        server.changes(membershipOf(server).without(3));
        assertEquals(-1, server.core.matchIndexOf(3));
        assertNull(server.messageTo(3, AppendRequest.class));
        server.receives(server.agreed(3, 4, 4)).forces(4);
        assertEquals(3, server.core.commitIndex());
    }

    @Test
    void neverStartsAnElectionAsALearner() {
        Membership asLearner = voters(3).demoted(1);
        OneCore server = under(asLearner);
        for (int i = 0; i < 5; i++) {
            server.waits(MAX_NS);
            assertEquals(Role.FOLLOWER, server.core.role());
            assertEquals(0, server.output.messageCount());
        }
        server.receives(append(2, 4, 2, 4)).receives(new TimeoutNow(new Sender(2, 0, 7, 4)));
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    /** It may have been promoted by an entry that it lacks; then the candidate's log is ahead of its own. */
    @Test
    void votesAsALearnerOnlyForALogAhead() {
        assertFalse(under(voters(3).demoted(1))
                .receives(voteRequest(2, 5, false, 2, 4))
                .granted());
        assertTrue(under(voters(3).demoted(1))
                .receives(voteRequest(2, 5, false, 3, 4))
                .granted());
    }

    @Test
    void repliesToANonMemberOnlyIfItsLogIsAhead() {
        OneCore server = under(voters(3));
        assertEquals(0, server.receives(voteRequest(9, 8, true, 2, 4)).output.messageCount());
        assertEquals(0, server.receives(voteRequest(9, 8, false, 2, 4)).output.messageCount());
        assertEquals(4, server.core.term());
        assertTrue(server.receives(voteRequest(9, 8, true, 3, 4)).granted());
    }

    @Test
    void addsMembershipsWithEntriesAndRemovesThemWithATruncation() {
        OneCore server = under(voters(3));
        Membership next = membershipOf(server).withLearner(server(4));
        AppendRequest run = withEntries(append(2, 4, 2, 4), 4, 3);
        server.step(new RaftInput.Arrived(run).with(4, next));
        assertEquals(next, server.core.membership());
        assertTrue(server.output.membershipChanged());
        server.receives(withEntries(append(2, 4, 3, 4), 4, 1));
        assertEquals(next, server.core.membership(), "an old append changes nothing");
        server.receives(withEntries(append(3, 6, 3, 4), 5, 1));
        assertEquals(4, server.output.truncateFromIndex());
        assertEquals(0, server.core.membershipIndex());
        assertTrue(server.output.membershipChanged());
        assertEquals(voters(3).pinned(1, OneCore.DIRECTORY), server.core.membership());
    }

    @Test
    void storesNoMembershipTwice() {
        OneCore server = under(voters(3));
        Membership next = membershipOf(server).withLearner(server(4));
        RaftInput.Arrived run = new RaftInput.Arrived(withEntries(append(2, 4, 2, 4), 4, 1)).with(3, next);
        server.step(run).step(run);
        assertFalse(server.output.membershipChanged());
        assertEquals(3, server.core.membershipIndex());
    }

    /** It may be the only member whose log can win (thesis §4.2.2). */
    @Test
    void startsElectionsUntilItsRemovalIsCommitted() {
        OneCore server = under(voters(3));
        Membership next = membershipOf(server).without(1);
        server.step(new RaftInput.Arrived(withEntries(append(2, 4, 2, 4), 4, 1)).with(3, next));
        server.forces(3).waits(MAX_NS);
        assertEquals(Role.PRE_CANDIDATE, server.core.role());
        VoteRequest request = server.messageTo(2, VoteRequest.class);
        server.receives(reply(2, 4, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.PRE_CANDIDATE, server.core.role(), "its own vote does not count");
        server.receives(reply(3, 4, OneCore.INCARNATION, request.ballotId(), true));
        assertEquals(Role.CANDIDATE, server.core.role());
        assertEquals(CoreSettings.NOBODY, server.core.votedFor());
    }

    @Test
    void startsNoElectionOnceItsRemovalIsCommitted() {
        OneCore server = under(voters(3));
        AppendRequest run = withEntries(append(2, 4, 2, 4).after(2, 4, 3), 4, 1);
        server.step(new RaftInput.Arrived(run).with(3, membershipOf(server).without(1)));
        server.forces(3).waits(MAX_NS);
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void pinsMembersAtTheirFirstReply() {
        OneCore server = unpinned().leadsAndHasCommitted();
        AppendReply fromTwo =
                new AppendReply().from(2, 222, 7, 5, OneCore.INCARNATION).accepting(3, 3);
        server.receives(fromTwo).waits(OneCore.TIMES.heartbeatNs());
        assertEquals(AppendSource.MEMBERSHIP, server.output.appendSource());
        Membership pinned = voters(3).pinned(1, OneCore.DIRECTORY).pinned(2, 222);
        assertEquals(pinned, server.core.membership());
        server.receives(
                new AppendReply().from(3, 333, 7, 5, OneCore.INCARNATION).accepting(3, 3));
        server.waits(OneCore.TIMES.heartbeatNs());
        assertEquals(pinned, server.core.membership(), "one change at a time");
        server.forces(4)
                .receives(new AppendReply()
                        .from(2, 222, 7, 5, OneCore.INCARNATION)
                        .accepting(4, 4));
        server.waits(OneCore.TIMES.heartbeatNs());
        assertEquals(pinned.pinned(3, 333), server.core.membership());
    }

    @Test
    void pinsMembersEvenIfReadsReplaceAllHeartbeats() {
        OneCore server = unpinned().leadsAndHasCommitted();
        server.receives(
                new AppendReply().from(2, 222, 7, 5, OneCore.INCARNATION).accepting(3, 3));
        server.waits(OneCore.TIMES.heartbeatNs() / 2).step(new RaftInput.ReadRequested().set(1));
        assertEquals(AppendSource.MEMBERSHIP, server.output.appendSource());
    }

    @Test
    void pinsNoMemberBeforeItIsSettled() {
        OneCore server = unpinned().leads();
        server.receives(
                new AppendReply().from(2, 222, 7, 5, OneCore.INCARNATION).accepting(2, 2));
        server.waits(OneCore.TIMES.heartbeatNs());
        assertEquals(AppendSource.NONE, server.output.appendSource());
    }

    @Test
    void countsNothingFromAnotherDirectory() {
        OneCore server = under(voters(3).pinned(2, 222));
        server.waits(MAX_NS);
        VoteRequest request = server.messageTo(2, VoteRequest.class);
        server.receives(new VoteReply(new Sender(2, 999, 7, 4), OneCore.INCARNATION, request.ballotId(), true, false));
        assertEquals(Role.PRE_CANDIDATE, server.core.role());
        server.receives(new VoteReply(new Sender(2, 999, 7, 9), OneCore.INCARNATION, request.ballotId(), false, false));
        assertEquals(4, server.core.term(), "nor does it raise our term");
        server.receives(new VoteReply(new Sender(2, 222, 7, 4), OneCore.INCARNATION, request.ballotId(), true, false));
        assertEquals(Role.CANDIDATE, server.core.role());
        server.forcesHardState();
        server.receives(reply(3, 5, OneCore.INCARNATION, server.core.electionCount(), true));
        assertEquals(Role.LEADER, server.core.role());
        server.forces(3)
                .receives(new AppendReply()
                        .from(2, 999, 7, 5, OneCore.INCARNATION)
                        .accepting(3, 3));
        assertEquals(0, server.core.commitIndex());
        server.receives(
                new AppendReply().from(2, 222, 7, 5, OneCore.INCARNATION).accepting(3, 3));
        assertEquals(3, server.core.commitIndex());
    }

    @Test
    void ignoresVoteRequestsOfAWipedServer() {
        OneCore server = under(voters(3).pinned(2, 222));
        assertEquals(
                0,
                server.receives(new VoteRequest(new Sender(2, 999, 7, 9), false, false, 1, 2, 4))
                        .output
                        .messageCount());
        assertEquals(4, server.core.term());
    }

    @Test
    void startsNoElectionFromAnotherDirectory() {
        OneCore server = new OneCore(voters(3).pinned(1, 555), Quarantine.NONE, CoreSettings.NO_LEASE, 4, 1, 4);
        server.waits(MAX_NS);
        assertEquals(Role.FOLLOWER, server.core.role());
        assertFalse(server.receives(voteRequest(2, 5, false, 2, 4)).granted());
    }

    @Test
    void moves() {
        OneCore server = leader(voters(3));
        Membership.Server moved = new Membership.Server(2, 0, "elsewhere", 1);
        Membership next = Membership.of(List.of(membershipOf(server).server(0), moved, server(3)), List.of());
        assertEquals(MembershipVerdict.ACCEPTED, verdict(server.changes(next)));
        assertNotEquals(0, server.core.matchIndexOf(2), "and knows it as before");
    }
}
