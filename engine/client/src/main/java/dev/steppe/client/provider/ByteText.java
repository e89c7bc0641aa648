package dev.steppe.client.provider;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Keeps any bytes in a string, since the texts of templates are bytes. UTF-8 is decoded as usual. Every other byte is
 * <i>raw</i>: it becomes an unpaired surrogate from U+DC80 to U+DCFF, which no UTF-8 decodes to.
 */
public final class ByteText {
    /** What stands for a raw byte where only characters are possible. */
    public static final int REPLACEMENT = 0xFFFD;

    private static final int RAW_BASE = 0xDC00;

    private ByteText() {}

    /** The text whose {@link #bytes} are {@code bytes}. */
    public static String of(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        CharBuffer text = CharBuffer.allocate(bytes.length);
        while (decoder.decode(rest, text, true).isError()) {
            text.put((char) (RAW_BASE + Byte.toUnsignedInt(rest.get())));
        }
        return text.flip().toString();
    }

    /** UTF-8, and the raw bytes as they were. */
    public static byte[] bytes(String text) {
        if (isUnicode(text)) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        text.codePoints().forEach(code -> {
            if (code < 0x80 || isRaw(code)) {
                bytes.write(code);
            } else {
                bytes.writeBytes(Character.toString(character(code)).getBytes(StandardCharsets.UTF_8));
            }
        });
        return bytes.toByteArray();
    }

    /** Whether the code point stands for the byte in its lowest bits. */
    public static boolean isRaw(int code) {
        return code >= RAW_BASE + 0x80 && code <= RAW_BASE + 0xFF;
    }

    /** Whether it consists of characters only. */
    public static boolean isUnicode(String text) {
        int at = 0;
        while (at < text.length()) {
            int code = text.codePointAt(at);
            if (code != character(code)) {
                return false;
            }
            at += Character.charCount(code);
        }
        return true;
    }

    /** The code point, or {@link #REPLACEMENT} if it is no character. */
    public static int character(int code) {
        return code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE ? REPLACEMENT : code;
    }

    /** With {@link #REPLACEMENT} for all that is no character. */
    public static String readable(String text) {
        if (isUnicode(text)) {
            return text;
        }
        StringBuilder readable = new StringBuilder(text.length());
        text.codePoints().forEach(code -> readable.appendCodePoint(character(code)));
        return readable.toString();
    }

    /** The same bytes, where raw ones that have come together as a character are that character. */
    public static String normalized(String text) {
        return isUnicode(text) ? text : of(bytes(text));
    }

    /** The same bytes, each in a {@code char} of its own, so that a search finds parts of characters. */
    public static String bytewise(String text) {
        StringBuilder bytewise = new StringBuilder();
        for (byte next : bytes(text)) {
            bytewise.append(ofByte(next));
        }
        return bytewise.toString();
    }

    /** A single byte, which is raw unless it is ASCII. */
    public static char ofByte(byte value) {
        return (char) (value >= 0 ? value : RAW_BASE + Byte.toUnsignedInt(value));
    }

    /** Orders texts by their bytes. */
    public static int compare(String left, String right) {
        return Arrays.compareUnsigned(bytes(left), bytes(right));
    }
}
