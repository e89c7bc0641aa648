package dev.steppe.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A byte order mark at the start of a text. */
public enum ByteOrderMark {
    UTF_8(StandardCharsets.UTF_8, "\u00EF\u00BB\u00BF"),
    UTF_16_LE(StandardCharsets.UTF_16LE, "\u00FF\u00FE"),
    UTF_16_BE(StandardCharsets.UTF_16BE, "\u00FE\u00FF");

    private final Charset charset;
    /** One character for each byte. */
    private final String bytes;

    ByteOrderMark(Charset charset, String bytes) {
        this.charset = charset;
        this.bytes = bytes;
    }

    /** The mark at the start of {@code text}, of which {@code length} bytes are valid; null if there is none. */
    public static @Nullable ByteOrderMark of(byte[] text, int length) {
        for (ByteOrderMark mark : values()) {
            if (mark.begins(text, length)) {
                return mark;
            }
        }
        return null;
    }

    private boolean begins(byte[] text, int length) {
        for (int i = 0; i < bytes.length(); i++) {
            if (i >= length || (text[i] & 0xFF) != bytes.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** The encoding of the remaining bytes. */
    public Charset charset() {
        return charset;
    }

    /** The length of the mark in bytes. */
    public int length() {
        return bytes.length();
    }
}
