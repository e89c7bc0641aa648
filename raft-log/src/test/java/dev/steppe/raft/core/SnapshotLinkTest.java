package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.behindSnapshot;
import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A leader sends a snapshot to member 2, over a link that carries chunks and heartbeats in order. Time is counted in
 * heartbeats. Each chunk is read from the disk first, so the next heartbeat overtakes it.
 */
final class SnapshotLinkTest {
    private static final int CHUNK_COUNT = 100;
    private static final long TOTAL_BYTES = 75_000L * CHUNK_COUNT;
    private static final int STORING_BEATS = 3;

    private final OneCore leader = behindSnapshot(10, 3, 4, 4, 4).leads().allHave(3);
    private final List<InstallSnapshotRequest> reading = new ArrayList<>();
    private final Map<Integer, List<RaftMessage>> repliesByBeat = new TreeMap<>();
    private int beat;
    private int sentCount;

    @Test
    void doesNotTakeALinkThatLosesChunksForASlowOne() {
        transfer(0, true);

        assertTrue(beat <= 15 * CHUNK_COUNT, "heartbeats: " + beat);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 12, 36})
    void doesNotTakeASlowChunkForALostOne(int beatsPerChunk) {
        transfer(beatsPerChunk, false);

        assertTrue(sentCount <= CHUNK_COUNT + 10, "chunks sent: " + sentCount);
    }

    private void transfer(int beatsPerChunk, boolean losesEverySecondChunk) {
        leader.step(new RaftInput.SnapshotTaken(12, 4, TOTAL_BYTES, voters(3)));
        receive(appendReply().refusing(12, 1, 0));
        int linkFreeBeat = 0;
        long storedBytes = 0;
        for (; storedBytes < TOTAL_BYTES; beat++) {
            assertTrue(beat < 200 * CHUNK_COUNT, "the transfer stands at " + storedBytes);
            List<InstallSnapshotRequest> read = List.copyOf(reading);
            reading.clear();
            long roundId = sendHeartbeat();
            linkFreeBeat = Math.max(linkFreeBeat, beat);
            repliesAt(linkFreeBeat).add(appendReply().round(roundId).accepting(0, 0));
            for (InstallSnapshotRequest chunk : read) {
                linkFreeBeat += beatsPerChunk;
                sentCount++;
                if (!losesEverySecondChunk || sentCount % 2 == 1) {
                    storedBytes += chunk.offsetBytes() == storedBytes ? chunk.chunkBytes() : 0;
                    repliesAt(linkFreeBeat + STORING_BEATS).add(requestFor(storedBytes));
                }
            }
            repliesAt(beat).forEach(this::receive);
        }
    }

    /** Member 3 confirms the round at once. */
    private long sendHeartbeat() {
        leader.waits(OneCore.TIMES.heartbeatNs());
        collectChunk();
        long roundId = leader.core.roundId();
        receive(leader.agreedInRound(3, 13, roundId));
        return roundId;
    }

    private void receive(RaftMessage reply) {
        leader.receives(reply);
        collectChunk();
    }

    private void collectChunk() {
        InstallSnapshotRequest chunk = leader.messageTo(2, InstallSnapshotRequest.class);
        if (chunk != null) {
            reading.add(chunk);
        }
    }

    private List<RaftMessage> repliesAt(int dueBeat) {
        return repliesByBeat.computeIfAbsent(dueBeat, unused -> new ArrayList<>());
    }

    private static AppendReply appendReply() {
        return new AppendReply().from(2, 0, 7, 5, OneCore.INCARNATION);
    }

    private static InstallSnapshotReply requestFor(long offsetBytes) {
        return new InstallSnapshotReply(new Sender(2, 0, 7, 5), OneCore.INCARNATION, 12, offsetBytes, false);
    }
}
