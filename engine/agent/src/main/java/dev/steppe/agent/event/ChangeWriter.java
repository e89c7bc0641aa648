package dev.steppe.agent.event;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.time.Timeline;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.PackedAllocations;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Packs the changes of one entry after the other into two arrays: bytes, and references to immutable objects that the
 * state has or had. A {@link ChangeCursor} reads them. Used by one thread at a time.
 *
 * <p>A row begins with its length in two bytes, its topic, and its job. Its other fields are those of
 * {@link ChangeCodec}. A number has seven bits in each byte, with the sign in the lowest bit. A reference is stored as
 * its position in the array, from 1; 0 is null. Neighbouring rows mostly refer to the same objects, so a field reuses
 * the position that it had last.
 */
@SuppressWarnings("ReferenceEquality") // Memory is shared by identity.
final class ChangeWriter implements PackedAllocations.Sink {
    private static final int REFERENCE_BYTES = 4;
    private static final int NUMBER_MAX_BYTES = 10;
    private static final int ROW_REFERENCES_MAX = 32;
    private static final int FIRST_LENGTH = 1 << 10;
    /** Longer arrays are not reused, since the buffer does not count them. */
    private static final int KEPT_LENGTH_MAX = 1 << 14;

    /** For each reference of a row, the position that it had last. */
    private final int[] lastPositions = new int[ROW_REFERENCES_MAX];

    private final PackedAllocations allocations = new PackedAllocations();

    private byte[] bytes = new byte[FIRST_LENGTH];
    private @Nullable Object[] references = new Object[FIRST_LENGTH];
    private int lengthBytes;
    private int referenceCount;
    private int rowOffset;
    private int rowReferenceCount;
    private int topicBits;
    private long retainedBytes;

    /** Begins a row; returns whether {@code job} is new, as {@link #reference} does. */
    boolean beginRow(Topic topic, @Nullable JobKey job) {
        reserve();
        rowOffset = lengthBytes;
        lengthBytes += Short.BYTES;
        bytes[lengthBytes++] = (byte) topic.code();
        topicBits |= topic.bit();
        rowReferenceCount = 0;
        return reference(job);
    }

    void endRow() {
        int rowBytes = lengthBytes - rowOffset;
        bytes[rowOffset] = (byte) rowBytes;
        bytes[rowOffset + 1] = (byte) (rowBytes >>> Byte.SIZE);
    }

    @Override
    public void number(long value) {
        reserve();
        long left = (value << 1) ^ (value >> (Long.SIZE - 1));
        int offset = lengthBytes;
        for (; (left & ~0x7fL) != 0; left >>>= 7) {
            bytes[offset++] = (byte) (left | 0x80);
        }
        bytes[offset++] = (byte) left;
        lengthBytes = offset;
    }

    /** The current allocation of {@code row}, as several fields. */
    void allocation(AllocationCursor row) {
        allocations.write(row, this);
    }

    void flag(boolean value) {
        number(value ? 1 : 0);
    }

    /** Returns false for null, and if the entry is known to refer to {@code value} already. */
    @Override
    public boolean reference(@Nullable Object value) {
        int field = rowReferenceCount++;
        int last = lastPositions[field];
        boolean isNew = value != null && (last == 0 || references[last - 1] != value);
        if (isNew) {
            if (referenceCount == references.length) {
                references = Arrays.copyOf(references, 2 * referenceCount);
            }
            references[referenceCount++] = value;
            lastPositions[field] = referenceCount;
        }
        number(value == null ? 0 : lastPositions[field]);
        return isNew;
    }

    /** The entry may keep so many bytes on the heap that the state no longer needs. */
    @Override
    public void charge(long heapBytes) {
        retainedBytes += heapBytes;
    }

    private void reserve() {
        if (lengthBytes + NUMBER_MAX_BYTES > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length);
        }
    }

    /** The entry with all that was written since {@link #clear}; null if that has no row and retains nothing. */
    EventBuffer.@Nullable Entry entry(long index, Timeline timeline) {
        long heapBytes = lengthBytes + (long) REFERENCE_BYTES * referenceCount + retainedBytes;
        return heapBytes == 0
                ? null
                : new EventBuffer.Entry(
                        index,
                        timeline,
                        Arrays.copyOf(bytes, lengthBytes),
                        Arrays.copyOf(references, referenceCount),
                        topicBits,
                        heapBytes);
    }

    void clear() {
        if (bytes.length > KEPT_LENGTH_MAX) {
            bytes = new byte[KEPT_LENGTH_MAX];
        }
        if (references.length > KEPT_LENGTH_MAX) {
            references = new Object[FIRST_LENGTH];
        } else {
            Arrays.fill(references, 0, referenceCount, null);
        }
        Arrays.fill(lastPositions, 0);
        lengthBytes = 0;
        referenceCount = 0;
        topicBits = 0;
        retainedBytes = 0;
    }
}
