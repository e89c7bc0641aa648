package dev.steppe.agent.event;

import dev.steppe.model.job.JobKey;
import dev.steppe.state.PackedAllocations;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows that a {@link ChangeWriter} has packed. Topic and job of a row cost no object, so a reader skips the
 * rows that it does not want. Used by one thread.
 */
final class ChangeCursor implements PackedAllocations.Source {
    private final EventBuffer.Entry entry;
    private final byte[] bytes;
    private int rowOffset;
    private int endOffset;
    private int fieldOffset;
    private @Nullable Change change;

    /** Begins before the row at {@code offset}, which is 0 or an {@link #endOffset()}. */
    ChangeCursor(EventBuffer.Entry entry, int offset) {
        this.entry = entry;
        bytes = entry.bytes;
        endOffset = offset;
    }

    EventBuffer.Entry entry() {
        return entry;
    }

    /** Moves to the next row; false if there is none. */
    boolean next() {
        if (endOffset == bytes.length) {
            return false;
        }
        rowOffset = endOffset;
        endOffset += (bytes[rowOffset] & 0xff) | (bytes[rowOffset + 1] & 0xff) << Byte.SIZE;
        change = null;
        return true;
    }

    /** Where the row ends: above 0, and ascending within the entry. */
    int endOffset() {
        return endOffset;
    }

    Topic topic() {
        return Topic.ofCode(bytes[rowOffset + Short.BYTES]);
    }

    /** Null for a node. */
    @Nullable
    JobKey job() {
        fieldOffset = rowOffset + Short.BYTES + 1;
        return optional();
    }

    /** Creates the records of the row, once. */
    Change change() {
        if (change == null) {
            change = ChangeCodec.read(job(), this);
        }
        return change;
    }

    /** The next field of the row. */
    @Override
    public long number() {
        long value = 0;
        byte next;
        int shift = 0;
        do {
            next = bytes[fieldOffset++];
            value |= (next & 0x7fL) << shift;
            shift += 7;
        } while (next < 0);
        return (value >>> 1) ^ -(value & 1);
    }

    /** The next field of the row. */
    boolean flag() {
        return number() != 0;
    }

    @Override
    public @Nullable Object reference() {
        int position = (int) number();
        return position == 0 ? null : entry.references[position - 1];
    }

    /** The next field of the row, which is a reference of that type, or null. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The codec reads the types that it wrote.
    <T> @Nullable T optional() {
        return (T) reference();
    }

    /** The same for a reference that is never null. */
    @SuppressWarnings("TypeParameterUnusedInFormals")
    <T> T required() {
        T value = optional();
        return Objects.requireNonNull(value);
    }
}
