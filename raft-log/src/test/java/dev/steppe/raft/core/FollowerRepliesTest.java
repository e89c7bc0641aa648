package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.behindSnapshot;
import static dev.steppe.raft.core.OneCore.voters;
import static dev.steppe.raft.core.OneCore.withEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.InvariantBroken;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a follower of member 2 replies, and with what. */
class FollowerRepliesTest {
    @Test
    void confirmsRepeatedEntriesAtOnceButNotAMereCommitIndex() {
        OneCore server = new OneCore(3, 1, 1, 1);

        assertEquals(2, replyTo(server, withEntries(append(2, 1, 0, 0), 1, 2)).matchIndex());
        assertEquals(0, server.receives(append(2, 1, 2, 1)).output.messageCount());
    }

    @Test
    void appendsOnlyTheEntriesThatItLacks() {
        OneCore server = new OneCore(3, 1, 1, 1).receives(withEntries(append(2, 1, 0, 0), 1, 3));

        assertEquals(3, server.core.logTerms().lastIndex());
    }

    @Test
    void reportsAForceOnlyToTheLeaderWhoseEntriesItCovers() {
        OneCore ofNextLeader = withUnforcedEntry().receives(append(3, 2, 0, 0));
        OneCore ofNobody = withUnforcedEntry().waits(2_000);

        assertEquals(1, withUnforcedEntry().forces(1).output.messageCount());
        assertEquals(0, ofNextLeader.forces(1).output.messageCount());
        assertEquals(0, ofNobody.forces(1).output.messageCount());
    }

    @ParameterizedTest
    @CsvSource({"2, NONE, 6, true", "1, NONE, 0, true", "2, DAMAGED, 6, false"})
    void aRefusalConfirmsOnlyARoundOfItsTermAndTellsWhetherItCounts(
            long term, Quarantine quarantine, long roundId, boolean counts) {
        OneCore server = new OneCore(voters(3), quarantine, CoreSettings.NO_LEASE, 2);

        AppendReply reply = replyTo(server, append(2, term, 5, 1).round(6));

        assertEquals(List.of(false, roundId, counts), List.of(reply.accepted(), reply.roundId(), reply.counts()));
    }

    @Test
    void stopsAtEntriesThatContradictTheLastOneOfItsSnapshot() {
        OneCore server = behindSnapshot(10, 3, 4);

        assertThrows(InvariantBroken.class, () -> server.receives(withEntries(append(2, 4, 8, 2), 2, 2)));
    }

    @Test
    void takesAllMembershipsOfAMessageAndNoneOfTheMessageBefore() {
        RaftInput.Arrived arrived = new RaftInput.Arrived(withEntries(append(2, 1, 0, 0), 1, 3));
        arrived.with(1, voters(4)).with(2, voters(5)).with(3, voters(6));
        assertEquals(voters(6), new OneCore(3, 1).step(arrived).core.membership());

        OneCore other = new OneCore(3, 1).step(arrived.set(withEntries(append(2, 1, 0, 0), 1, 3)));

        assertEquals(0, other.core.membershipIndex());
    }

    @Test
    void anOfferedSnapshotProvesTheEntriesThatItCoversAndEndsADoubt() {
        OneCore server = new OneCore(voters(3), Quarantine.DOUBTFUL, CoreSettings.NO_LEASE, 1, 1, 1, 1);
        server.receives(append(2, 1, 0, 0).after(0, 0, 3).to(OneCore.INCARNATION, true));
        assertEquals(Quarantine.DOUBTFUL, server.core.quarantine());

        server.receives(chunkOf(3));

        assertEquals(Quarantine.NONE, server.core.quarantine());
        assertEquals(3, replyTo(server, append(2, 1, 0, 0).round(1)).matchIndex());
    }

    @Test
    void anInstalledSnapshotMatchesTheLeadersLog() {
        OneCore server = new OneCore(3, 1).receives(chunkOf(3)).step(received(3));

        server.step(new RaftInput.Installed(3));

        assertEquals(3, replyTo(server, append(2, 1, 0, 0).round(1)).matchIndex());
    }

    @Test
    void keepsTheEntriesAfterASnapshotThatTheyHaveOvertaken() {
        OneCore server = new OneCore(3, 1).receives(chunkOf(3));
        server.step(new RaftInput.Arrived(withEntries(append(2, 1, 0, 0), 1, 5)).with(2, voters(4)));

        server.step(received(3)).step(new RaftInput.Installed(3));

        LogTerms terms = server.core.logTerms();
        assertEquals(List.of(3L, 5L), List.of(terms.baseIndex(), terms.lastIndex()));
        assertThrows(InvariantBroken.class, () -> server.core.membershipAt(1));
    }

    @Test
    void acknowledgesAChunkOnlyWhileItsSenderLeads() {
        OneCore server = new OneCore(3, 1).receives(chunkOf(3)).receives(append(3, 2, 0, 0));

        assertEquals(0, server.step(new RaftInput.ChunkStored(3, 50)).output.messageCount());
    }

    @ParameterizedTest
    @CsvSource({"1, 9, 2", "2, 9, 1", "1, 2, 0", "2, 1, 0"})
    void fallsBackOnItsOlderSnapshot(long firstLostIndex, long secondLostIndex, long snapshotIndex) {
        OneCore server = new OneCore(3, 1, 1, 1).receives(append(2, 1, 2, 1).after(2, 1, 2));
        LongStream.of(1, 2, 2).forEach(index -> server.step(new RaftInput.SnapshotTaken(index, 1, 100, voters(3))));

        server.step(new RaftInput.SnapshotUnavailable(firstLostIndex));
        server.step(new RaftInput.SnapshotUnavailable(secondLostIndex));

        assertEquals(snapshotIndex, server.core.snapshotIndex());
    }

    private static OneCore withUnforcedEntry() {
        return new OneCore(3, 1).receives(withEntries(append(2, 1, 0, 0), 1, 1));
    }

    private static AppendReply replyTo(OneCore server, AppendRequest request) {
        return (AppendReply) server.receives(request).onlyMessage();
    }

    private static InstallSnapshotRequest chunkOf(long snapshotIndex) {
        return new InstallSnapshotRequest(new Sender(2, 0, 7, 1), snapshotIndex, 1, 100, 0, 100);
    }

    private static RaftInput received(long snapshotIndex) {
        return new RaftInput.SnapshotReceived(snapshotIndex, 1, voters(3));
    }
}
