package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Fields of a job document that Steppe does not interpret; stored and returned byte for byte. Compared by content. */
public final class Opaque {
    /** No such fields. */
    public static final Opaque NONE = new Opaque(new byte[0]);

    private final byte[] bytes;

    private Opaque(byte[] bytes) {
        this.bytes = bytes;
    }

    /** A copy of {@code bytes}. */
    @JsonCreator
    public static Opaque of(byte[] bytes) {
        return bytes.length == 0 ? NONE : new Opaque(bytes.clone());
    }

    /** The UTF-8 bytes of {@code text}. */
    public static Opaque of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A copy. */
    @JsonValue
    public byte[] bytes() {
        return bytes.length == 0 ? bytes : bytes.clone();
    }

    /** The bytes read as UTF-8. */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** One of its bytes, without a copy of the others. */
    @Internal
    public byte byteAt(int offset) {
        return bytes[offset];
    }

    public int lengthBytes() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Opaque that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Opaque[" + bytes.length + " bytes]";
    }
}
