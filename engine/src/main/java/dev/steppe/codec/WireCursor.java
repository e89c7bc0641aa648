package dev.steppe.codec;

import dev.steppe.base.Invariant;
import dev.steppe.command.sbe.GroupSizeEncodingDecoder;
import dev.steppe.command.sbe.MessageHeaderDecoder;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageFlyweight;
import org.jspecify.annotations.Nullable;

/**
 * Checks that data lies within the message, before a generated decoder reads it or memory is allocated for it. The
 * position is the decoder's {@code limit()}; no length or count in the bytes is trusted. Owned by the thread of its
 * codec, reused for each message.
 */
final class WireCursor {
    /** Most rows of one group. */
    static final int ROWS_MAX = GroupSizeEncodingDecoder.numInGroupMaxValue();

    private static final int HEADER_BYTES = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int GROUP_HEADER_BYTES = GroupSizeEncodingDecoder.ENCODED_LENGTH;
    private static final int TEXT_LENGTH_BYTES = Integer.BYTES;
    private static final int WORD_LENGTH_BYTES = Short.BYTES;
    private static final char REPLACEMENT = '\ufffd';

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(new byte[0]);
    private final WireReader values = new WireReader(buffer);
    private byte[] scratch = new byte[256];
    private int endOffset;
    private final JobTemplates jobs = new JobTemplates(JobTemplates.LOG_KEPT_BYTES);
    private final ExpandableArrayBuffer latestBytes = new ExpandableArrayBuffer();
    private int latestLengthBytes;
    private @Nullable Job latestJob;

    /** Starts a message of {@code length} bytes; returns its template id. Refuses another schema or version. */
    int open(DirectBuffer source, int offset, int length) throws MalformedBytes {
        buffer = source;
        endOffset = offset + length;
        if (length < HEADER_BYTES) {
            throw new MalformedBytes("a message of " + length + " bytes is shorter than its header");
        }
        header.wrap(buffer, offset);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || header.version() != MessageHeaderDecoder.SCHEMA_VERSION) {
            throw MalformedBytes.unsupported("schema " + header.schemaId() + " version " + header.version() + " is not "
                    + MessageHeaderDecoder.SCHEMA_ID + " version " + MessageHeaderDecoder.SCHEMA_VERSION);
        }
        return header.templateId();
    }

    /**
     * Returns the header of the opened message, after a check that its fixed block is complete and as long as expected.
     */
    MessageHeaderDecoder block(int blockLengthBytes) throws MalformedBytes {
        if (header.blockLength() != blockLengthBytes) {
            throw new MalformedBytes("the block of template " + header.templateId() + " has " + header.blockLength()
                    + " bytes instead of " + blockLengthBytes);
        }
        need(header.offset() + HEADER_BYTES, blockLengthBytes);
        return header;
    }

    /**
     * Number of rows of the group at the position, whose fixed blocks fit into the message. Does not move the position.
     */
    int rows(MessageFlyweight message, int rowBlockBytes) throws MalformedBytes {
        int at = message.limit();
        need(at, GROUP_HEADER_BYTES);
        int blockBytes = buffer.getByte(at) & 0xff;
        int rowCount = buffer.getShort(at + 1, ByteOrder.LITTLE_ENDIAN) & 0xffff;
        if (blockBytes != rowBlockBytes) {
            throw new MalformedBytes(
                    "rows at byte " + at + " have " + blockBytes + " bytes instead of " + rowBlockBytes);
        }
        if (rowCount > ROWS_MAX) {
            throw new MalformedBytes("a group has too many rows, " + rowCount + ", at byte " + at);
        }
        need(at + GROUP_HEADER_BYTES, rowCount * rowBlockBytes);
        return rowCount;
    }

    /** Checks a count before it is written; the callers' limits are far lower. */
    static int rowCount(int rowCount) {
        if (rowCount > ROWS_MAX) {
            throw Invariant.broken("a group has too many rows to be encoded: rows, limit", rowCount, ROWS_MAX);
        }
        return rowCount;
    }

    /** Checks that the fixed block of the next row is there. */
    void row(MessageFlyweight message, int rowBlockBytes) throws MalformedBytes {
        need(message.limit(), rowBlockBytes);
    }

    /** Reads a string. */
    String text(MessageFlyweight message) throws MalformedBytes {
        int at = message.limit();
        int length = lengthAt(at, endOffset);
        message.limit(at + TEXT_LENGTH_BYTES + length);
        return utf8(at + TEXT_LENGTH_BYTES, length);
    }

    /** Reads a string of the string table. */
    String word(MessageFlyweight message) throws MalformedBytes {
        int at = message.limit();
        need(at, WORD_LENGTH_BYTES);
        int length = buffer.getShort(at, ByteOrder.LITTLE_ENDIAN) & 0xffff;
        need(at + WORD_LENGTH_BYTES, length);
        message.limit(at + WORD_LENGTH_BYTES + length);
        return utf8(at + WORD_LENGTH_BYTES, length);
    }

    /** Reads a namespace and an id. */
    JobKey jobKey(MessageFlyweight message) throws MalformedBytes {
        String namespace = text(message);
        String id = text(message);
        return jobKey(namespace, id);
    }

    /** Builds a job key; refuses empty parts. */
    static JobKey jobKey(String namespace, String id) throws MalformedBytes {
        if (namespace.isEmpty() || id.isEmpty()) {
            throw new MalformedBytes("a job key lacks its namespace or id");
        }
        return new JobKey(namespace, id);
    }

    /** Reads a list of strings. */
    List<String> texts(MessageFlyweight message) throws MalformedBytes {
        int at = message.limit();
        int end = at + TEXT_LENGTH_BYTES + lengthAt(at, endOffset);
        at += TEXT_LENGTH_BYTES;
        message.limit(end);
        if (at == end) {
            return List.of();
        }
        List<String> texts = new ArrayList<>();
        while (at < end) {
            int length = lengthAt(at, end);
            texts.add(utf8(at + TEXT_LENGTH_BYTES, length));
            at += TEXT_LENGTH_BYTES + length;
        }
        return Collections.unmodifiableList(texts);
    }

    /** Reads a value. */
    <T> T value(MessageFlyweight message, ValueCodec<T> valueCodec) throws MalformedBytes {
        int at = message.limit();
        int lengthBytes = lengthAt(at, endOffset);
        T value = valueCodec.take(values.begin(buffer, at + TEXT_LENGTH_BYTES, lengthBytes));
        values.end();
        message.limit(at + TEXT_LENGTH_BYTES + lengthBytes);
        return value;
    }

    /** Reads a job, whose bytes {@link #specHash} remembers until the next one. */
    Job job(MessageFlyweight message) throws MalformedBytes {
        int at = message.limit();
        int lengthBytes = lengthAt(at, endOffset);
        Job job = jobs.take(values.begin(buffer, at + TEXT_LENGTH_BYTES, lengthBytes));
        values.end();
        message.limit(at + TEXT_LENGTH_BYTES + lengthBytes);
        latestBytes.putBytes(0, buffer, at + TEXT_LENGTH_BYTES, lengthBytes);
        latestLengthBytes = lengthBytes;
        latestJob = job;
        return job;
    }

    /** {@link JobCodec#specHash}, without another encoding if {@code job} is the one that was read last. */
    @SuppressWarnings("ReferenceEquality") // An equal job only costs an encoding.
    long specHash(Job job, JobCodec codec) {
        return job == latestJob ? codec.specHash(job, latestBytes, 0, latestLengthBytes) : codec.specHash(job);
    }

    /**
     * Reads a value that is stored as no bytes if it equals {@code defaultValue}; refuses {@code defaultValue} written
     * out.
     */
    <T> T value(MessageFlyweight message, ValueCodec<T> valueCodec, T defaultValue) throws MalformedBytes {
        int at = message.limit();
        if (lengthAt(at, endOffset) == 0) {
            message.limit(at + TEXT_LENGTH_BYTES);
            return defaultValue;
        }
        T value = value(message, valueCodec);
        if (value.equals(defaultValue)) {
            throw new MalformedBytes(
                    "default values must be omitted, but one is written before byte " + message.limit());
        }
        return value;
    }

    /** Refuses flags that are not in {@code known}. */
    static short flags(short raw, int known) throws MalformedBytes {
        if ((raw & ~known) != 0) {
            throw new MalformedBytes("unknown flags " + raw);
        }
        return raw;
    }

    /** Refuses bytes after the message. */
    void end(MessageFlyweight message) throws MalformedBytes {
        if (message.limit() != endOffset) {
            throw new MalformedBytes((endOffset - message.limit()) + " bytes follow the message");
        }
    }

    private int lengthAt(int at, int end) throws MalformedBytes {
        if (end - at < TEXT_LENGTH_BYTES) {
            throw new MalformedBytes("cut off at byte " + at);
        }
        int length = buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
        if (length < 0 || length > end - at - TEXT_LENGTH_BYTES) {
            throw new MalformedBytes(
                    "a length of " + Integer.toUnsignedString(length) + " exceeds the remaining bytes, at byte " + at);
        }
        return length;
    }

    private void need(int at, int bytes) throws MalformedBytes {
        if (bytes > endOffset - at) {
            throw new MalformedBytes("cut off at byte " + at + ": " + bytes + " needed, " + (endOffset - at) + " left");
        }
    }

    private String utf8(int at, int length) throws MalformedBytes {
        if (length > scratch.length) {
            scratch = new byte[length];
        }
        buffer.getBytes(at, scratch, 0, length);
        String text = new String(scratch, 0, length, StandardCharsets.UTF_8);
        // Decoding replaces malformed bytes with a replacement character, which may also have been written as such.
        if (text.indexOf(REPLACEMENT) >= 0) {
            byte[] again = text.getBytes(StandardCharsets.UTF_8);
            if (!Arrays.equals(again, 0, again.length, scratch, 0, length)) {
                throw new MalformedBytes("malformed UTF-8 at byte " + at);
            }
        }
        return text;
    }
}
