package dev.steppe.keyvalue;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The readable start of a stored variable. An encrypted value begins with version 1, the id of its key, and the times
 * of creation and modification. The encryption covers these, and apply has no key. So if another write has created or
 * deleted the variable since the value was encrypted, apply prefixes the value with version 2 and the correct creation
 * time.
 */
public final class VariableHeader {
    /** The first byte of an encrypted value. */
    public static final byte VERSION = 1;
    /** Where an encrypted value has its two times. */
    public static final int TIMES_OFFSET = 9;

    private static final byte CORRECTED_VERSION = 2;
    private static final int CORRECTION_BYTES = 1 + Long.BYTES;

    private VariableHeader() {}

    /** The value as it was encrypted. */
    public static byte[] encrypted(byte[] stored) {
        return isCorrected(stored) ? Arrays.copyOfRange(stored, CORRECTION_BYTES, stored.length) : stored;
    }

    /** Unix milliseconds at which a variable of a known version was created. */
    public static long createdMs(byte[] stored) {
        return ByteBuffer.wrap(stored).getLong(isCorrected(stored) ? 1 : TIMES_OFFSET);
    }

    /** Unix milliseconds at which a variable of a known version was last written. */
    public static long modifiedMs(byte[] stored) {
        return ByteBuffer.wrap(stored)
                .getLong((isCorrected(stored) ? CORRECTION_BYTES : 0) + TIMES_OFFSET + Long.BYTES);
    }

    /**
     * The encrypted value with the creation time of {@code before}, or with that of its write if the variable is new.
     */
    static Opaque replacing(@Nullable KeyValue before, Opaque value) {
        byte[] bytes = value.bytes();
        if (!isEncrypted(bytes)) {
            return value;
        }
        byte[] old = before == null ? new byte[0] : before.value().bytes();
        long createdMs = isEncrypted(old) || isCorrected(old) ? createdMs(old) : modifiedMs(bytes);
        if (createdMs == createdMs(bytes)) {
            return value;
        }
        ByteBuffer corrected = ByteBuffer.allocate(CORRECTION_BYTES + bytes.length);
        return Opaque.of(
                corrected.put(CORRECTED_VERSION).putLong(createdMs).put(bytes).array());
    }

    private static boolean isEncrypted(byte[] stored) {
        return stored.length >= TIMES_OFFSET + 2 * Long.BYTES && stored[0] == VERSION;
    }

    private static boolean isCorrected(byte[] stored) {
        return stored.length > CORRECTION_BYTES && stored[0] == CORRECTED_VERSION;
    }
}
