package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.behindSnapshot;
import static dev.steppe.raft.core.OneCore.voters;
import static dev.steppe.raft.core.OneCore.withEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class SnapshotRulesTest {
    private static final long HEARTBEAT_NS = OneCore.TIMES.heartbeatNs();
    private static final int CHUNK_BYTES = 75_000;
    private static final long TOTAL_BYTES = OneCore.SNAPSHOT_BYTES;

    /** The leader's side. */
    @Nested
    class Feeding {
        /** Its log begins after entry 10; member 2 has no entries. */
        private OneCore leader() {
            OneCore server = behindSnapshot(10, 3, 4, 4, 4).leads().allHave(3);
            return server.receives(
                    new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION).refusing(12, 1, 0));
        }

        private InstallSnapshotReply wants(long snapshotIndex, long nextOffsetBytes, boolean isDone) {
            return new InstallSnapshotReply(
                    new Sender(2, 0, 7, 5), OneCore.INCARNATION, snapshotIndex, nextOffsetBytes, isDone);
        }

        private InstallSnapshotRequest piece(OneCore server) {
            return server.messageTo(2, InstallSnapshotRequest.class);
        }

        @Test
        void sendsASnapshotWhenTheLogNoLongerHasTheEntries() {
            OneCore server = leader();
            assertEquals(
                    new InstallSnapshotRequest(
                            new Sender(1, OneCore.DIRECTORY, OneCore.INCARNATION, 5),
                            10,
                            3,
                            TOTAL_BYTES,
                            0,
                            CHUNK_BYTES),
                    piece(server));
            assertNull(piece(server.receives(server.agreed(3, 13, 13))), "one piece at a time");
        }

        @Test
        void sendsChunkAfterChunkAndThenProbesAfterTheSnapshot() {
            OneCore server = leader().receives(wants(10, 75_000, false));
            assertEquals(75_000, piece(server).offsetBytes());
            server.receives(wants(10, 150_000, false));
            assertEquals(10_000, piece(server).chunkBytes());
            assertTrue(piece(server).isLast());
            server.receives(wants(10, TOTAL_BYTES, true));
            assertNull(piece(server));
            AppendRequest probe = server.messageTo(2, AppendRequest.class);
            assertEquals(10, probe.prevIndex());
            assertEquals(3, probe.prevTerm());
            assertEquals(0, server.core.matchIndexOf(2), "done is not forced");
        }

        @Test
        void ignoresRepeatedReply() {
            OneCore server = leader().receives(wants(10, 75_000, false)).receives(wants(10, 75_000, false));
            assertNull(piece(server));
            server.receives(wants(10, 150_000, false)).receives(wants(10, 75_000, false));
            assertNull(piece(server));
        }

        @Test
        void ignoresReplyAboutAnotherSnapshot() {
            OneCore server = leader().receives(wants(9, 75_000, false));
            assertNull(piece(server));
            server.receives(wants(9, 75_000, true));
            assertEquals(1, server.core.nextIndexOf(2));
        }

        @Test
        void resendsAChunkWithoutReply() {
            OneCore server = leader().receives(wants(10, 75_000, false));
            assertNull(piece(server.sendsHeartbeat(3).waits(HEARTBEAT_NS)));
            assertEquals(75_000, piece(server.waits(HEARTBEAT_NS)).offsetBytes());
            server.receives(wants(10, 0, false));
            assertEquals(0, piece(server).offsetBytes(), "the follower has lost what it had");
        }

        @Test
        void startsAgainForANewIncarnation() {
            OneCore server = leader().receives(wants(10, 75_000, false));
            server.receives(
                    new AppendReply().from(2, 0, 8, 5, OneCore.INCARNATION).accepting(0, 0));
            assertEquals(0, piece(server).offsetBytes());
            server.receives(wants(10, 75_000, false));
            assertNull(piece(server), "a reply to the earlier incarnation");
        }

        @Test
        void sendsHeartbeatsDuringTheTransferAndCountsTheReplies() {
            OneCore server = leader();
            for (int i = 0; i < 20; i++) {
                server.waits(HEARTBEAT_NS);
                AppendRequest beat = server.messageTo(2, AppendRequest.class);
                assertEquals(0, beat.prevIndex());
                assertEquals(0, beat.prevTerm());
                assertTrue(beat.roundId() > 0);
                server.receives(new AppendReply()
                        .from(2, 0, 7, 5, OneCore.INCARNATION)
                        .round(beat.roundId())
                        .accepting(0, 0));
                assertEquals(Role.LEADER, server.core.role());
                assertNull(server.appendsTo(2).stream()
                        .filter(request -> request.entryCount() > 0)
                        .findAny()
                        .orElse(null));
            }
        }

        @Test
        void continuesWithAnOlderSnapshotWhileItExists() {
            OneCore server = leader();
            server.step(new RaftInput.SnapshotTaken(12, 4, 500, voters(3)));
            server.step(new RaftInput.SnapshotTaken(11, 4, 500, voters(3)));
            assertEquals(12, server.core.snapshotIndex(), "one that is not newer changes nothing");
            server.step(new RaftInput.SnapshotTaken(13, 4, 500, voters(3)));
            assertEquals(
                    10, piece(server.receives(wants(10, 75_000, false))).snapshotIndex(), "two newer ones are there");
            assertEquals(10, server.core.sendingIndexOf(2));
            server.step(new RaftInput.SnapshotUnavailable(10));
            assertEquals(13, piece(server).snapshotIndex());
            assertEquals(0, piece(server).offsetBytes());
        }

        @Test
        void offersTheNewestSnapshotUntilTheFirstReply() {
            OneCore server = leader().step(new RaftInput.SnapshotTaken(12, 4, 500, voters(3)));
            assertNull(piece(server));
            assertEquals(
                    12,
                    piece(server.sendsHeartbeat(3).sendsHeartbeat(3).waits(HEARTBEAT_NS))
                            .snapshotIndex());
        }

        @Test
        void waitsLongerAfterEachRepetition() {
            OneCore server = leader();
            List<Integer> sentAtBeat = new ArrayList<>();
            for (int beat = 1; beat <= 72; beat++) {
                server.waits(HEARTBEAT_NS);
                if (piece(server) != null) {
                    sentAtBeat.add(beat);
                }
                long roundId = server.messageTo(3, AppendRequest.class).roundId();
                server.receives(server.agreedInRound(3, server.core.logTerms().lastIndex(), roundId));
            }
            assertEquals(List.of(3, 6, 12, 24, 48, 72), sentAtBeat);
        }

        /** The part of the log that must be kept for the member. */
        @Test
        void isRestoringUntilTheFollowerHasCaughtUp() {
            OneCore server = leader();
            assertEquals(TOTAL_BYTES, server.core.restoringBytesOf(2));
            assertEquals(10, server.core.restoringIndexOf(2));
            server.receives(wants(10, 75_000, false))
                    .receives(wants(10, 150_000, false))
                    .receives(wants(10, TOTAL_BYTES, true));
            assertEquals(0, server.core.sendingIndexOf(2), "the file may go");
            assertEquals(TOTAL_BYTES, server.core.restoringBytesOf(2), "the log may not");
            assertEquals(10, server.core.restoringIndexOf(2));
            server.receives(server.agreed(2, 11, 11));
            assertEquals(11, server.core.restoringIndexOf(2));
            server.sendsHeartbeat(2, 3);
            assertEquals(0, server.core.restoringBytesOf(2));
        }

        @Test
        void sendsASnapshotWhenACompactionOvertakesAFollower() {
            OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
            server.step(new RaftInput.SnapshotTaken(3, 5, 500, voters(3))).step(new RaftInput.Compacted(3));
            assertEquals(3, server.core.logTerms().baseIndex());
            assertNull(server.messageTo(2, InstallSnapshotRequest.class), "it has all that is gone");
            assertEquals(3, server.messageTo(3, InstallSnapshotRequest.class).snapshotIndex(), "who knows what it has");
            server.proposes(1);
            assertNotNull(server.messageTo(2, AppendRequest.class), "others go on with entries");
        }

        @Test
        void offersNoSnapshotThatEndsBeforeItsLog() {
            OneCore server = leader();
            server.step(new RaftInput.SnapshotTaken(12, 4, 500, voters(3))).step(new RaftInput.Compacted(11));
            server.step(new RaftInput.SnapshotUnavailable(12)).receives(wants(10, TOTAL_BYTES, true));
            assertNull(piece(server));
            assertNull(piece(server.waits(HEARTBEAT_NS)));
        }

        @Test
        void neverCompactsBeyondASnapshot() {
            OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
            assertThrows(InvariantBroken.class, () -> server.step(new RaftInput.Compacted(1)));
            assertThrows(InvariantBroken.class, () -> server.step(new RaftInput.SnapshotTaken(4, 5, 500, voters(3))));
        }
    }

    /** The follower's side. */
    @Nested
    class Taking {
        private InstallSnapshotRequest offer(long index, long term, long offsetBytes, int chunkBytes) {
            return new InstallSnapshotRequest(new Sender(2, 0, 7, 6), index, term, 100, offsetBytes, chunkBytes);
        }

        private InstallSnapshotReply answer(OneCore server) {
            return server.messageTo(2, InstallSnapshotReply.class);
        }

        /** Has stored all of a snapshot up to entry 10 of term 5. */
        private OneCore received(OneCore server) {
            server.receives(offer(10, 5, 0, 100));
            assertTrue(server.output.storesChunk());
            return server.step(new RaftInput.SnapshotReceived(10, 5, voters(5)));
        }

        @Test
        void storesChunksAndRequestsTheNext() {
            OneCore server = new OneCore(3, 6, 1).receives(offer(10, 5, 0, 40));
            assertTrue(server.output.storesChunk());
            assertNull(answer(server), "not before it is stored");
            assertFalse(server.receives(offer(10, 5, 0, 40)).output.storesChunk(), "once is enough");
            server.step(new RaftInput.ChunkStored(10, 40));
            assertEquals(40, answer(server).nextOffsetBytes());
            assertFalse(server.receives(offer(10, 5, 80, 20)).output.storesChunk(), "a gap");
            assertEquals(40, answer(server).nextOffsetBytes());
            assertTrue(server.receives(offer(10, 5, 40, 40)).output.storesChunk());
        }

        @Test
        void startsNoElectionWhileItReceivesASnapshot() {
            OneCore server = new OneCore(3, 6, 1);
            server.nowNs = server.core.nextDeadlineNs() - 1;
            server.receives(offer(10, 5, 0, 40)).waits(OneCore.TIMES.electionMinNs() - 1);
            assertEquals(Role.FOLLOWER, server.core.role());
            assertEquals(2, server.core.leaderId());
        }

        @Test
        void repliesToAnOldLeaderWithTheLaterTerm() {
            OneCore server = new OneCore(3, 7, 1).receives(offer(10, 5, 0, 40));
            assertFalse(server.output.storesChunk());
            assertEquals(7, answer(server).term());
        }

        @Test
        void reportsAKnownSnapshotAsDoneAtOnce() {
            OneCore server =
                    new OneCore(3, 6, 1, 5, 5).receives(append(2, 6, 3, 5).after(3, 5, 2));
            server.receives(offer(2, 5, 0, 40));
            assertFalse(server.output.storesChunk());
            assertTrue(answer(server).done());
            server.receives(offer(3, 5, 0, 40));
            assertTrue(answer(server).done(), "it has that very entry");
            assertEquals(3, server.core.commitIndex(), "which is committed then");
            assertEquals(3, server.core.logTerms().lastIndex());
        }

        @Test
        void replacesTheLogWhenTheFileIsComplete() {
            OneCore server = received(new OneCore(3, 6, 1, 1));
            assertEquals(10, server.output.installIndex());
            assertEquals(5, server.output.installTerm());
            assertFalse(server.output.installKeepsSuffix());
            assertNull(answer(server), "not before it is durable");
            long cutsBefore = server.core.truncationCount();
            server.step(new RaftInput.Installed(10));
            assertTrue(answer(server).done());
            assertEquals(10, server.core.commitIndex());
            assertEquals(10, server.output.applyUpTo());
            assertEquals(10, server.core.forcedIndex());
            assertEquals(10, server.core.logTerms().baseIndex());
            assertEquals(10, server.core.snapshotIndex());
            assertEquals(cutsBefore + 1, server.core.truncationCount());
            assertEquals(6, server.core.term(), "terms never fall");
            assertEquals(voters(5), server.core.membership());
            assertTrue(server.output.membershipChanged());
            server.receives(withEntries(append(2, 6, 10, 5), 6, 2));
            assertEquals(12, server.core.logTerms().lastIndex());
        }

        @Test
        void discardsASuffixThatConflicts() {
            OneCore server = received(new OneCore(3, 6, 1, 1, 1, 4, 4, 4, 4, 4, 4, 4, 4, 4));
            assertFalse(server.output.installKeepsSuffix());
            server.step(new RaftInput.Installed(10));
            assertEquals(10, server.core.logTerms().lastIndex());
        }

        @Test
        void keepsASuffixThatContinuesIt() {
            OneCore server = new OneCore(3, 6, 1).receives(offer(10, 5, 0, 100));
            server.receives(withEntries(append(2, 6, 1, 1), 5, 11));
            assertEquals(12, server.core.logTerms().lastIndex());
            server.step(new RaftInput.SnapshotReceived(10, 5, voters(5)));
            assertTrue(server.output.installKeepsSuffix());
            server.step(new RaftInput.Installed(10));
            assertEquals(12, server.core.logTerms().lastIndex());
            assertEquals(0, server.core.truncationCount());
        }

        @Test
        void installsNothingOlderThanWhatIsCommitted() {
            OneCore server = new OneCore(3, 6, 1).receives(offer(10, 5, 0, 100));
            server.receives(withEntries(append(2, 6, 1, 1).after(1, 1, 12), 5, 11));
            assertEquals(12, server.core.commitIndex());
            server.step(new RaftInput.SnapshotReceived(10, 5, voters(5)));
            assertEquals(0, server.output.installIndex());
            assertTrue(answer(server).done());
        }

        @Test
        void compactsUpToAReceivedSnapshotThatItDidNotInstall() {
            OneCore server = new OneCore(3, 6, 1).receives(offer(10, 5, 0, 100));
            server.receives(withEntries(append(2, 6, 1, 1).after(1, 1, 12), 5, 11));
            server.step(new RaftInput.SnapshotReceived(10, 5, voters(5)));
            assertEquals(10, server.core.snapshotIndex());
            assertEquals(
                    10, server.step(new RaftInput.Compacted(10)).core.logTerms().baseIndex());
        }

        @Test
        void answersRoundsAndStoresNothingWhileTheLogIsReplaced() {
            OneCore server = received(new OneCore(3, 6, 1, 1));
            server.receives(withEntries(append(2, 6, 2, 1), 6, 1).round(9));
            assertEquals(AppendSource.NONE, server.output.appendSource());
            AppendReply reply = server.messageTo(2, AppendReply.class);
            assertEquals(9, reply.roundId());
            server.waits(2 * OneCore.TIMES.electionMaxNs());
            assertEquals(Role.FOLLOWER, server.core.role(), "nor does it stand");
        }

        @Test
        void installsNothingAsACandidate() {
            OneCore server = new OneCore(3, 6, 1, 1).receives(offer(10, 5, 0, 100));
            server.waits(OneCore.TIMES.electionMaxNs());
            assertEquals(Role.PRE_CANDIDATE, server.core.role());
            server.step(new RaftInput.SnapshotReceived(10, 5, voters(5)));
            assertEquals(0, server.output.installIndex());
            InstallSnapshotRequest again = new InstallSnapshotRequest(new Sender(3, 0, 7, 8), 10, 5, 999, 0, 40);
            server.receives(again);
            assertEquals(10, server.output.installIndex(), "a complete file is installed for any leader");
            server.step(new RaftInput.Installed(10));
            assertTrue(server.messageTo(3, InstallSnapshotReply.class).done());
        }

        /** The newer file is already stored, and an older one would not be. */
        @Test
        void installsACompleteSnapshotWhenAnOlderOneIsOffered() {
            OneCore server = new OneCore(3, 6, 1, 1).receives(offer(10, 5, 0, 100));
            server.waits(OneCore.TIMES.electionMaxNs());
            server.step(new RaftInput.SnapshotReceived(10, 5, voters(5)));
            server.receives(new InstallSnapshotRequest(new Sender(3, 0, 7, 8), 12, 5, 999, 0, 40));
            assertTrue(server.output.storesChunk(), "a newer one is begun");
            server.step(new RaftInput.ChunkStored(12, 40));
            server.receives(new InstallSnapshotRequest(new Sender(2, 0, 7, 9), 8, 5, 500, 0, 40));
            assertFalse(server.output.storesChunk());
            assertEquals(10, server.output.installIndex());
            server.step(new RaftInput.Installed(10));
            assertEquals(10, server.core.commitIndex());
            assertEquals(10, server.core.logTerms().baseIndex());
            InstallSnapshotReply reply = server.messageTo(2, InstallSnapshotReply.class);
            assertTrue(reply.done());
            assertEquals(8, reply.snapshotIndex(), "which its leader had offered");
            server.receives(new InstallSnapshotRequest(new Sender(2, 0, 7, 9), 14, 6, 500, 0, 40));
            assertTrue(server.output.storesChunk(), "nothing is left over");
        }

        @Test
        void neverInstallsAsALeader() {
            OneCore server =
                    new OneCore(3, 6, 1, 1).receives(offer(10, 5, 0, 100)).leads();
            server.step(new RaftInput.SnapshotReceived(10, 5, voters(5)));
            assertEquals(0, server.output.installIndex());
            assertThrows(
                    InvariantBroken.class,
                    () -> server.receives(new InstallSnapshotRequest(new Sender(2, 0, 7, 7), 10, 5, 100, 0, 100)));
        }

        @Test
        void requestsAnotherLeadersFileFromItsStart() {
            OneCore server = new OneCore(3, 6, 1).receives(offer(10, 5, 0, 40)).step(new RaftInput.ChunkStored(10, 40));
            server.receives(new InstallSnapshotRequest(new Sender(3, 0, 7, 8), 10, 5, 100, 40, 40));
            assertFalse(server.output.storesChunk());
            assertEquals(0, server.messageTo(3, InstallSnapshotReply.class).nextOffsetBytes());
        }

        @Test
        void waitsForAPendingChunkBeforeItStartsAnotherFile() {
            OneCore server = new OneCore(3, 6, 1).receives(offer(10, 5, 0, 40));
            server.receives(offer(20, 5, 0, 40));
            assertFalse(server.output.storesChunk());
            server.step(new RaftInput.ChunkStored(10, 40)).receives(offer(20, 5, 0, 40));
            assertTrue(server.output.storesChunk());
        }

        @Test
        void startsAgainAfterADamagedFile() {
            OneCore server = new OneCore(3, 6, 1).receives(offer(10, 5, 0, 100)).step(new RaftInput.ChunkStored(10, 0));
            assertEquals(0, answer(server).nextOffsetBytes());
            assertTrue(server.receives(offer(10, 5, 0, 100)).output.storesChunk());
        }
    }

    @Test
    void agreesWithAppendsThatLieBeforeItsBase() {
        OneCore server = behindSnapshot(10, 3, 4, 4);
        server.receives(withEntries(append(2, 4, 2, 1), 2, 3).round(1));
        assertTrue(((AppendReply) server.onlyMessage()).accepted());
        assertEquals(AppendSource.NONE, server.output.appendSource());
        server.receives(withEntries(append(2, 4, 8, 3), 3, 2));
        assertEquals(AppendSource.NONE, server.output.appendSource());
        assertEquals(11, server.core.logTerms().lastIndex());
    }

    @Test
    void storesOnlyEntriesAfterItsBase() {
        OneCore server = behindSnapshot(10, 3, 4).receives(withEntries(append(2, 4, 8, 3), 3, 4));
        assertEquals(2, server.output.skipCount());
        assertEquals(11, server.output.appendFirstIndex());
        assertEquals(12, server.output.appendLastIndex());
    }

    @Test
    void stopsWhenALeaderContradictsItsBase() {
        OneCore server = behindSnapshot(10, 3, 4);
        assertThrows(InvariantBroken.class, () -> server.receives(withEntries(append(2, 4, 8, 2), 2, 4)));
    }

    @Test
    void comparesLogsByTheBaseToo() {
        OneCore server = behindSnapshot(10, 3, 3);
        assertFalse(server.receives(OneCore.voteRequest(2, 4, true, 9, 3)).granted());
        assertTrue(server.receives(OneCore.voteRequest(2, 4, true, 10, 3)).granted());
        server.waits(OneCore.TIMES.electionMaxNs());
        assertEquals(10, server.messageTo(2, VoteRequest.class).lastIndex());
        assertEquals(3, server.messageTo(2, VoteRequest.class).lastTerm());
    }

    @Test
    void treatsTheContentOfASnapshotAsCommitted() {
        OneCore server = behindSnapshot(10, 3, 4, 4);
        assertEquals(10, server.core.commitIndex());
        assertEquals(voters(3).pinned(1, OneCore.DIRECTORY), server.core.membershipAt(10));
    }

    @Test
    void returnsTheMembershipForASnapshot() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        Membership before = server.core.membership();
        server.changes(before.withLearner(OneCore.server(4))).allHave(2);
        assertEquals(before, server.core.membershipAt(3));
        assertEquals(server.core.membership(), server.core.membershipAt(4));
        server.step(new RaftInput.SnapshotTaken(4, 5, 500, server.core.membership()))
                .step(new RaftInput.Compacted(4));
        assertEquals(4, server.core.membershipIndex());
        assertThrows(InvariantBroken.class, () -> server.core.membershipAt(3), "gone with its entries");
    }
}
