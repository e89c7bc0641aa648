package dev.steppe.fsm;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.raft.api.machine.SnapshotSource;
import java.util.Iterator;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the chunks of an operator's snapshot as one image, which may be compressed. Used once, by the apply agent. */
final class StagedImage implements SnapshotSource, AutoCloseable {
    /** The first byte of a zlib stream. An image begins with 0. */
    private static final byte ZLIB = 0x78;

    private static final int INFLATED_BYTES = 64 << 10;

    private final Iterator<KeyValue> rest;
    private final @Nullable Inflater inflater;
    private byte[] current = new byte[INFLATED_BYTES];
    private int readOffset;
    private int endOffset;

    /** @param chunks at least one */
    StagedImage(List<KeyValue> chunks, boolean mayBeCompressed) {
        rest = chunks.iterator();
        byte[] first = chunks.get(0).value().bytes();
        inflater = mayBeCompressed && first.length > 0 && first[0] == ZLIB ? new Inflater() : null;
    }

    @Override
    public int read(MutableDirectBuffer buffer, int offset, int lengthMax) throws MalformedBytes {
        while (readOffset == endOffset) {
            if (inflater == null ? !rest.hasNext() : inflater.finished()) {
                return END;
            }
            if (inflater == null) {
                current = rest.next().value().bytes();
            }
            endOffset = inflater == null ? current.length : inflate(inflater);
            readOffset = 0;
        }
        int length = Math.min(lengthMax, endOffset - readOffset);
        buffer.putBytes(offset, current, readOffset, length);
        readOffset += length;
        return length;
    }

    @SuppressWarnings("UnusedException") // Its message depends on the machine's zlib, and outcomes must not.
    private int inflate(Inflater zlib) throws MalformedBytes {
        try {
            int length = zlib.inflate(current);
            if (length == 0 && !zlib.finished()) {
                if (zlib.needsDictionary() || !rest.hasNext()) {
                    throw new MalformedBytes("the compressed image is incomplete");
                }
                zlib.setInput(rest.next().value().bytes());
            }
            return length;
        } catch (DataFormatException damaged) {
            throw new MalformedBytes("the compressed image is damaged");
        }
    }

    @Override
    public void close() {
        if (inflater != null) {
            inflater.end();
        }
    }
}
