package dev.steppe.codec;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lets different jobs share the small values that they have in common: names, drivers, policies. Each value has one
 * place, by a hash of its bytes, and displaces the value that was there. Owned by one {@link WireReader}.
 */
final class RecentValues {
    private static final int PLACE_BITS = 10;
    /** Bounds the heap that the table keeps, and the time of a comparison. */
    private static final int VALUE_MAX_BYTES = 192;

    private @Nullable Object[] values = {}; // Most readers never read a job.

    /** The immutable {@code value} that was read from these bytes, or an equal one that was read before. */
    @SuppressWarnings("unchecked") // Equal values have the same type.
    <T> T shared(T value, DirectBuffer buffer, int fromOffset, int toOffset) {
        if (toOffset - fromOffset == 1 || toOffset - fromOffset > VALUE_MAX_BYTES) {
            return value; // A single byte stands for a constant.
        }
        int hash = 0;
        for (int offset = fromOffset; offset < toOffset; offset++) {
            hash = 31 * hash + buffer.getByte(offset);
        }
        int place = (hash * 0x9E3779B9) >>> (Integer.SIZE - PLACE_BITS);
        values = values.length == 0 ? new Object[1 << PLACE_BITS] : values;
        Object known = values[place];
        if (known != null && value.equals(known)) {
            return (T) known;
        }
        values[place] = value;
        return value;
    }
}
