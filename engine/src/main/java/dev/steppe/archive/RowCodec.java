package dev.steppe.archive;

import dev.steppe.base.Invariant;
import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStatesRow;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of an archived allocation: when it was collected (log time, milliseconds, 8 bytes), then the
 * allocation, which begins with its id. Its details follow if it has any: the name of the node, the evaluation, and a
 * byte for the form of its task states and for whether it has optional fields. The fields follow, which exist from
 * level 5 on, and then the task states. Task states in text form have two indexes and a length, and fill the rest in
 * the format of zlib. Compact states, which exist from level 4 on, are stored as they are. One thread writes; reading
 * is stateless.
 */
final class RowCodec {
    private static final int STEP_BYTES = 4_096;

    // The forms of task states.
    private static final int ABSENT = 0;
    private static final int TEXT = 1;
    private static final int COMPACT = 2;
    /** The flag that is added to the form if the allocation has optional fields. */
    private static final int HAS_FIELDS = 16;

    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1_024);
    private final WireWriter out = new WireWriter(buffer);

    /** The row for readers of this apply level. */
    byte[] encode(CollectedAllocation collected, long collectedAtMs, int level) {
        out.forLevel(level).begin(buffer, 0).i64(collectedAtMs);
        PlacementCodecs.ALLOCATION.put(collected.row(), out);
        TaskStatesRow tasks = collected.taskStates();
        int form = tasks == null ? ABSENT : tasks.states().isCompact() ? COMPACT : TEXT;
        if (collected.hasDetails()) {
            boolean hasFields = !collected.fields().isEmpty();
            out.text(collected.nodeName()).var(collected.evaluationId()).u8(hasFields ? form | HAS_FIELDS : form);
            if (hasFields) {
                PlacementCodecs.ALLOCATION_FIELDS.put(collected.fields(), out);
            }
        }
        int lengthBytes = tasks == null ? out.offset() : putTaskStates(tasks);
        return Arrays.copyOf(buffer.byteArray(), lengthBytes);
    }

    /** Writes the task states, and returns the offset after them. */
    private int putTaskStates(TaskStatesRow tasks) {
        if (tasks.states().isCompact()) {
            PlacementCodecs.TASK_STATES_ROW.put(tasks, out);
            return out.offset();
        }
        byte[] text = tasks.states().json().bytes();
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
            String nodeName = in.text();
            long evaluationId = in.var();
            int form = in.u8();
            Fields fields = (form & HAS_FIELDS) == 0 ? Fields.NONE : PlacementCodecs.ALLOCATION_FIELDS.take(in);
            return new CollectedAllocation(
                    row, nodeName, evaluationId, takeTaskStates(form & ~HAS_FIELDS, in, bytes), fields);
        } catch (MalformedBytes | IOException e) {
            throw Invariant.broken("an archived row cannot be read", e.toString());
        }
    }

    private static @Nullable TaskStatesRow takeTaskStates(int form, WireReader in, byte[] bytes)
            throws MalformedBytes, IOException {
        return switch (form) {
            case ABSENT -> null;
            case TEXT -> takeText(in, bytes);
            case COMPACT -> PlacementCodecs.TASK_STATES_ROW.take(in);
            default -> throw MalformedBytes.unsupported("archived task states have the unknown form " + form);
        };
    }

    private static TaskStatesRow takeText(WireReader in, byte[] bytes) throws MalformedBytes, IOException {
        long createIndex = in.var();
        long modifyIndex = in.var();
        int textBytes = in.number();
        InputStream rest = new ByteArrayInputStream(bytes, in.offset(), bytes.length - in.offset());
        try (InputStream text = new InflaterInputStream(rest)) {
            Opaque value = Opaque.of(text.readNBytes(textBytes));
            return new TaskStatesRow(PackedTaskStates.verbatim(value), createIndex, modifyIndex);
        }
    }

    private static WireReader reader(byte[] bytes) {
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        return new WireReader(buffer).begin(buffer, 0, bytes.length);
    }
}
