package dev.steppe.codec;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** Writes values one after the other: little-endian numbers, strings as length and UTF-8, enums by name. Reused. */
public class WireWriter implements ValueWriter {
    private static final int SHORT_MAX_CHARS = 24;

    private MutableDirectBuffer buffer;
    private int atOffset;
    private int level = UNTAGGED_LEVEL;

    /** Call {@code begin} before anything else; {@code buffer} is only a placeholder. */
    public WireWriter(MutableDirectBuffer buffer) {
        this.buffer = buffer;
    }

    /** Starts at {@code offset} of {@code target}, which must be large enough or expand. */
    public WireWriter begin(MutableDirectBuffer target, int offset) {
        buffer = target;
        atOffset = offset;
        return this;
    }

    /** Writes for readers of {@code readerLevel} from now on, also after another {@link #begin}. */
    public WireWriter forLevel(int readerLevel) {
        level = readerLevel;
        return this;
    }

    @Override
    public int level() {
        return level;
    }

    /** The position of the next value. */
    public int offset() {
        return atOffset;
    }

    /** One byte, 0..255. */
    public WireWriter u8(int value) {
        byte[] array = arrayFor(Byte.BYTES);
        if (array != null) {
            array[atOffset] = (byte) value;
        } else {
            buffer.putByte(atOffset, (byte) value);
        }
        atOffset += Byte.BYTES;
        return this;
    }

    /** One byte, 0 or 1. */
    @Override
    public WireWriter flag(boolean value) {
        return u8(value ? 1 : 0);
    }

    /** Four bytes. */
    public WireWriter i32(int value) {
        buffer.putInt(atOffset, value, ByteOrder.LITTLE_ENDIAN);
        atOffset += Integer.BYTES;
        return this;
    }

    /** Eight bytes. */
    @Override
    public WireWriter i64(long value) {
        buffer.putLong(atOffset, value, ByteOrder.LITTLE_ENDIAN);
        atOffset += Long.BYTES;
        return this;
    }

    /** One to ten bytes, few for numbers near zero: zigzag, then seven bits a byte, the lowest first. */
    @Override
    public WireWriter var(long value) {
        long left = value << 1 ^ value >> 63;
        for (; (left & ~0x3fffL) != 0; left >>>= 14) {
            twoBytes(left, 0x8080);
        }
        return left <= 0x7f ? u8((int) left) : twoBytes(left, 0x80);
    }

    /** The lowest 14 bits, seven in each byte, with one check of the buffer's bounds. */
    private WireWriter twoBytes(long value, int continuationBits) {
        buffer.putShort(
                atOffset, (short) ((value & 0x7f) | (value & 0x3f80) << 1 | continuationBits), ByteOrder.LITTLE_ENDIAN);
        atOffset += Short.BYTES;
        return this;
    }

    /** A string: length in bytes, then UTF-8. An unpaired surrogate becomes {@code ?}. */
    @Override
    public WireWriter text(String value) {
        if (!isShortAscii(value)) {
            return bytes(value.getBytes(StandardCharsets.UTF_8));
        }
        byte[] array = var(value.length()).arrayFor(value.length());
        if (array == null) {
            atOffset += buffer.putStringWithoutLengthAscii(atOffset, value);
            return this;
        }
        int from = atOffset;
        for (int i = 0; i < value.length(); i++) {
            array[from + i] = (byte) value.charAt(i);
        }
        atOffset += value.length();
        return this;
    }

    private static boolean isShortAscii(String text) {
        boolean isAscii = text.length() <= SHORT_MAX_CHARS;
        for (int i = 0; isAscii && i < text.length(); i++) {
            isAscii = text.charAt(i) < 0x80;
        }
        return isAscii;
    }

    /**
     * The array of the buffer, if the buffer is expandable and has that much room; otherwise null. Writing a byte to an
     * array needs no call.
     */
    private byte @Nullable [] arrayFor(int lengthBytes) {
        byte[] array = buffer instanceof ExpandableArrayBuffer expandable ? expandable.byteArray() : null;
        return array != null && lengthBytes <= array.length - atOffset ? array : null;
    }

    @Override
    public WireWriter bytes(byte[] value) {
        var(value.length);
        return value.length == 0 ? this : append(value); // A job has several empty values; this saves a call for each.
    }

    /** Bytes that are encoded already. */
    WireWriter append(byte[] encoded) {
        buffer.putBytes(atOffset, encoded);
        atOffset += encoded.length;
        return this;
    }

    /** A copy of the bytes from {@code fromOffset} to the position. */
    byte[] writtenSince(int fromOffset) {
        byte[] written = new byte[atOffset - fromOffset];
        buffer.getBytes(fromOffset, written);
        return written;
    }

    /** A list of strings. */
    public WireWriter texts(List<String> values) {
        var(values.size());
        values.forEach(this::text);
        return this;
    }

    /** An enum constant, by name. */
    public WireWriter word(Enum<?> value) {
        return text(value.name());
    }

    /** Writes the length of, and moves past, the bytes that another codec wrote at {@link #offset()} plus four. */
    public WireWriter nested(int lengthBytes) {
        i32(lengthBytes);
        atOffset += lengthBytes;
        return this;
    }
}
