package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.behindSnapshot;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.BootstrapRequest;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotReply;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's deadlines, its lease, its resignation, and what it sends to a follower that lags. */
class LeaderDutiesTest {
    @Test
    void wakesForEachRound() {
        OneCore server = new OneCore(3, 0).leadsAndHasCommitted().sendsHeartbeat(2);

        assertEquals(2, server.core.roundId());
        assertEquals(server.nowNs + server.core.settings().times().heartbeatNs(), server.core.nextDeadlineNs());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void grantsNoVoteEvenForALongerLog(boolean isPreVote) {
        OneCore server = new OneCore(3, 0).leadsAndHasCommitted();

        assertFalse(server.receives(voteRequest(2, 5, isPreVote, 9, 4)).granted());
        assertEquals(Role.LEADER, server.core.role());
    }

    @Test
    void resignsInFavourOfTheFollowerWithTheMostEntries() {
        OneCore server = new OneCore(3, 0).leadsAndHasCommitted().proposes(1).allHave(3);

        server.step(RaftInput.Signal.STEP_DOWN);

        assertInstanceOf(TimeoutNow.class, server.messageTo(3));
        assertEquals(1, server.output.messageCount());
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void resignsWithoutASuccessorIfItHasHeardNobody() {
        OneCore server = new OneCore(3, 0).leads().step(RaftInput.Signal.STEP_DOWN);

        assertEquals(0, server.output.messageCount());
        assertEquals(Role.FOLLOWER, server.core.role());
    }

    @Test
    void aFollowerHasNothingToResignAndNoLease() {
        OneCore server = new OneCore(3, 1).receives(append(2, 1, 0, 0)).step(RaftInput.Signal.STEP_DOWN);

        assertEquals(2, server.core.leaderId());
        assertEquals(Long.MIN_VALUE, server.core.leaseEndNs());
    }

    @Test
    void holdsALeaseFromAConfirmedRoundUntilItIsSuspended() {
        OneCore server = OneCore.timed(OneCore.TIMES, Quarantine.NONE).leads();
        assertEquals(Long.MIN_VALUE, server.core.leaseEndNs());

        server.allHave(2).sendsHeartbeat(2);
        assertEquals(server.nowNs + 999, server.core.leaseEndNs());
        assertEquals(
                1,
                server.step(new RaftInput.ReadRequested().set(1, true)).output.readCount());
        assertEquals(
                0,
                server.step(new RaftInput.ReadRequested().set(2, false)).output.readCount());

        assertEquals(
                Long.MIN_VALUE, server.step(RaftInput.Signal.SUSPENDED).core.leaseEndNs());
    }

    @Test
    void theLeaseOfASoleVoterNeverEnds() {
        OneCore server = new OneCore(1, 0).waits(0).forcesHardState().forces(1);

        assertEquals(Long.MAX_VALUE, server.core.leaseEndNs());
    }

    @Test
    void aLeaseIsShortenedByTheDriftAndRestsOnOneOfTheLast64Rounds() {
        HeartbeatRounds rounds = new HeartbeatRounds();
        LongStream.rangeClosed(1, 70).forEach(id -> rounds.sent(id, 10 * id));

        assertEquals(70 + 3_500_000 - 350 - 1, rounds.leaseEndNs(7, 3_500_000, 100));
        assertEquals(Long.MIN_VALUE, rounds.leaseEndNs(6, 3_500_000, 100));
    }

    @ParameterizedTest
    @CsvSource({"150000, 1", "150001, 0"})
    void fillsItsWindowToTheLastByte(int secondBytes, int messageCount) {
        OneCore server = new OneCore(3, 0).leadsAndHasCommitted();
        server.step(new RaftInput.Proposed().set(1, 150_000 - 24)); // The empty entry is in the same stride.

        server.step(new RaftInput.Proposed().set(1, secondBytes));

        assertEquals(messageCount, server.appendsTo(2).size());
    }

    @Test
    void showsHowFarEachFollowerIs() {
        OneCore server = sendingSnapshot().receives(wants(7, 75_000));
        List<Integer> ids = List.of(2, 3, 9);

        assertEquals(
                List.of(150_000L, 0L, 0L),
                ids.stream().map(server.core::sentBytesOf).toList());
        assertEquals(
                List.of(false, true, false),
                ids.stream().map(server.core::isStreamingTo).toList());
        assertEquals(
                List.of(true, true, false),
                ids.stream().map(server.core::counts).toList());
        assertFalse(
                server.receives(server.agreed(3, 13, 13).counting(false)).core.counts(3));
    }

    @Test
    void countsRepliesAboutASnapshotAsContact() {
        OneCore server = sendingSnapshot();

        IntStream.range(0, 15).forEach(i -> server.waits(100).receives(wants(7, 0)));

        assertEquals(Role.LEADER, server.core.role());
    }

    @Test
    void endsATransferWhenTheFollowerHasTheEntriesAfterAll() {
        OneCore server = sendingSnapshot();

        assertEquals(0, server.receives(server.agreed(2, 13, 13)).core.sendingIndexOf(2));
    }

    @ParameterizedTest
    @CsvSource({"0, 13", "75000, 10"})
    void offersARestartedFollowerTheNewestSnapshotUnlessItHasPartOfAnother(long storedBytes, long snapshotIndex) {
        OneCore server = sendingSnapshot().receives(wants(7, storedBytes)).step(newerSnapshot());

        assertEquals(snapshotIndex, server.receives(wants(8, 0)).core.sendingIndexOf(2));
    }

    @ParameterizedTest
    @CsvSource({"13, 96, 13", "13, 95, 10", "10, 96, 10"})
    void givesUpASnapshotThatTheLogNoLongerContinuesAfterALongSilence(
            long baseIndex, int heartbeatCount, long snapshotIndex) {
        OneCore server = sendingSnapshot().receives(wants(7, 75_000)).step(newerSnapshot());
        server.step(new RaftInput.Compacted(baseIndex));

        IntStream.range(0, heartbeatCount).forEach(i -> server.sendsHeartbeat(3));

        assertEquals(snapshotIndex, server.core.sendingIndexOf(2));
    }

    @Test
    void entersTheTermOfASnapshotReplyButNotOfABootstrapRequest() {
        OneCore server = sendingSnapshot();
        Sender later = new Sender(2, 0, 7, 9);

        assertEquals(5, server.receives(new BootstrapRequest(later, 1)).core.term());
        server.receives(new InstallSnapshotReply(later, OneCore.INCARNATION, 10, 0, false));
        assertEquals(9, server.core.term());
    }

    @Test
    void takesARepeatedNoticeOfAForceForNoProgressOfItsDisk() {
        OneCore server = new OneCore(3, 0).leadsAndHasCommitted().proposes(1);
        IntStream.range(0, 9).forEach(i -> server.sendsHeartbeat(2).forces(1));
        assertEquals(Role.LEADER, server.core.role());

        assertEquals(Role.FOLLOWER, server.waits(100).core.role());
    }

    /** Its log is from entry 11 to 13; member 2 has no entries, and is sent the first chunk of snapshot 10. */
    private static OneCore sendingSnapshot() {
        OneCore server = behindSnapshot(10, 3, 4, 4, 4).leads().allHave(3);
        return server.receives(
                new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION).refusing(12, 1, 0));
    }

    private static RaftInput newerSnapshot() {
        return new RaftInput.SnapshotTaken(13, 5, OneCore.SNAPSHOT_BYTES, voters(3));
    }

    private static InstallSnapshotReply wants(long incarnation, long offsetBytes) {
        return new InstallSnapshotReply(new Sender(2, 0, incarnation, 5), OneCore.INCARNATION, 10, offsetBytes, false);
    }
}
