package dev.steppe.raft.log;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Marks the end of the last frame of a segment: nothing was written after it, whatever the blocks contained before they
 * were recycled. Written with each frame and overwritten by the next.
 *
 * <pre>
 *   0  u8   'S'
 *   1  u8   'T'
 *   2  u16  format version, 0
 *   4  u32  CRC32C over cluster id, member id, file offset, generation, bytes 0-3 and bytes 8-15
 *   8  i64  index of the entry that comes next; 0 in a segment that has not been begun
 * </pre>
 *
 * Reusable; owned by one thread; allocates nothing after construction.
 */
final class TailMark {
    /** Length of a mark; shorter than any frame. */
    static final int BYTES = 16;

    /** Next index in an unused segment. */
    static final long NOT_BEGUN = 0;

    private static final int MAGIC = 'S' | 'T' << 8;
    private static final int CRC = 4;
    private static final int NEXT_INDEX = 8;

    private final Crc crc = new Crc();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(40).order(ByteOrder.LITTLE_ENDIAN);

    /** Creates a tail mark for the log of {@code identity}. */
    TailMark(LogIdentity identity) {
        scratch.putLong(0, identity.clusterId());
        scratch.putInt(8, identity.memberId());
        scratch.putInt(24, MAGIC);
    }

    /** Writes the mark at {@code offset} of {@code buffer}, for {@code fileOffset} of its segment. */
    void put(ByteBuffer buffer, int offset, long generation, int fileOffset, long nextIndex) {
        buffer.putInt(offset, MAGIC);
        buffer.putInt(offset + CRC, crcOf(generation, fileOffset, nextIndex));
        buffer.putLong(offset + NEXT_INDEX, nextIndex);
    }

    /** True if {@code segment} has the mark for {@code nextIndex} at {@code offset}. */
    boolean isAt(ByteBuffer segment, int offset, long generation, long nextIndex) {
        return offset <= segment.capacity() - BYTES
                && segment.getInt(offset) == MAGIC
                && segment.getLong(offset + NEXT_INDEX) == nextIndex
                && segment.getInt(offset + CRC) == crcOf(generation, offset, nextIndex);
    }

    private int crcOf(long generation, int fileOffset, long nextIndex) {
        scratch.putInt(12, fileOffset);
        scratch.putLong(16, generation);
        scratch.putLong(32, nextIndex);
        return crc.start(scratch).value();
    }
}
