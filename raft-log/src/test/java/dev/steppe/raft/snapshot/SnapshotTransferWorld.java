package dev.steppe.raft.snapshot;

import static dev.steppe.raft.snapshot.SnapshotFixture.CLUSTER_ID;
import static dev.steppe.raft.snapshot.SnapshotFixture.FORCE_EVERY_BYTES;
import static dev.steppe.raft.snapshot.SnapshotFixture.content;
import static dev.steppe.raft.snapshot.SnapshotFixture.newestContent;
import static dev.steppe.raft.snapshot.SnapshotFixture.newestIndex;
import static dev.steppe.raft.snapshot.SnapshotFixture.prove;
import static dev.steppe.raft.snapshot.SnapshotFixture.provenStore;
import static dev.steppe.raft.snapshot.SnapshotFixture.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.snapshot.IncomingSnapshot.Chunk;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;

/** A leader with snapshots, a follower without, and every kind of fault between them. */
final class SnapshotTransferWorld {
    private static final int BYTES = 400_000;

    private final Random random;
    private final int chunkMaxBytes;
    private final MemoryDisk leaderDisk = new MemoryDisk();
    private final MemoryDisk followerDisk = new MemoryDisk();
    private final List<Packet> mails = new ArrayList<>();
    private StorageDirectory leaderDirectory;
    private StorageDirectory followerDirectory;
    private SnapshotStore store;
    private OutgoingSnapshot snapshot;
    private IncomingSnapshot receiver;
    private long newestIndex;
    private long leaderTerm = 3;
    private long nextOffsetBytes;

    SnapshotTransferWorld(Random random, int chunkMaxBytes) throws OperatingFault {
        this.random = random;
        this.chunkMaxBytes = Math.max(chunkMaxBytes, SnapshotLayout.HEADER_FIXED_BYTES);
        leaderDirectory = leaderDisk.hold();
        store = SnapshotStore.open(leaderDirectory, CLUSTER_ID);
        writeNewer();
        restartLeader();
        restartFollower(PowerLossModel.KEEP_ALL);
    }

    /** Performs one random event, mostly sending or receiving a chunk. */
    void misbehave() throws OperatingFault {
        switch (random.nextInt(40)) {
            case 0 -> writeNewer();
            case 1 -> restartLeader();
            case 2 -> restartFollower(random.nextBoolean() ? PowerLossModel.KEEP_ALL : PowerLossModel.LOSE_ALL);
            case 3 -> followerDisk.limitTo(random.nextInt(3 * BYTES));
            case 4 -> followerDisk.limitTo(Long.MAX_VALUE);
            case 5, 6 -> resend();
            case 7 -> changeSender();
            case 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19 -> request(random.nextInt(8) == 0);
            case 20, 21 -> lose();
            default -> deliver(random.nextInt(4) > 0);
        }
        if (random.nextBoolean()) {
            step();
        }
    }

    /** Ends all faults: the newest snapshot must arrive. */
    void calmDown() throws OperatingFault {
        followerDisk.limitTo(Long.MAX_VALUE);
        mails.clear();
        changeSender();
        for (int round = 0; !hasNewest(); round++) {
            assertTrue(round < 100_000, () -> "stuck at " + nextOffsetBytes + " of " + newestIndex);
            request(false);
            deliver(true);
            step();
        }
        followerDisk.losePower(PowerLossModel.LOSE_ALL);
        SnapshotStore arrived = provenStore(followerDisk.hold());
        assertEquals(newestIndex, newestIndex(arrived));
        assertArrayEquals(content(newestIndex, BYTES), newestContent(arrived));
    }

    private boolean hasNewest() {
        SnapshotHeader received = receiver.received();
        return received != null && received.position().index() == newestIndex;
    }

    private void writeNewer() throws OperatingFault {
        newestIndex++;
        write(leaderDirectory, newestIndex, content(newestIndex, BYTES));
        store.added(SnapshotFixture.header(newestIndex).position());
        prove(store);
        while (store.removeNext()) {
            assertTrue(newestIndex > 2);
        }
    }

    private void restartLeader() throws OperatingFault {
        leaderDisk.losePower(PowerLossModel.LOSE_ALL);
        leaderDirectory = leaderDisk.hold();
        store = provenStore(leaderDirectory);
        leaderTerm++;
        snapshot = null;
        changeSender();
    }

    private void changeSender() throws OperatingFault {
        if (snapshot != null) {
            snapshot.close();
        }
        snapshot = store.send();
        nextOffsetBytes = 0;
    }

    private void restartFollower(PowerLossModel model) throws OperatingFault {
        followerDisk.losePower(model);
        followerDirectory = followerDisk.hold();
        receiver = new IncomingSnapshot(followerDirectory, CLUSTER_ID, FORCE_EVERY_BYTES / 3);
        assertEquals(List.of(), provenStore(followerDirectory).refusals());
    }

    private void request(boolean isChangedOnTheWay) throws OperatingFault {
        assertNotNull(snapshot);
        ByteBuffer bytes = ByteBuffer.allocate(chunkMaxBytes);
        // A sender without a reply to the last chunk repeats it.
        long offsetBytes = Math.min(nextOffsetBytes, snapshot.totalBytes() - 1);
        int length = snapshot.read(offsetBytes, bytes);
        assertTrue(length > 0);
        if (isChangedOnTheWay) {
            bytes.put(random.nextInt(length), (byte) random.nextInt());
        }
        SnapshotPosition position = snapshot.position();
        Chunk chunk = new Chunk(leaderTerm, position.index(), position.term(), snapshot.totalBytes(), offsetBytes);
        mails.add(new Packet(chunk, bytes.flip()));
    }

    private void resend() {
        if (!mails.isEmpty()) {
            mails.add(mails.get(random.nextInt(mails.size())));
        }
    }

    private void lose() {
        if (!mails.isEmpty()) {
            mails.remove(random.nextInt(mails.size()));
        }
    }

    /** Delivers a random message, with or without its reply. */
    private void deliver(boolean isAnswered) throws OperatingFault {
        if (mails.isEmpty()) {
            return;
        }
        Packet mail = mails.remove(random.nextInt(mails.size()));
        ChunkVerdict verdict = receiver.take(mail.chunk, new UnsafeBuffer(mail.bytes), 0, mail.bytes.remaining());
        SnapshotPosition position = snapshot.position();
        if (isAnswered && verdict != ChunkVerdict.OLDER && mail.chunk.index() == position.index()) {
            nextOffsetBytes = receiver.nextOffsetBytes(mail.chunk);
        }
    }

    private void step() throws OperatingFault {
        if (receiver.isExamining()) {
            receiver.examine();
            return;
        }
        if (receiver.isWhole() && receiver.step() == SnapshotProgress.DONE) {
            SnapshotHeader received = receiver.received();
            assertNotNull(received);
            SnapshotStore storeThere = provenStore(followerDirectory);
            assertEquals(List.of(), storeThere.refusals());
            assertEquals(received.position().index(), newestIndex(storeThere));
            assertArrayEquals(content(newestIndex(storeThere), BYTES), newestContent(storeThere));
        }
    }

    /** One chunk in transit. */
    private record Packet(Chunk chunk, ByteBuffer bytes) {}
}
