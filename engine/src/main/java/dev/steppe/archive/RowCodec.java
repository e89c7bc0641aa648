package dev.steppe.archive;

import dev.steppe.base.Invariant;
import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The binary form of an archived allocation: when it was collected (log time, milliseconds, 8 bytes), then the
 * allocation, which begins with its id. Its details follow if it has any: the name of the node, the evaluation, and a
 * flag for task states. Those have two indexes and a length, and fill the rest in the format of zlib. One thread
 * writes; reading is stateless.
 */
final class RowCodec {
    private static final int STEP_BYTES = 4_096;

    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1_024);
    private final WireWriter out = new WireWriter(buffer);

    byte[] encode(CollectedAllocation collected, long collectedAtMs) {
        out.begin(buffer, 0).i64(collectedAtMs);
        PlacementCodecs.ALLOCATION.put(collected.row(), out);
        KeyValue tasks = collected.taskStates();
        if (collected.hasDetails()) {
            out.text(collected.nodeName()).var(collected.evaluationId()).flag(tasks != null);
        }
        int lengthBytes = tasks == null ? out.offset() : putTaskStates(tasks);
        return Arrays.copyOf(buffer.byteArray(), lengthBytes);
    }

    /** Returns the offset after them. */
    private int putTaskStates(KeyValue tasks) {
        byte[] text = tasks.value().bytes();
        out.var(tasks.createIndex()).var(tasks.modifyIndex()).var(text.length);
        deflater.reset();
        deflater.setInput(text);
        deflater.finish();
        int offset = out.offset();
        while (!deflater.finished()) {
            buffer.checkLimit(offset + STEP_BYTES);
            offset += deflater.deflate(buffer.byteArray(), offset, STEP_BYTES);
        }
        return offset;
    }

    static long collectedAtMs(byte[] bytes) {
        try {
            return reader(bytes).i64();
        } catch (MalformedBytes e) {
            throw Invariant.broken("an archived row cannot be read", e.toString());
        }
    }

    /** Reads the id; refuses bytes that are not an archived row, as far as the id shows it. */
    static AllocationId id(byte[] bytes) throws MalformedBytes {
        WireReader in = reader(bytes);
        in.i64();
        return BasicCodecs.ALLOCATION_ID.take(in);
    }

    static CollectedAllocation decode(byte[] bytes) {
        try {
            WireReader in = reader(bytes);
            in.i64();
            Allocation row = PlacementCodecs.ALLOCATION.take(in);
            if (in.offset() == bytes.length) {
                return CollectedAllocation.of(row);
            }
            return new CollectedAllocation(row, in.text(), in.var(), in.flag() ? takeTaskStates(row, in, bytes) : null);
        } catch (MalformedBytes | IOException e) {
            throw Invariant.broken("an archived row cannot be read", e.toString());
        }
    }

    private static KeyValue takeTaskStates(Allocation row, WireReader in, byte[] bytes)
            throws MalformedBytes, IOException {
        long createIndex = in.var();
        long modifyIndex = in.var();
        int textBytes = in.number();
        InputStream rest = new ByteArrayInputStream(bytes, in.offset(), bytes.length - in.offset());
        try (InputStream text = new InflaterInputStream(rest)) {
            Opaque value = Opaque.of(text.readNBytes(textBytes));
            return new KeyValue(TaskStateKeys.of(row.id()), value, createIndex, modifyIndex);
        }
    }

    private static WireReader reader(byte[] bytes) {
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        return new WireReader(buffer).begin(buffer, 0, bytes.length);
    }
}
