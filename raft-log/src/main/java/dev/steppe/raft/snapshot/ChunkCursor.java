package dev.steppe.raft.snapshot;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.SequentialFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot file from its header to its trailer and trusts none of it: each length is checked against the file
 * before it is used, each checksum before the bytes are passed on. Owned by one thread. Holds one chunk in memory,
 * whatever the file contains.
 */
final class ChunkCursor {
    private final SequentialFile file;
    private final long clusterId;
    private final SnapshotLayout layout = new SnapshotLayout();
    private final CRC32C fileCrc = new CRC32C();
    private final ByteBuffer chunk = ByteBuffer.allocateDirect(
                    SnapshotLayout.CHUNK_HEAD_BYTES + SnapshotLayout.CHUNK_PAYLOAD_MAX_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);

    private @Nullable SnapshotHeader header;
    private @Nullable String refusal;
    private int headerCrc;
    private int chunkCount;
    private int payloadBytes;
    private long nextOffset;
    private boolean isAtEnd;

    ChunkCursor(SequentialFile file, long clusterId) {
        this.file = file;
        this.clusterId = clusterId;
    }

    /** Why the file is invalid, in a message; null if no error was found so far. */
    @Nullable
    String refusal() {
        return refusal;
    }

    /** The header once it was read; null before, and if it is invalid. */
    @Nullable
    SnapshotHeader header() {
        return header;
    }

    /** The last chunk; its payload begins at {@link SnapshotLayout#CHUNK_HEAD_BYTES}. */
    ByteBuffer chunk() {
        return chunk;
    }

    /** Length of the payload of the last chunk. */
    int payloadBytes() {
        return payloadBytes;
    }

    /** Length of the valid beginning of the file, as far as it was read. */
    long goodBytes() {
        return nextOffset;
    }

    /** Whether the trailer was read and is valid. */
    boolean isAtEnd() {
        return isAtEnd;
    }

    /** Reads the header; false if it is invalid. */
    boolean readHeader() throws OperatingFault {
        if (file.lengthBytes() < SnapshotLayout.HEADER_FIXED_BYTES) {
            return refuse("ends within its header");
        }
        read(chunk, SnapshotLayout.HEADER_FIXED_BYTES);
        refusal = SnapshotLayout.refusalOf(file.name(), chunk, clusterId);
        if (refusal != null) {
            return false;
        }
        int headerBytes = SnapshotHeader.headerBytesOf(chunk);
        if (headerBytes == 0 || headerBytes > file.lengthBytes()) {
            return refuse("has a damaged header");
        }
        ByteBuffer bytes = ByteBuffer.allocateDirect(headerBytes).order(ByteOrder.LITTLE_ENDIAN);
        read(bytes, headerBytes);
        header = SnapshotHeader.decode(bytes);
        if (header == null) {
            return refuse("has a damaged header");
        }
        SnapshotPosition position = header.position();
        if (!file.name().equals(SnapshotLayout.nameOf(position.index(), position.term()))) {
            header = null;
            return refuse(
                    "holds entry " + position.index() + " of term " + position.term() + ", which contradicts its name");
        }
        headerCrc = bytes.getInt(SnapshotLayout.HEADER_CRC);
        fileCrc.update(bytes.clear());
        nextOffset = headerBytes;
        return true;
    }

    /**
     * Reads the next chunk, or the trailer: then {@link #payloadBytes()} is 0 and the whole file is verified. Not
     * called again after that, nor after an error.
     *
     * @return false if the chunk or trailer is invalid
     */
    boolean readChunk() throws OperatingFault {
        long leftBytes = file.lengthBytes() - nextOffset;
        if (leftBytes < SnapshotLayout.TRAILER_BYTES) {
            return refuse("ends within a chunk");
        }
        read(chunk, SnapshotLayout.CHUNK_HEAD_BYTES);
        payloadBytes = chunk.getInt(SnapshotLayout.PAYLOAD_BYTES);
        if (payloadBytes < 0 || payloadBytes > SnapshotLayout.CHUNK_PAYLOAD_MAX_BYTES) {
            return refuse("has a damaged chunk " + chunkCount);
        }
        boolean isTrailer = payloadBytes == 0;
        int lengthBytes = isTrailer
                ? SnapshotLayout.TRAILER_BYTES
                : SnapshotLayout.CHUNK_HEAD_BYTES + SnapshotLayout.padded(payloadBytes);
        if (lengthBytes > leftBytes || (isTrailer && lengthBytes != leftBytes)) {
            return refuse("has a damaged chunk " + chunkCount);
        }
        read(chunk, lengthBytes);
        if (chunk.getInt(SnapshotLayout.CHUNK_CRC) != layout.crcOf(headerCrc, chunkCount, chunk, lengthBytes)) {
            return refuse("has a damaged chunk " + chunkCount);
        }
        isAtEnd = isTrailer && isTrailerRight();
        return isTrailer ? isAtEnd : take(lengthBytes);
    }

    private boolean take(int lengthBytes) {
        fileCrc.update(chunk.limit(lengthBytes).position(0));
        chunk.clear();
        nextOffset += lengthBytes;
        chunkCount++;
        return true;
    }

    private boolean isTrailerRight() {
        boolean isRight = chunk.getLong(SnapshotLayout.TOTAL_BYTES) == file.lengthBytes()
                && chunk.getInt(SnapshotLayout.FILE_CRC) == (int) fileCrc.getValue()
                && chunk.getInt(SnapshotLayout.CHUNK_COUNT) == chunkCount;
        return isRight || refuse("contradicts its trailer");
    }

    /** Reads {@code lengthBytes} at the current offset to the start of {@code target}. */
    private void read(ByteBuffer target, int lengthBytes) throws OperatingFault {
        file.read(nextOffset, target.clear().limit(lengthBytes));
        target.clear();
    }

    private boolean refuse(String what) {
        refusal = file.name() + " " + what;
        return false;
    }
}
