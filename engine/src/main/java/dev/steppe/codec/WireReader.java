package dev.steppe.codec;

import dev.steppe.model.job.JobKey;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Reads what {@link WireWriter} wrote; never beyond the end, and no count is trusted before its bytes are there. */
public class WireReader {
    /**
     * Bounds the table of shared texts, so that texts that occur once do not double the memory of a state while it is
     * loaded.
     */
    private static final int SHARED_TEXTS_MAX = 1 << 16;

    private static final char REPLACEMENT = '\ufffd';

    private static final int WINDOW_BYTES = 256;

    private final byte[] copy = new byte[WINDOW_BYTES];
    private final RecentValues recent = new RecentValues();
    private DirectBuffer buffer;

    /**
     * Holds the bytes [{@code windowFrom}, {@code windowTo}) of the buffer, each at its offset plus
     * {@code windowShift}. It is the buffer's own array, or a copy. Most values take one byte, and an array read needs
     * no call.
     */
    private byte[] window = copy;

    private int windowFrom;
    private int windowTo;
    private int windowShift;
    private int atOffset;
    private int endOffset;
    private byte[] scratch = new byte[256];
    private @Nullable Map<String, String> texts; // only for lookup, never iterated

    /** Call {@code begin} before anything else; {@code buffer} is only a placeholder. */
    public WireReader(DirectBuffer buffer) {
        this.buffer = buffer;
    }

    /**
     * Returns equal strings as one object from now on, for readers of rows that stay in memory. Retains up to 65,536
     * strings.
     */
    public WireReader shareTexts() {
        texts = new HashMap<>();
        return this;
    }

    /** Starts at {@code offset} of {@code source}, and ends after {@code lengthBytes}. */
    public WireReader begin(DirectBuffer source, int offset, int lengthBytes) {
        buffer = source;
        atOffset = offset;
        endOffset = offset + lengthBytes;
        byte[] array = source.byteArray();
        window = array == null ? copy : array;
        windowShift = array == null ? 0 : source.wrapAdjustment();
        windowFrom = offset;
        windowTo = array == null ? offset : Math.min(endOffset, source.capacity());
        return this;
    }

    /** The next byte, 0..255. */
    public int u8() throws MalformedBytes {
        if (atOffset >= windowTo) {
            moveWindow();
        }
        return window[atOffset++ + windowShift] & 0xff;
    }

    private void moveWindow() throws MalformedBytes {
        atOffset = take(Byte.BYTES);
        int lengthBytes = Math.min(WINDOW_BYTES, endOffset - atOffset);
        buffer.getBytes(atOffset, copy, 0, lengthBytes);
        window = copy;
        windowShift = -atOffset;
        windowFrom = atOffset;
        windowTo = atOffset + lengthBytes;
    }

    /** The next byte, 0 or 1. */
    public boolean flag() throws MalformedBytes {
        int value = u8();
        if (value > 1) {
            throw new MalformedBytes("a flag is " + value + " instead of 0 or 1, before byte " + atOffset);
        }
        return value == 1;
    }

    /** The next four bytes. */
    public int i32() throws MalformedBytes {
        return buffer.getInt(take(Integer.BYTES), ByteOrder.LITTLE_ENDIAN);
    }

    /** The next eight bytes. */
    public long i64() throws MalformedBytes {
        return buffer.getLong(take(Long.BYTES), ByteOrder.LITTLE_ENDIAN);
    }

    /** The next number of one to ten bytes; refuses a longer form than necessary. */
    public long var() throws MalformedBytes {
        int first = u8();
        return first < 0x80 ? first >>> 1 ^ -(first & 1) : longVar(first);
    }

    private long longVar(int first) throws MalformedBytes {
        long value = first & 0x7f;
        int part = first;
        for (int shift = 7; (part & 0x80) != 0; shift += 7) {
            part = u8();
            boolean isTooLong = part == 0 || (shift == 63 && part > 1);
            if (isTooLong) {
                throw new MalformedBytes("a variable-length number has too many bytes, before byte " + atOffset);
            }
            value |= (long) (part & 0x7f) << shift;
        }
        return value >>> 1 ^ -(value & 1);
    }

    /** The next number of at most 32 bits, written as {@link #var()} reads it. */
    public int number() throws MalformedBytes {
        long value = var();
        if (value != (int) value) {
            throw new MalformedBytes("a number exceeds 32 bits, before byte " + atOffset);
        }
        return (int) value;
    }

    /** A count of rows of at least {@code rowMinBytes} each; refuses more than can fit. */
    public int count(int rowMinBytes) throws MalformedBytes {
        long count = var();
        if (count < 0 || count > endOffset - atOffset || count * rowMinBytes > endOffset - atOffset) {
            throw new MalformedBytes(
                    "a count of " + count + " is negative or exceeds the remaining bytes, before byte " + atOffset);
        }
        return (int) count;
    }

    /** The next string; refuses malformed UTF-8. */
    public String text() throws MalformedBytes {
        int lengthBytes = count(1);
        if (lengthBytes == 0) {
            return "";
        }
        if (lengthBytes > scratch.length) {
            scratch = new byte[lengthBytes];
        }
        buffer.getBytes(take(lengthBytes), scratch, 0, lengthBytes);
        String text = new String(scratch, 0, lengthBytes, StandardCharsets.UTF_8);
        // Decoding replaces malformed bytes with a replacement character, which may also have been written as such.
        if (text.indexOf(REPLACEMENT) >= 0) {
            byte[] again = text.getBytes(StandardCharsets.UTF_8);
            if (!Arrays.equals(again, 0, again.length, scratch, 0, lengthBytes)) {
                throw new MalformedBytes("malformed UTF-8 before byte " + atOffset);
            }
        }
        return shared(text);
    }

    /** The next value, which must be immutable; mostly the same object as an equal value that was read recently. */
    <T> T takeShared(ValueCodec<T> codec) throws MalformedBytes {
        int startOffset = atOffset;
        T value = codec.take(this);
        return recent.shared(value, buffer, startOffset, atOffset);
    }

    /** Appends the next string to {@code text}; allocates nothing if it is ASCII. */
    void appendText(StringBuilder text) throws MalformedBytes {
        int startOffset = atOffset;
        int startChars = text.length();
        for (int left = count(1); left > 0; left--) {
            int letter = u8();
            if (letter >= 0x80) {
                text.setLength(startChars);
                text.append(moveTo(startOffset).text());
                return;
            }
            text.append((char) letter);
        }
    }

    /** The next opaque bytes. */
    byte[] bytes() throws MalformedBytes {
        byte[] bytes = new byte[count(1)];
        buffer.getBytes(take(bytes.length), bytes);
        return bytes;
    }

    /** Copies the next {@code lengthBytes} bytes. */
    void copy(byte[] into, int offset, int lengthBytes) throws MalformedBytes {
        int from = take(lengthBytes);
        if (lengthBytes > 0 && atOffset <= windowTo) {
            System.arraycopy(window, from + windowShift, into, offset, lengthBytes);
        } else {
            buffer.getBytes(from, into, offset, lengthBytes);
        }
    }

    /** The next list of strings. */
    public List<String> texts() throws MalformedBytes {
        int count = count(1);
        List<String> read = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            read.add(text());
        }
        return read;
    }

    /** The next enum constant, by name. */
    public <E extends Enum<E>> E word(Class<E> words) throws MalformedBytes {
        String name = text();
        for (E word : words.getEnumConstants()) {
            if (word.name().equals(name)) {
                return word;
            }
        }
        throw MalformedBytes.unsupported(
                "a name is unknown for " + words.getSimpleName() + ", before byte " + atOffset);
    }

    /** The next {@link ValueWriter#job}. */
    public JobKey job() throws MalformedBytes {
        return BasicCodecs.JOB_KEY.take(this);
    }

    /** The next {@link ValueWriter#node}. */
    public String node() throws MalformedBytes {
        return text();
    }

    /** The next {@link ValueWriter#index}. */
    public long index() throws MalformedBytes {
        return var();
    }

    /** The next {@link ValueWriter#constant}. */
    public <E extends Enum<E>> E constant(EnumCodec<E> codec) throws MalformedBytes {
        return codec.take(this);
    }

    /** Length of the nested message at the position; {@link #skip} moves past it. */
    public int nestedBytes() throws MalformedBytes {
        int lengthBytes = i32();
        if (lengthBytes < 0 || lengthBytes > endOffset - atOffset) {
            throw new MalformedBytes("a length of " + lengthBytes
                    + " is negative or exceeds the remaining bytes, before byte " + atOffset);
        }
        return lengthBytes;
    }

    /** The position of the next value. */
    public int offset() {
        return atOffset;
    }

    /** Skips the next four numbers if each is 0; returns whether it did. */
    boolean skipFourZeros() {
        boolean areZeros = endOffset - atOffset >= Integer.BYTES && buffer.getInt(atOffset) == 0;
        if (areZeros) {
            atOffset += Integer.BYTES;
        }
        return areZeros;
    }

    /** Skips bytes that another codec reads. */
    public void skip(int lengthBytes) throws MalformedBytes {
        take(lengthBytes);
    }

    /** Skips {@code textCount} strings, unchecked. */
    void skipTexts(int textCount) throws MalformedBytes {
        for (int i = 0; i < textCount; i++) {
            take(count(1));
        }
    }

    /** Moves to a position within the message. */
    WireReader moveTo(int offset) {
        atOffset = offset;
        if (offset < windowFrom) { // An empty window moves with the next byte.
            windowFrom = offset;
            windowTo = offset;
        }
        return this;
    }

    /** Number of bytes from the position to the end. */
    int restBytes() {
        return endOffset - atOffset;
    }

    /** Copies the bytes from the position to the end, without moving it. */
    void copyRest(byte[] into) {
        buffer.getBytes(atOffset, into, 0, endOffset - atOffset);
    }

    /** Refuses bytes after the message. */
    public void end() throws MalformedBytes {
        if (atOffset != endOffset) {
            throw new MalformedBytes((endOffset - atOffset) + " bytes follow the message");
        }
    }

    private String shared(String text) {
        Map<String, String> known = texts;
        if (known != null && known.size() == SHARED_TEXTS_MAX) {
            known.clear();
        }
        String before = known == null ? null : known.putIfAbsent(text, text);
        return before == null ? text : before;
    }

    private int take(int lengthBytes) throws MalformedBytes {
        if (lengthBytes > endOffset - atOffset) {
            throw new MalformedBytes("cut off at byte " + atOffset + ": " + lengthBytes + " needed, "
                    + (endOffset - atOffset) + " left");
        }
        int at = atOffset;
        atOffset += lengthBytes;
        return at;
    }
}
