package dev.steppe.raft.node;

import dev.steppe.raft.log.EntryChain;
import dev.steppe.raft.log.EntryCursor;
import dev.steppe.raft.log.RecordLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the entries to apply: each is copied, and accepted only if the copy continues the checksum chain, because the
 * mapped log may change under its reader. Before an entry is forced here (a majority of other members may have been
 * faster), the file system can revert it: a failed force may leave the previous page. Afterwards it can rot. Owned by
 * the apply agent; allocates only for an entry longer than all before.
 */
final class CheckedEntries implements AutoCloseable {
    private static final int START_BYTES = 64 * 1024;

    private final EntryCursor cursor;
    private final EntryChain chain;
    private final UnsafeBuffer copied = new UnsafeBuffer();
    private ByteBuffer copy;

    /** The result of reading an entry. */
    enum Verdict {
        VALID,
        /** The entry is no longer in the log. */
        GONE,
        /** The entry differs from what was written. */
        DAMAGED
    }

    /** Reads entries of the group {@code clusterId} through {@code cursor}. */
    CheckedEntries(EntryCursor cursor, long clusterId) {
        this.cursor = cursor;
        chain = new EntryChain(clusterId);
        copy = bufferOf(START_BYTES);
        copied.wrap(copy);
    }

    private static ByteBuffer bufferOf(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Moves to entry {@code index}, which must be readable; the entry before it has the chain checksum
     * {@code previousCrc}.
     */
    Verdict moveTo(long index, long readableIndex, int previousCrc) {
        if (!cursor.moveTo(index, readableIndex)) {
            return Verdict.GONE;
        }
        return isCopyValid(index, previousCrc) ? Verdict.VALID : Verdict.DAMAGED;
    }

    /** Whether entry {@code index}, which must be readable, is of {@code term}. Reads only its header. */
    boolean hasTerm(long index, long term) {
        return cursor.moveTo(index, index) && cursor.term() == term;
    }

    int kind() {
        return RecordLayout.kind(copy, 0);
    }

    long term() {
        return RecordLayout.term(copy, 0);
    }

    long logTimeMs() {
        return RecordLayout.logTimeMs(copy, 0);
    }

    int chainCrc() {
        return RecordLayout.chainCrc(copy, 0);
    }

    /** Holds the payload until the next move. */
    DirectBuffer buffer() {
        return copied;
    }

    int payloadOffset() {
        return RecordLayout.HEADER_BYTES;
    }

    int payloadBytes() {
        return RecordLayout.payloadBytes(copy, 0);
    }

    int recordBytes() {
        return RecordLayout.recordBytes(payloadBytes());
    }

    @Override
    public void close() {
        cursor.close();
    }

    private boolean isCopyValid(long index, int previousCrc) {
        int recordBytes = cursor.recordBytes();
        int offset = cursor.recordOffset();
        if (recordBytes > cursor.buffer().capacity() - offset) {
            return false;
        }
        if (recordBytes > copy.capacity()) {
            copy = bufferOf(BitUtil.findNextPositivePowerOfTwo(recordBytes));
            copied.wrap(copy);
        }
        cursor.buffer().getBytes(offset, copied, 0, recordBytes);
        return RecordLayout.recordBytesWithin(copy, 0, recordBytes) == recordBytes
                && RecordLayout.chainCrc(copy, 0) == chain.crcOf(previousCrc, index, copy, 0);
    }
}
