package dev.steppe.raft.snapshot;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.FileVerdict;
import dev.steppe.raft.storage.SequentialFile;
import dev.steppe.raft.storage.StorageDirectory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from another server. Stores its bytes in order, whoever sends them and however often, and
 * publishes the file under its name only after it was forced and read back. Owned by the snapshot agent.
 *
 * <p>Only one snapshot is received at a time. A newer one of the same leader replaces it, as does any snapshot of a
 * newer leader, which may not have the old one. Lost connections and senders do no harm: the next matching chunk
 * continues the transfer. All senders have the same bytes for the same last entry; if they did not, the checksums would
 * reject the mixed file and the transfer would start again. After a restart of this server, the transfer resumes after
 * the valid part of the file.
 */
public final class IncomingSnapshot implements AutoCloseable {
    private final StorageDirectory directory;
    private final long clusterId;
    private final long forceEveryBytes;
    private final ByteBuffer piece =
            ByteBuffer.allocateDirect(SnapshotLayout.CHUNK_PAYLOAD_MAX_BYTES).order(ByteOrder.LITTLE_ENDIAN);

    private @Nullable SequentialFile file;
    private @Nullable SnapshotVerifier verifier;
    /** Verifies what an earlier incarnation has received, before anything is appended to it. */
    private @Nullable ChunkCursor examination;

    private @Nullable SnapshotHeader received;
    private @Nullable String refusal;
    private @Nullable Chunk begun;
    private long leaderTerm;
    private long forcedBytes;

    /**
     * No transfer in progress.
     *
     * @param forceEveryBytes most bytes written between two forces
     */
    public IncomingSnapshot(StorageDirectory directory, long clusterId, long forceEveryBytes) {
        this.directory = directory;
        this.clusterId = clusterId;
        this.forceEveryBytes = forceEveryBytes;
    }

    /**
     * The next offset that is needed in the snapshot to which {@code chunk} belongs; 0 if that snapshot is not being
     * received.
     */
    public long nextOffsetBytes(Chunk chunk) {
        return file != null && examination == null && chunk.isOfSameFileAs(begun) ? file.lengthBytes() : 0;
    }

    /** Why the last chunk or the whole file was refused, in a message; null if it was not. */
    public @Nullable String refusal() {
        return refusal;
    }

    /** Header of the last snapshot that was received and published; null before the first. */
    public @Nullable SnapshotHeader received() {
        return received;
    }

    /**
     * Stores a copy of one chunk. At most one write and one force.
     *
     * @param chunk as sent by a peer; nothing in it is trusted
     * @param length at most 256 KiB
     * @throws OperatingFault if the disk fails
     */
    public ChunkVerdict take(Chunk chunk, DirectBuffer buffer, int offset, int length) throws OperatingFault {
        refusal = refusalOf(chunk, length);
        if (refusal != null) {
            return ChunkVerdict.REFUSED;
        }
        if (received != null && chunk.index <= received.position().index()) {
            return ChunkVerdict.RECEIVED;
        }
        if (!chunk.isOfSameFileAs(begun) && isOlder(chunk)) {
            return ChunkVerdict.OLDER;
        }
        if (examination != null && chunk.isOfSameFileAs(begun)) {
            return ChunkVerdict.RESUMED;
        }
        if (chunk.offsetBytes != nextOffsetBytes(chunk)) {
            return ChunkVerdict.NOT_NEXT;
        }
        piece.clear();
        buffer.getBytes(offset, piece, 0, length);
        if (chunk.offsetBytes == 0) {
            refusal = refusalOfFirst(chunk, length);
            if (refusal != null) {
                return ChunkVerdict.REFUSED;
            }
            begin(chunk);
        }
        leaderTerm = Math.max(leaderTerm, chunk.leaderTerm);
        if (chunk.offsetBytes == 0 && hasLeft(chunk, length)) {
            examination = new ChunkCursor(Objects.requireNonNull(file), clusterId);
            return ChunkVerdict.RESUMED;
        }
        return append(chunk, length);
    }

    /** Last entry of the snapshot being received, see {@link #isWhole()}; 0 if there is none. */
    public long wholeIndex() {
        return begun == null ? 0 : begun.index;
    }

    /**
     * True from the last chunk until {@link #step()} finishes, or until a chunk of another snapshot replaces this one.
     */
    public boolean isWhole() {
        return file != null && begun != null && examination == null && file.lengthBytes() == begun.totalBytes;
    }

    /** True from RESUMED until {@link #examine()} finishes, or until a chunk of another snapshot replaces this one. */
    public boolean isExamining() {
        return examination != null;
    }

    /**
     * Verifies the next piece of what an earlier incarnation has received.
     *
     * @return true when finished: either {@link #isWhole()}, or {@link #resumeOffsetBytes()} is the offset needed next
     */
    public boolean examine() throws OperatingFault {
        SequentialFile target = file;
        ChunkCursor cursor = examination;
        if (target == null || cursor == null) {
            throw Invariant.broken("an incoming snapshot has no file to examine", String.valueOf(begun));
        }
        boolean isGood = cursor.header() == null ? cursor.readHeader() : cursor.readChunk();
        if (isGood && !cursor.isAtEnd()) {
            return false;
        }
        examination = null;
        if (!isGood) {
            target.cut(cursor.goodBytes());
        }
        return true;
    }

    /** Where the current transfer resumes; 0 if there is none. */
    public long resumeOffsetBytes() {
        return file == null ? 0 : file.lengthBytes();
    }

    /**
     * After WHOLE: forces, reads back and publishes the file, one piece a call.
     *
     * @return DONE: see {@link #received()}; REFUSED: see {@link #refusal()}, the snapshot may be sent again from
     *     offset 0; NO_SPACE: it must be sent again. Not called again after any of them
     * @throws OperatingFault if the disk fails
     */
    public SnapshotProgress step() throws OperatingFault {
        SequentialFile whole = file;
        if (whole == null || !isWhole()) {
            throw Invariant.broken("an incoming snapshot was stepped before it was complete", String.valueOf(begun));
        }
        if (forcedBytes < whole.lengthBytes()) {
            force(whole);
            return SnapshotProgress.IN_PROGRESS;
        }
        if (verifier == null) {
            verifier = new SnapshotVerifier(whole, clusterId);
        }
        if (verifier.step()) {
            return SnapshotProgress.IN_PROGRESS;
        }
        refusal = verifier.refusal();
        SnapshotHeader header = verifier.header();
        if (refusal != null) {
            drop();
            directory.abandon(whole.name());
            return SnapshotProgress.REFUSED;
        }
        FileVerdict verdict = whole.publish();
        drop();
        if (verdict == FileVerdict.NO_SPACE) {
            return SnapshotProgress.NO_SPACE;
        }
        received = header;
        return SnapshotProgress.DONE;
    }

    /** Removes abandoned partial files, left by earlier incarnations, of snapshots up to entry {@code lastIndex}. */
    public void removeLeft(long lastIndex) throws OperatingFault {
        removeLeft(lastIndex, file == null ? "" : file.name());
    }

    /** The last received snapshot has turned out to be damaged on disk: it may be received again. */
    public void discardReceived() {
        received = null;
    }

    /** Ends the transfer; the next incarnation can resume it. Idempotent. */
    @Override
    public void close() {
        drop();
    }

    private boolean isOlder(Chunk chunk) {
        boolean isOlderIndex = chunk.leaderTerm == leaderTerm && begun != null && chunk.index < begun.index;
        return chunk.leaderTerm < leaderTerm || isOlderIndex;
    }

    private void begin(Chunk chunk) throws OperatingFault {
        drop();
        String name = SnapshotLayout.nameOf(chunk.index, chunk.term);
        removeLeft(Long.MAX_VALUE, name);
        begun = chunk;
        file = directory.resume(name);
    }

    /**
     * Whether an earlier incarnation has stored more of this snapshot than its first chunk, which is in {@code piece}.
     */
    private boolean hasLeft(Chunk chunk, int length) throws OperatingFault {
        SequentialFile target = file;
        if (target == null || target.lengthBytes() == 0) {
            return false;
        }
        if (target.lengthBytes() > length && target.lengthBytes() <= chunk.totalBytes) {
            ByteBuffer head = ByteBuffer.allocateDirect(length);
            target.read(0, head);
            if (head.flip().equals(piece.position(0).limit(length))) {
                return true;
            }
        }
        target.cut(0);
        return false;
    }

    private void removeLeft(long lastIndex, String exceptName) throws OperatingFault {
        for (String name : directory.unpublished()) {
            boolean isObsolete = SnapshotLayout.isName(name) && SnapshotLayout.indexOf(name) <= lastIndex;
            if (isObsolete && !name.equals(exceptName)) {
                directory.abandon(name);
            }
        }
    }

    private ChunkVerdict append(Chunk chunk, int length) throws OperatingFault {
        SequentialFile target = file;
        if (target == null) {
            throw Invariant.broken("a snapshot chunk arrived while no file is open: index", chunk.index);
        }
        if (target.append(piece.position(0).limit(length)) == FileVerdict.NO_SPACE) {
            return ChunkVerdict.NO_SPACE;
        }
        if (target.lengthBytes() == chunk.totalBytes) {
            return ChunkVerdict.WHOLE;
        }
        if (target.lengthBytes() - forcedBytes >= forceEveryBytes) {
            force(target);
        }
        return ChunkVerdict.STORED;
    }

    private void force(SequentialFile target) throws OperatingFault {
        target.force();
        forcedBytes = target.lengthBytes();
    }

    private void drop() {
        if (file != null) {
            file.close();
        }
        file = null;
        verifier = null;
        examination = null;
        begun = null;
        forcedBytes = 0;
    }

    private static @Nullable String refusalOf(Chunk chunk, int length) {
        boolean isPossible = chunk.index > 0
                && chunk.term > 0
                && chunk.leaderTerm >= chunk.term
                && length > 0
                && length <= SnapshotLayout.CHUNK_PAYLOAD_MAX_BYTES
                && chunk.offsetBytes >= 0
                && chunk.totalBytes >= SnapshotLayout.HEADER_FIXED_BYTES + SnapshotLayout.TRAILER_BYTES
                && chunk.offsetBytes <= chunk.totalBytes - length;
        return isPossible ? null : "a snapshot chunk is invalid: " + chunk + " of " + length + " bytes";
    }

    /**
     * Checks the first chunk, so that a file that is not a snapshot of this group and format is refused before
     * gigabytes are sent.
     */
    private @Nullable String refusalOfFirst(Chunk chunk, int length) {
        String name = SnapshotLayout.nameOf(chunk.index, chunk.term);
        return length < SnapshotLayout.HEADER_FIXED_BYTES
                ? "the first chunk of " + name + " is too short: " + length + " bytes"
                : SnapshotLayout.refusalOf(name, piece, clusterId);
    }

    /**
     * Position of a chunk, as sent by a peer.
     *
     * @param leaderTerm term in which the sender leads
     * @param index last entry of the snapshot
     * @param term term of that entry
     * @param totalBytes length of the whole file
     * @param offsetBytes offset of the chunk in the file
     */
    public record Chunk(long leaderTerm, long index, long term, long totalBytes, long offsetBytes) {
        private boolean isOfSameFileAs(@Nullable Chunk other) {
            return other != null && index == other.index && term == other.term && totalBytes == other.totalBytes;
        }
    }
}
