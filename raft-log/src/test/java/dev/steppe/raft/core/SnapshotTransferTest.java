package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.quorum.Membership.Server;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotTransferTest {
    private static final int STALL_NS = 50;
    private static final Membership ONE = Membership.of(List.of(new Server(1, 0, "a", 1)), List.of());

    /**
     * Messages are lost, duplicated and reordered, and the reader sometimes starts again: it still receives every chunk
     * in order.
     */
    @Property(tries = 100)
    void sendsTheWholeFile(@ForAll long seed) {
        Random random = new Random(seed);
        int totalBytes = 1 + random.nextInt(400);
        SnapshotTransfer transfer = new SnapshotTransfer();
        transfer.begin(new StoredSnapshot(7, 3, totalBytes, ONE), 0);
        Deque<Long> responses = new ArrayDeque<>();
        long stored = 0;
        int pieces = 0;
        for (long nowNs = 0; stored < totalBytes; nowNs++) {
            assertTrue(nowNs < 200_000, "never comes to an end");
            if (transfer.isDue(nowNs, STALL_NS)) {
                transfer.send(nowNs, 16);
                pieces++;
                if (random.nextInt(4) != 0) {
                    if (transfer.offsetBytes() == stored) {
                        stored += transfer.inFlightBytes();
                    }
                    responses.add(stored);
                    if (random.nextInt(4) == 0) {
                        responses.addFirst(stored);
                    }
                }
            }
            if (!responses.isEmpty() && random.nextInt(3) == 0) {
                transfer.wants(random.nextBoolean() ? responses.removeFirst() : responses.removeLast(), nowNs);
            }
            if (stored < totalBytes && random.nextInt(500) == 0) {
                stored = 0;
            }
        }
        assertTrue(pieces > 0);
    }

    @Property(tries = 50)
    void sendsNoChunkTwiceForDuplicatedReplies(@ForAll long seed) {
        Random random = new Random(seed);
        SnapshotTransfer transfer = new SnapshotTransfer();
        transfer.begin(new StoredSnapshot(7, 3, 1_600, ONE), 0);
        int pieces = 0;
        long offset = 0;
        while (offset < 1_600) {
            if (transfer.isDue(0, STALL_NS)) {
                transfer.send(0, 16);
                pieces++;
            }
            offset = transfer.offsetBytes() + transfer.inFlightBytes();
            for (int i = 0; i < 1 + random.nextInt(3); i++) {
                transfer.wants(offset, 0);
            }
        }
        assertEquals(100, pieces);
    }

    /** Only the first chunks are repeated, until the time-out has adapted to the link. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4, 6, 12, 16})
    void sendsAlmostEveryChunkOnceOverALinkThatNeedsSeveralStallsForEach(int stallsPerChunk) {
        record Reply(long dueNs, long nextOffsetBytes) {}
        SnapshotTransfer transfer = new SnapshotTransfer();
        transfer.begin(new StoredSnapshot(7, 3, 1_600, ONE), 0);
        Deque<Reply> replies = new ArrayDeque<>();
        long linkFreeNs = 0;
        long storedBytes = 0;
        int chunkCount = 0;
        for (long nowNs = 0; storedBytes < 1_600; nowNs += STALL_NS) {
            if (transfer.isDue(nowNs, STALL_NS)) {
                transfer.send(nowNs, 16);
                assertTrue(++chunkCount <= 110, "110 chunks have carried " + storedBytes + " bytes");
                storedBytes += transfer.offsetBytes() == storedBytes ? 16 : 0;
                linkFreeNs = Math.max(linkFreeNs, nowNs) + (long) stallsPerChunk * STALL_NS;
                replies.addLast(new Reply(linkFreeNs, storedBytes));
            }
            while (!replies.isEmpty() && replies.getFirst().dueNs() <= nowNs) {
                transfer.wants(replies.removeFirst().nextOffsetBytes(), nowNs);
            }
        }
    }

    @Test
    void repeatsALostChunkAfterASlowOneBeforeItConsidersTheFollowerAway() {
        SnapshotTransfer transfer = new SnapshotTransfer();
        transfer.begin(new StoredSnapshot(7, 3, 1_600, ONE), 0);
        transfer.send(0, 16);
        long nowNs = 20L * STALL_NS;
        transfer.wants(16, nowNs);
        transfer.send(nowNs, 16);
        while (!transfer.isDue(nowNs, STALL_NS)) {
            nowNs++;
        }
        assertFalse(transfer.isSilent(nowNs + 20L * STALL_NS, STALL_NS));
        assertTrue(transfer.isSilent(nowNs + 40L * STALL_NS, STALL_NS));
    }
}
