package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.behindSnapshot;
import static dev.steppe.raft.core.OneCore.voters;
import static dev.steppe.raft.core.OneCore.withEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The explorer visits a state only once, and knows it by its hash. So a hash must tell apart all states that may behave
 * differently, and ignore leftovers that cannot matter. A copy must be the same state.
 */
class CoreStateHashTest {
    private static final long SEED = 77;
    private static final InstallSnapshotRequest CHUNK =
            new InstallSnapshotRequest(new Sender(2, 0, 7, 1), 9, 1, 100, 0, 100);

    @Test
    void aCopyOfALeaderHasItsHashAndAnswersItsReads() {
        OneCore server = behindSnapshot(10, 3, 4, 4, 4).leads().allHave(3).sendsHeartbeat(3);
        server.receives(new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION).refusing(12, 1, 0));
        server.step(new RaftInput.ReadRequested().set(41));
        RaftCore copy = server.core.copy();
        assertEquals(server.core.stateHash(), copy.stateHash());

        AppendReply confirmation = server.agreedInRound(3, 13, copy.roundId());
        copy.step(new RaftInput.Arrived(confirmation), server.nowNs, server.output);

        assertEquals(List.of(41L, 13L), List.of(server.output.readId(0), server.output.readIndex(0)));
        assertNotEquals(server.core.stateHash(), copy.stateHash());
    }

    @Test
    void tellsApartTheDirectoriesOfBothBootstrapRoundsAlsoInCopies() {
        assertDistinct(Stream.of(bootstrap(20, 20), bootstrap(21, 20), bootstrap(20, 21), bootstrap(0, 20))
                .map(bootstrap -> bootstrap.copy().fold(SEED)));
        assertEquals(bootstrap(20, 21).fold(SEED), bootstrap(20, 21).copy().fold(SEED));
    }

    @Test
    void tellsApartCandidatesByTheTimeOfTheirRequests() {
        OneCore early = new OneCore(3, 0).startsElection().forcesHardState();
        OneCore late = new OneCore(3, 0).startsElection();
        late.nowNs++;

        assertNotEquals(early.core.stateHash(), late.forcesHardState().core.stateHash());
    }

    @Test
    void tellsApartFollowersByTheirSnapshots() {
        RaftInput received = new RaftInput.SnapshotReceived(9, 1, voters(3));

        assertDistinct(Stream.of(
                        follower(),
                        follower().step(taken(2)),
                        follower().step(taken(1)).step(taken(2)),
                        follower().receives(CHUNK),
                        follower().receives(CHUNK).step(new RaftInput.ChunkStored(9, 0)),
                        follower().receives(CHUNK).step(received))
                .map(server -> server.core.stateHash()));
    }

    @Test
    void forgetsTheSizeOfASnapshotThatItHasReceived() {
        for (long index : new long[] {2, 9}) {
            assertEquals(hashAfterReceiving(index, 100), hashAfterReceiving(index, 200));
        }
    }

    @Test
    void tellsApartTheTimesOfTheLast64Rounds() {
        assertDistinct(Stream.of(0, 7, 8, 69, 70).map(CoreStateHashTest::hashOf70Rounds));
        assertEquals(hashOf70Rounds(0), hashOf70Rounds(6));
    }

    @Test
    void tellsApartPendingReadsButNotAnsweredOnes() {
        PendingReads used = new PendingReads();
        LongStream.range(0, 256).forEach(used::offer);
        used.join(3, 4);
        used.confirm(3, new RaftOutput());
        used.offer(9);
        PendingReads fresh = new PendingReads();
        fresh.offer(9);
        assertEquals(fresh.fold(SEED), used.fold(SEED));

        assertDistinct(statesOf(
                fresh::copy,
                reads -> reads.fold(SEED),
                List.of(
                        reads -> reads.offer(10),
                        reads -> reads.offer(11),
                        reads -> reads.join(1, 1),
                        reads -> reads.join(1, 2),
                        reads -> reads.join(2, 1))));
    }

    @Test
    void tellsApartTheStagesOfALeadershipTransfer() {
        LeadershipTransfer transfer = new LeadershipTransfer();
        assertDistinct(statesOf(
                () -> transfer,
                state -> state.fold(SEED),
                List.of(
                        state -> state.open(2, 100),
                        LeadershipTransfer::targetNotified,
                        state -> state.open(2, 100),
                        LeadershipTransfer::close,
                        state -> state.open(3, 100))));

        transfer.clear();

        assertEquals(new LeadershipTransfer().fold(SEED), transfer.fold(SEED));
    }

    @Test
    void tellsApartWhatALeaderKnowsAboutAFollower() {
        assertDistinct(statesOf(
                () -> new Progress(2),
                progress -> progress.copy().fold(SEED),
                List.of(
                        progress -> progress.probeSent(true),
                        progress -> progress.matched(0, 0, 0),
                        progress -> progress.peerIncarnation().counts(true),
                        progress -> progress.peerIncarnation().observe(7, 20, 0),
                        progress -> progress.snapshotTransfer().begin(new StoredSnapshot(5, 1, 9, voters(3)), 0))));
    }

    @Test
    void tellsApartMembershipHistories() {
        assertDistinct(statesOf(
                () -> new MembershipHistory(0, voters(3)),
                history -> history.fold(SEED),
                List.of(
                        history -> history.push(1, voters(2)),
                        history -> history.push(2, voters(2)),
                        history -> history.push(1, voters(4)))));
    }

    /** The hash of the supplied state, and its hash after each change. */
    private static <T> Stream<Long> statesOf(Supplier<T> states, ToLongFunction<T> hash, List<Consumer<T>> changes) {
        List<Long> hashes = new ArrayList<>(List.of(hash.applyAsLong(states.get())));
        for (Consumer<T> change : changes) {
            T state = states.get();
            change.accept(state);
            hashes.add(hash.applyAsLong(state));
        }
        return hashes.stream();
    }

    private static void assertDistinct(Stream<Long> hashes) {
        List<Long> all = hashes.toList();
        assertEquals(all.stream().distinct().toList(), all);
    }

    private static Bootstrap bootstrap(long firstDirectoryId, long secondDirectoryId) {
        Bootstrap bootstrap = new Bootstrap(0);
        bootstrap.record(1, firstDirectoryId, 0, true);
        bootstrap.isNew(2, 0, 0);
        bootstrap.record(1, secondDirectoryId, 0, true);
        return bootstrap;
    }

    private static long hashOf70Rounds(int lateRoundId) {
        HeartbeatRounds rounds = new HeartbeatRounds();
        LongStream.rangeClosed(1, 70).forEach(id -> rounds.sent(id, 10 * id + (id == lateRoundId ? 1 : 0)));
        return rounds.copy().fold(SEED);
    }

    /** Entry 2 is committed while the snapshot arrives, so only a later snapshot is installed. */
    private static long hashAfterReceiving(long index, int totalBytes) {
        OneCore server = new OneCore(3, 1)
                .receives(new InstallSnapshotRequest(CHUNK.sender(), index, 1, totalBytes, 0, totalBytes))
                .receives(withEntries(append(2, 1, 0, 0).after(0, 0, 2), 1, 2))
                .step(new RaftInput.SnapshotReceived(index, 1, voters(3)));
        if (server.output.installIndex() != 0) {
            server.step(new RaftInput.Installed(index));
        }
        return server.core.stateHash();
    }

    private static OneCore follower() {
        return new OneCore(3, 1, 1, 1).receives(append(2, 1, 2, 1).after(2, 1, 2));
    }

    private static RaftInput taken(long index) {
        return new RaftInput.SnapshotTaken(index, 1, 100, voters(3));
    }
}
