package dev.steppe.state.table;

import dev.steppe.base.Invariant;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The first 64 bits of the SHA-256 of fields in a fixed order, each prefixed with its length: equal fields have equal
 * hashes on every server, JDK and release. Used by one thread.
 */
public final class CanonicalHash {
    private static final int PENDING_MAX_BYTES = 256;

    private final MessageDigest digest;
    /** Buffers the fields, so that the digest gets a typical row in one call: each call costs more than a field. */
    private final ByteBuffer pending = ByteBuffer.allocate(PENDING_MAX_BYTES);

    /** @param kind type of the hashed object: equal fields of different kinds have different hashes */
    public CanonicalHash(String kind) {
        this();
        text(kind);
    }

    /**
     * Creates a hasher for one object after another, which saves a new digest for each. The first text of each object
     * must be its kind.
     */
    public CanonicalHash() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw Invariant.broken("this JVM lacks SHA-256", e.toString());
        }
    }

    /** Adds a text; null and the empty text differ. */
    public CanonicalHash text(@Nullable String text) {
        if (text == null) {
            return number(-1);
        }
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    CanonicalHash bytes(byte[] bytes) {
        number(bytes.length);
        if (bytes.length <= pending.remaining()) {
            pending.put(bytes);
        } else {
            flush();
            digest.update(bytes);
        }
        return this;
    }

    public CanonicalHash number(long value) {
        if (pending.remaining() < Long.BYTES) {
            flush();
        }
        pending.putLong(value);
        return this;
    }

    private void flush() {
        digest.update(pending.array(), 0, pending.position());
        pending.clear();
    }

    public CanonicalHash flag(boolean flag) {
        return number(flag ? 1 : 0);
    }

    /** Adds a map, in the order of its keys. */
    public CanonicalHash texts(SortedMap<String, String> map) {
        number(map.size());
        for (Map.Entry<String, String> entry : map.entrySet()) {
            text(entry.getKey()).text(entry.getValue());
        }
        return this;
    }

    /** The hash of all fields that were added since the last call. */
    public long value() {
        flush();
        return ByteBuffer.wrap(digest.digest()).getLong();
    }
}
