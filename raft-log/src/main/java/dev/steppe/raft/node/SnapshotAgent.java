package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.message.MembershipCodec;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessageDecoder;
import dev.steppe.raft.message.RaftMessageEncoder;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.snapshot.ChunkVerdict;
import dev.steppe.raft.snapshot.IncomingSnapshot;
import dev.steppe.raft.snapshot.OutgoingSnapshot;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotPosition;
import dev.steppe.raft.snapshot.SnapshotProgress;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.snapshot.SnapshotWriter;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.runtime.BlockingAgent;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.transport.Link;
import dev.steppe.transport.OfferVerdict;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Owns the snapshot files: writes images, receives chunks from a leader, reads chunks for followers, with one bounded
 * piece of work per duty cycle. It reports a snapshot to the consensus agent only once the file has been read back and
 * verified. About once a second it checks that the data directory still exists. The first fault of the disk stops it.
 */
public final class SnapshotAgent implements BlockingAgent, WakeableAgent {
    private static final long FORCE_EVERY_BYTES = 1L << 20;
    private static final int REQUEST_COUNT = 16;
    private static final long SPACE_RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long PRESENCE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int CYCLES_PER_CLOCK = 64;

    private final StorageDirectory directory;
    private final SnapshotStore store;
    private final IncomingSnapshot receiver;
    private final NodeMailboxes mailboxes;
    private final LogAgent.Watch watch;
    private final RaftMessageDecoder decoder;
    private final RaftMessageEncoder encoder;
    private final ByteBuffer frameBytes;
    private final UnsafeBuffer frame;
    private final MembershipCodec memberships = new MembershipCodec();
    private final Deque<SnapshotEvent> pendingEvents = new ArrayDeque<>();
    private final List<OutgoingSnapshot> senders = new ArrayList<>();
    private final Consumer<CapturedImage> capturing = this::begin;
    private final Consumer<SnapshotRequest> requesting = this::perform;
    private final MessageHandler chunkHandler = this::onChunk;
    private final DiskPressure pressure;
    private @Nullable SnapshotWriter writer;
    private @Nullable SnapshotHeader awaited;
    private @Nullable OperatingFault fault;
    /** The chunk to request again once there may be space for it, and when. */
    private @Nullable Refused refused;

    /** Last entries of the snapshots that are being sent to followers, as last reported by the consensus agent. */
    private List<Long> sentIndexes = List.of();

    /** Last entry of a leader's snapshot that was refused at its first chunk; 0 if none was. */
    private long refusedIndex;

    /** A snapshot that was written here and has yet to be read back. */
    private @Nullable SnapshotPosition written;

    /** When the directory was last seen to exist. */
    private long presenceNs;

    private int cycleCount;

    private boolean isAllKnown = true;
    private long reportedIndex;
    private long reportedPrefixIndex;

    /** A chunk for which there was no space. */
    private record Refused(long index, long offsetBytes, long dueNs) {}

    /** The files of one member. */
    record Files(StorageDirectory directory, SnapshotStore store, long clusterId) {}

    SnapshotAgent(
            Files files, NodeMailboxes mailboxes, LogAgent.Watch watch, int recordHeaderBytes, int chunkFrameMaxBytes) {
        directory = files.directory();
        store = files.store();
        receiver = new IncomingSnapshot(directory, files.clusterId(), FORCE_EVERY_BYTES);
        this.mailboxes = mailboxes;
        this.watch = watch;
        presenceNs = watch.clock().nanoTime();
        pressure = new DiskPressure(files, mailboxes, watch);
        decoder = new RaftMessageDecoder(files.clusterId(), recordHeaderBytes);
        encoder = new RaftMessageEncoder(files.clusterId());
        frameBytes = ByteBuffer.allocateDirect(chunkFrameMaxBytes);
        frame = new UnsafeBuffer(frameBytes);
        SnapshotHeader newest = store.newest();
        reportedIndex = newest == null ? 0 : newest.position().index();
    }

    /** The log position of a snapshot's last entry, after which the log continues. */
    public static LogPosition logPosition(SnapshotPosition position) {
        return new LogPosition(position.index(), position.term(), position.chainCrc(), position.logTimeMs());
    }

    /** Opens the snapshot that a leader may have to send soon; before the first duty cycle. */
    void openNewest() throws OperatingFault {
        OutgoingSnapshot snapshot = store.send();
        if (snapshot != null) {
            senders.add(snapshot);
        }
    }

    @Override
    public int doWork() {
        if (fault != null) {
            return 0;
        }
        try {
            sendPending();
            checkPresence();
            int workCount = mailboxes.snapshotRequests.drain(requesting, REQUEST_COUNT)
                    + mailboxes.chunks.drain(chunkHandler, 1);
            if (writer == null) {
                workCount += mailboxes.captured.drain(capturing, 1);
            }
            workCount += receive() + write() + verify() + makeSpace();
            if (fault != null) {
                throw fault;
            }
            return workCount;
        } catch (OperatingFault first) {
            fault = first;
            mailboxes.faults.offer(first);
            return 1;
        }
    }

    private void checkPresence() throws OperatingFault {
        if (++cycleCount % CYCLES_PER_CLOCK != 0) {
            return; // Where one thread runs all agents, even a reading of the clock delays the other agents.
        }
        long nowNs = watch.clock().nanoTime();
        if (nowNs - presenceNs >= PRESENCE_NS) {
            presenceNs = nowNs;
            directory.checkPresence();
        }
    }

    @Override
    public void onClose() {
        close();
    }

    /** When this agent must run although nothing arrives, as a reading of the clock. */
    long nextDeadlineNs() {
        Refused waiting = refused;
        return Math.min(pressure.nextDeadlineNs(), waiting == null ? Long.MAX_VALUE : waiting.dueNs());
    }

    /** Discards unfinished files, and closes the others. Idempotent. */
    void close() {
        receiver.close();
        senders.forEach(OutgoingSnapshot::close);
        senders.clear();
        if (writer != null) {
            writer.close();
        }
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return mailboxes.snapshotSignal;
    }

    /**
     * Dormant unless events wait to be sent: the timers of this agent count in seconds, so a long sleep does no harm.
     */
    @Override
    public boolean isDormant() {
        cycleCount = CYCLES_PER_CLOCK - 1; // The thread is about to sleep, so the next duty cycle reads the clock.
        return pendingEvents.isEmpty();
    }

    @Override
    public String roleName() {
        return "snapshot";
    }

    private void begin(CapturedImage captured) {
        if (pressure.isShort() && store.isVerified(captured.header().position())) {
            pressure.useless(); // Nothing was applied since the last snapshot.
            return;
        }
        try {
            mailboxes.isSnapshotUnderWay.set(true);
            writer = new SnapshotWriter(directory, captured.header(), captured.image(), FORCE_EVERY_BYTES);
        } catch (OperatingFault first) {
            fault = first;
        }
    }

    private int write() throws OperatingFault {
        SnapshotWriter writing = writer;
        if (writing == null) {
            return 0;
        }
        long writtenBytes = writing.writtenBytes();
        SnapshotProgress progress = writing.step();
        if (progress != SnapshotProgress.IN_PROGRESS) {
            writer = null;
            mailboxes.isSnapshotUnderWay.set(false);
        }
        if (progress == SnapshotProgress.NO_SPACE) {
            pressure.refused(writtenBytes);
            reportFailure(
                    writing.header().position().index(),
                    "the disk had no space for it after its first " + writtenBytes + " bytes",
                    true);
        }
        if (progress == SnapshotProgress.DONE) {
            pressure.written();
            written = writing.header().position();
            store.added(writing.header().position());
            isAllKnown = false;
            watch.events().snapshot("taken", writing.header().position().index());
        }
        return 1;
    }

    private void onChunk(int type, DirectBuffer buffer, int offset, int length) {
        if (decoder.decode(buffer, offset, length) != RaftMessageDecoder.Verdict.DECODED
                || !(decoder.message() instanceof InstallSnapshotRequest request)) {
            throw Invariant.broken("a validated snapshot chunk can no longer be decoded: length", length);
        }
        IncomingSnapshot.Chunk chunk = new IncomingSnapshot.Chunk(
                request.term(),
                request.snapshotIndex(),
                request.snapshotTerm(),
                request.totalBytes(),
                request.offsetBytes());
        try {
            respond(chunk, receiver.take(chunk, buffer, decoder.bytesOffset(), request.chunkBytes()));
        } catch (OperatingFault first) {
            fault = first;
        }
    }

    private void respond(IncomingSnapshot.Chunk chunk, ChunkVerdict verdict) {
        switch (verdict) {
            case WHOLE, RESUMED -> { // Answered once the file has been verified.
            }
            case RECEIVED -> {
                pressure.storedChunk();
                await(receiver.received());
            }
            case STORED, NOT_NEXT -> {
                pressure.storedChunk();
                reportStored(chunk.index(), receiver.nextOffsetBytes(chunk));
            }
            case NO_SPACE -> { // The reply is delayed, because the leader would send the chunk again at once.
                if (pressure.refusedChunk(chunk.index())) {
                    String reason = "the disk had no space for the data of the leader, after the first "
                            + chunk.offsetBytes() + " of " + chunk.totalBytes() + " bytes";
                    reportFailure(chunk.index(), reason, true);
                }
                refused = new Refused(
                        chunk.index(), chunk.offsetBytes(), watch.clock().nanoTime() + SPACE_RETRY_NS);
            }
            case OLDER -> reportStored(chunk.index(), 0);
            case REFUSED -> { // The leader keeps trying; that counts as one failure.
                if (chunk.index() != refusedIndex) {
                    refusedIndex = chunk.index();
                    reportFailure(chunk.index(), "the leader sent unusable data: " + receiver.refusal(), false);
                }
                reportStored(chunk.index(), 0);
            }
        }
    }

    private void reportStored(long index, long nextOffsetBytes) {
        report(new SnapshotEvent.Input(new RaftInput.ChunkStored(index, nextOffsetBytes)));
    }

    private void reportFailure(long index, String reason, boolean isForSpace) {
        watch.events().snapshot(isForSpace ? "refused" : "failed", index, reason);
        report(new SnapshotEvent.Failed(index, reason, isForSpace));
    }

    private int receive() throws OperatingFault {
        if (receiver.isExamining()) {
            if (receiver.examine() && !receiver.isWhole()) {
                reportStored(receiver.wholeIndex(), receiver.resumeOffsetBytes());
            }
            return 1;
        }
        if (!receiver.isWhole()) {
            return 0;
        }
        long index = receiver.wholeIndex();
        SnapshotProgress progress = receiver.step();
        if (progress == SnapshotProgress.DONE) {
            SnapshotHeader header = receiver.received();
            if (header == null) {
                throw Invariant.broken("a received snapshot has no header: index", index);
            }
            store.added(header.position());
            isAllKnown = false;
            watch.events().snapshot("received", header.position().index());
            await(header);
        } else if (progress != SnapshotProgress.IN_PROGRESS) {
            boolean isForSpace = progress == SnapshotProgress.NO_SPACE;
            String reason = isForSpace
                    ? "the disk had no space for the file that the leader sent"
                    : "the snapshot that the leader sent is unusable: " + receiver.refusal();
            reportFailure(index, reason, isForSpace);
            reportStored(index, 0);
        }
        return 1;
    }

    /**
     * Remembers a received snapshot. The core learns of the snapshot only once the store has verified it as well: then
     * the state can be restored from it.
     */
    private void await(@Nullable SnapshotHeader header) {
        awaited = header;
    }

    private int verify() throws OperatingFault {
        if (!isAllKnown && store.verifyNext()) {
            return 1;
        }
        boolean hasChanged = !isAllKnown || awaited != null;
        isAllKnown = true;
        if (hasChanged) {
            reportSnapshots();
        }
        return hasChanged ? 1 : 0;
    }

    private void reportSnapshots() throws OperatingFault {
        SnapshotPosition own = written;
        written = null;
        if (own != null && !store.isVerified(own)) {
            reportFailure(own.index(), "it was written and cannot be read back; check the disk", false);
        }
        SnapshotHeader expected = awaited;
        if (expected != null && !store.isVerified(expected.position())) {
            // The snapshot was whole when it was received and cannot be read now: it must be sent again.
            awaited = null;
            receiver.discardReceived();
            reportFailure(expected.position().index(), "it was received whole and cannot be read any more", false);
            reportStored(expected.position().index(), 0);
        }
        SnapshotHeader newest = store.newest();
        if (newest == null) {
            return;
        }
        long index = newest.position().index();
        OutgoingSnapshot snapshot = index > reportedIndex ? store.send() : null;
        if (snapshot != null) {
            senders.add(snapshot);
            reportedIndex = index;
        }
        if (awaited != null) {
            SnapshotPosition position = awaited.position();
            report(new SnapshotEvent.Received(logPosition(position)));
            report(new SnapshotEvent.Input(
                    new RaftInput.SnapshotReceived(position.index(), position.term(), membershipOf(awaited))));
            awaited = null;
        } else if (snapshot != null) {
            report(new SnapshotEvent.Input(new RaftInput.SnapshotTaken(
                    index, newest.position().term(), snapshot.totalBytes(), membershipOf(newest))));
        }
        removeOld();
    }

    /**
     * Frees disk space. First deletes the files and entries that the newest snapshot covers; requests a new snapshot
     * only if nothing is left to delete.
     */
    private int makeSpace() throws OperatingFault {
        if (!pressure.hasCheckedDisk()) {
            return 0;
        }
        boolean isIdle = isAllKnown && writer == null && mailboxes.captured.waitingCount() == 0;
        if (isIdle && !removeOld()) {
            pressure.relieve();
        }
        SnapshotEvent event = pressure.takeEvent();
        if (event != null) {
            report(event);
        }
        return 1;
    }

    /**
     * Removes obsolete snapshots, and reports how much of the log may be deleted. A file that is being sent stays open
     * until the transfer ends. False if there was nothing to remove.
     */
    private boolean removeOld() throws OperatingFault {
        long prefixIndex = store.prefixEndIndex();
        boolean isAnyGone = false;
        for (int i = senders.size() - 1; i >= 0; i--) {
            OutgoingSnapshot snapshot = senders.get(i);
            long index = snapshot.position().index();
            if (index < prefixIndex && !sentIndexes.contains(index)) {
                report(new SnapshotEvent.Input(new RaftInput.SnapshotUnavailable(index)));
                snapshot.close();
                senders.remove(i);
            }
        }
        SnapshotHeader newest = store.newest();
        long obsoleteIndex = newest == null ? 0 : newest.position().index();
        receiver.removeLeft(pressure.isShort() ? Long.MAX_VALUE : obsoleteIndex);
        while (store.removeNext()) {
            isAllKnown = false;
            isAnyGone = true;
        }
        if (prefixIndex > reportedPrefixIndex) {
            reportedPrefixIndex = prefixIndex;
            report(new SnapshotEvent.Prefix(prefixIndex, pressure.isShort()));
            return true;
        }
        return isAnyGone;
    }

    private void perform(SnapshotRequest request) {
        try {
            if (request instanceof SnapshotRequest.Send send) {
                send(send.request(), send.toMember());
            } else if (request instanceof SnapshotRequest.Keep keep) {
                sentIndexes = keep.indexes();
                removeOld();
            } else if (request instanceof SnapshotRequest.Restore restore) {
                SnapshotReader reader = store.read();
                if (reader == null || reader.header().position().index() != restore.index()) {
                    throw new OperatingFault("the snapshot up to entry " + restore.index()
                            + " was received and is gone; check the disk");
                }
                mailboxes.restores.offer(reader);
            }
        } catch (OperatingFault first) {
            fault = first;
        }
    }

    private void send(InstallSnapshotRequest request, int toMember) throws OperatingFault {
        Link link = mailboxes.links.get(toMember);
        OutgoingSnapshot snapshot = senderOf(request.snapshotIndex());
        if (link == null || snapshot == null) {
            mailboxes.unsentMessageCount.incrementAndGet();
            return;
        }
        // A transport may carry less than a chunk; the follower then requests the rest.
        int chunkBytes = Math.min(request.chunkBytes(), link.frameMaxBytes() - RaftMessageEncoder.HEAD_MAX_BYTES);
        int headBytes =
                encoder.encode(chunkBytes == request.chunkBytes() ? request : request.shortened(chunkBytes), frame, 0);
        frameBytes.clear().position(headBytes).limit(headBytes + chunkBytes);
        int readBytes = snapshot.read(request.offsetBytes(), frameBytes);
        boolean isWhole = readBytes == chunkBytes && !mailboxes.failStop.isStopped();
        if (!isWhole || link.offer(frame, 0, headBytes + readBytes) != OfferVerdict.SENT) {
            mailboxes.unsentMessageCount.incrementAndGet();
            return;
        }
        long sentBytes = request.offsetBytes() + readBytes;
        watch.events()
                .snapshotSent(
                        toMember, request.snapshotIndex(), request.offsetBytes(), sentBytes, request.totalBytes());
    }

    private @Nullable OutgoingSnapshot senderOf(long index) {
        for (OutgoingSnapshot snapshot : senders) {
            if (snapshot.position().index() == index) {
                return snapshot;
            }
        }
        return null;
    }

    private Membership membershipOf(SnapshotHeader header) {
        byte[] bytes = header.membership();
        Membership membership = memberships.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        if (membership == null) {
            throw Invariant.broken(
                    "a snapshot has no readable membership: index",
                    header.position().index());
        }
        return membership;
    }

    /** Queues an event for the consensus agent, which may be busy; events keep their order. */
    private void report(SnapshotEvent event) {
        pendingEvents.addLast(event);
        sendPending();
    }

    private void sendPending() {
        Refused again = refused;
        if (again != null && watch.clock().nanoTime() - again.dueNs() >= 0) {
            refused = null;
            reportStored(again.index(), again.offsetBytes());
        }
        while (!pendingEvents.isEmpty() && mailboxes.snapshotEvents.offer(pendingEvents.getFirst())) {
            pendingEvents.removeFirst();
        }
    }
}
