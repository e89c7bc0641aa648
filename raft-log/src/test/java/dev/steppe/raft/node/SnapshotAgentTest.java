package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.MembershipCodec;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessageEncoder;
import dev.steppe.raft.node.flight.MemberEvents;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.snapshot.OutgoingSnapshot;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotPosition;
import dev.steppe.raft.snapshot.SnapshotProgress;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.snapshot.SnapshotWriter;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.runtime.ManualClock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A follower's files while a leader sends it a snapshot, which has one chunk here. */
class SnapshotAgentTest {
    private static final long CLUSTER_ID = 7;
    private static final long INDEX = 40;

    private final MemoryDisk disk = new MemoryDisk();
    private final ManualClock clock = new ManualClock(0);
    private final List<RaftInput> events = new ArrayList<>();
    private final NodeMailboxes mailboxes;
    private final SnapshotAgent agent;
    private final List<SnapshotEvent.Failed> failures = new ArrayList<>();
    private SnapshotEvent.Space space = new SnapshotEvent.Space(false, 0);

    SnapshotAgentTest() throws OperatingFault {
        NodeSizes sizes = NodeSizes.of(RaftConfig.Limits.TINY);
        mailboxes = new NodeMailboxes(sizes.frameMaxBytes(), sizes.chunkFrameMaxBytes(), sizes.slotCount());
        StorageDirectory directory = disk.hold();
        SnapshotStore store = SnapshotStore.open(directory, CLUSTER_ID);
        agent = new SnapshotAgent(
                new SnapshotAgent.Files(directory, store, CLUSTER_ID),
                mailboxes,
                new LogAgent.Watch(clock, new MemberEvents(1)),
                RecordLayout.HEADER_BYTES,
                sizes.chunkFrameMaxBytes());
    }

    /** The bytes of a small snapshot, as written by another member. */
    private static byte[] file() throws OperatingFault {
        Membership membership = Membership.of(List.of(new Membership.Server(1, 0, "north-1", 0)), List.of());
        byte[] members = new byte[MembershipCodec.lengthOf(membership)];
        new MembershipCodec().encode(membership, new UnsafeBuffer(members), 0);
        SnapshotPosition position = new SnapshotPosition(INDEX, 3, 5, 1_000);
        SnapshotHeader header = new SnapshotHeader(CLUSTER_ID, position, 9, members, new byte[0]);
        StorageDirectory directory = new MemoryDisk().hold();
        UnsafeBuffer content = new UnsafeBuffer(new byte[500]);
        SnapshotWriter writer = new SnapshotWriter(
                directory,
                header,
                sink -> {
                    sink.put(content, 0, content.capacity());
                    return true;
                },
                1 << 20);
        SnapshotProgress progress = writer.step();
        while (progress == SnapshotProgress.IN_PROGRESS) {
            progress = writer.step();
        }
        SnapshotStore store = SnapshotStore.open(directory, CLUSTER_ID);
        store.added(position);
        boolean isMore = true;
        while (isMore) {
            isMore = store.verifyNext();
        }
        try (OutgoingSnapshot snapshot = store.send()) {
            assertNotNull(snapshot);
            ByteBuffer bytes = ByteBuffer.allocateDirect((int) snapshot.totalBytes());
            assertEquals(bytes.capacity(), snapshot.read(0, bytes));
            byte[] copy = new byte[bytes.capacity()];
            bytes.flip().get(copy);
            return copy;
        }
    }

    /** The leader sends the whole file as one chunk. */
    private void send(byte[] file) {
        InstallSnapshotRequest request =
                new InstallSnapshotRequest(new Sender(2, 0, 1, 3), INDEX, 3, file.length, 0, file.length);
        UnsafeBuffer frame =
                new UnsafeBuffer(ByteBuffer.allocateDirect(RaftMessageEncoder.HEAD_MAX_BYTES + file.length));
        int headBytes = new RaftMessageEncoder(CLUSTER_ID).encode(request, frame, 0);
        frame.putBytes(headBytes, file);
        assertTrue(mailboxes.chunks.offer(1, frame, 0, headBytes + file.length));
    }

    private void turn() {
        agent.doWork();
        mailboxes.snapshotEvents.drain(
                event -> {
                    if (event instanceof SnapshotEvent.Input input) {
                        events.add(input.input());
                    } else if (event instanceof SnapshotEvent.Space newSpace) {
                        space = newSpace;
                    } else if (event instanceof SnapshotEvent.Failed failed) {
                        failures.add(failed);
                    }
                },
                64);
    }

    private void rest() {
        for (int i = 0; i < 50; i++) {
            turn();
        }
        assertEquals(0, agent.doWork());
    }

    @Test
    void reportsAReceivedSnapshotOnceItIsVerified() throws OperatingFault {
        send(file());
        rest();
        assertEquals(1, events.size());
        assertInstanceOf(RaftInput.SnapshotReceived.class, events.get(0));
    }

    /** The leader sends it repeatedly. */
    @Test
    void reportsASnapshotOfAnotherGroupOnce() throws OperatingFault {
        byte[] file = file();
        file[8] ^= 1;
        for (int i = 0; i < 5; i++) {
            send(file);
            rest();
        }
        assertEquals(1, failures.size());
        assertEquals(INDEX, failures.get(0).index());
        assertTrue(failures.get(0).reason().startsWith("the leader sent unusable data: "));
    }

    @Test
    void requestsASnapshotAgainIfItWasDamagedBeforeVerification() throws OperatingFault {
        byte[] file = file();
        send(file);
        while (disk.names().stream().noneMatch(name -> name.matches("snapshots/snapshot-[0-9a-f-]+"))) {
            turn();
        }
        String name = disk.names().stream()
                .filter(each -> each.startsWith("snapshots/"))
                .findFirst()
                .orElseThrow();
        disk.flipBit(name, file.length / 2, 3);
        rest();
        assertEquals(List.of(new RaftInput.ChunkStored(INDEX, 0)), events);
        send(file);
        rest();
        assertEquals(2, events.size());
        assertInstanceOf(RaftInput.SnapshotReceived.class, events.get(1));
    }

    /** Otherwise it would be sent again as fast as the network allows. */
    @Test
    void delaysItsReplyWhileThereIsNoSpace() throws OperatingFault {
        disk.limitTo(disk.names().stream().mapToLong(disk::lengthBytes).sum());
        send(file());
        rest();
        assertEquals(List.of(), events);
        assertEquals(new SnapshotEvent.Space(true, 1), space);
        clock.advanceNs(agent.nextDeadlineNs() - clock.nanoTime() - 1);
        rest();
        assertEquals(List.of(), events);
        clock.advanceNs(1);
        turn();
        assertEquals(List.of(new RaftInput.ChunkStored(INDEX, 0)), events);
        assertEquals(Long.MAX_VALUE, agent.nextDeadlineNs());
    }

    @Test
    void keepsItsEventsWhileTheMailboxIsFull() throws OperatingFault {
        while (mailboxes.snapshotEvents.offer(new SnapshotEvent.Prefix(1, false))) {
            // Until the mailbox is full.
        }
        send(file());
        for (int i = 0; i < 50; i++) {
            agent.doWork();
        }
        turn();
        rest();
        assertEquals(1, events.size());
        assertInstanceOf(RaftInput.SnapshotReceived.class, events.get(0));
    }
}
