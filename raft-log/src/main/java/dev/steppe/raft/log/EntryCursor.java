package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries in the mapped segments without copying them; for replication, apply, recovery and inspection. Owned by
 * one thread. If that is not the log's owner, it reads only up to an index that it received through a queue. The
 * segment at the current position is neither unmapped nor reused, even if the log has removed it, so an abandoned
 * cursor keeps one segment on disk. Allocates nothing after construction.
 *
 * <p>Results of the accessors are valid until the cursor moves. A cursor must not be positioned on an entry that is
 * being truncated.
 */
public final class EntryCursor implements AutoCloseable {
    private static final DirectBuffer NOWHERE = new UnsafeBuffer(new byte[0]);

    private final RaftLog log;
    private DirectBuffer buffer = NOWHERE;
    private @Nullable LogSegment pinned;
    private long index;
    private int recordOffset;
    private int lengthAndKind;
    private boolean isClosed;

    EntryCursor(RaftLog log) {
        this.log = log;
    }

    /**
     * Moves to entry {@code newIndex}; entries up to {@code readableIndex} may be read.
     *
     * @return false, without moving, if {@code newIndex} is beyond {@code readableIndex}, or before
     *     {@link RaftLog#firstIndex()}
     */
    public boolean moveTo(long newIndex, long readableIndex) {
        if (isClosed) {
            throw Invariant.broken("a closed cursor was moved: index", newIndex);
        }
        if (newIndex < 1) {
            throw Invariant.broken("a cursor was moved before entry 1: index", newIndex);
        }
        if (newIndex > readableIndex) {
            return false;
        }
        LogSegment segment = log.segmentOf(newIndex);
        if (segment == null || (segment != pinned && !hasPinned(segment))) {
            return false;
        }
        index = newIndex;
        recordOffset = segment.offsetOf(newIndex);
        buffer = segment.mapped();
        lengthAndKind = buffer.getInt(recordOffset, ByteOrder.LITTLE_ENDIAN);
        return true;
    }

    /** Pins {@code segment} instead of the current one; false if it was removed. */
    private boolean hasPinned(LogSegment segment) {
        if (!segment.pins().tryPin()) {
            return false;
        }
        unpin();
        pinned = segment;
        return true;
    }

    private void unpin() {
        if (pinned != null) {
            pinned.pins().unpin();
            pinned = null;
        }
    }

    /** Moves to the next entry, like {@link #moveTo}. */
    boolean next(long readableIndex) {
        return moveTo(index + 1, readableIndex);
    }

    /** Index of the entry, from 1. */
    long index() {
        return index;
    }

    /** Kind of the entry, 0..255. */
    public int kind() {
        return lengthAndKind >>> 24;
    }

    /** Term of the entry. */
    public long term() {
        return buffer.getLong(recordOffset + 8, ByteOrder.LITTLE_ENDIAN);
    }

    /** Log time of the entry, in milliseconds. */
    long logTimeMs() {
        return buffer.getLong(recordOffset + 16, ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Chain checksum of the entry: equal on two replicas if and only if all entries up to it are equal (except for
     * collisions).
     */
    public int chainCrc() {
        return buffer.getInt(recordOffset + 4, ByteOrder.LITTLE_ENDIAN);
    }

    /** The mapped segment that contains the entry; read only. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Offset of the payload in {@link #buffer()}. */
    public int payloadOffset() {
        return recordOffset + RecordLayout.HEADER_BYTES;
    }

    /** Length of the payload in bytes. */
    public int payloadBytes() {
        return lengthAndKind & RecordLayout.PAYLOAD_MAX_BYTES;
    }

    /** Offset of the whole record in {@link #buffer()}. Followers store an exact copy of the record. */
    public int recordOffset() {
        return recordOffset;
    }

    /** Length of the whole record in bytes. */
    public int recordBytes() {
        return RecordLayout.recordBytes(payloadBytes());
    }

    /** Closes the cursor; the log's segments are unmapped once the log and all cursors are closed. Idempotent. */
    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            buffer = NOWHERE;
            unpin();
            log.cursorClosed();
        }
    }
}
