package dev.steppe.backlog;

import dev.steppe.command.WaitingTask;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Neighbouring tasks of a {@link Backlog}, oldest first. They share a row, since a row takes more memory than a short
 * task does. A chunk stays small, because each change writes all of it.
 *
 * <p>The bytes are a version, the namespace and the id of the job, and then the name, input, start time and time of
 * submission of each task. A text or an input follows its length in four bytes.
 *
 * @param job the job of the backlog
 */
public record TaskChunk(JobKey job, List<Row> rows) {
    /** The chunks, by {@link Place#key}. Deleted by apply. */
    public static final KeyValueTable<String, TaskChunk> TABLE = new KeyValueTable<>(
            "backlog-tasks/",
            KeyCodec.NAME,
            RowCodec.binary(TaskChunk::encode, TaskChunk::decode),
            KeyValueTable.Owner.none());

    /** The bytes of a task apart from its name and its input, including its entry in the {@link TaskIndex}. */
    public static final int TASK_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES + TaskIndex.ENTRY_BYTES;

    /** A chunk of this size gets no further task. */
    static final int FULL_BYTES = 2_048;

    private static final byte VERSION = 1;

    /** One task, with the wall clock time of its submission. */
    public record Row(WaitingTask task, long submitTimeMs) {
        int sizeBytes() {
            return TASK_BYTES + task.name().length() + task.input().lengthBytes();
        }
    }

    /** The location of a chunk. */
    record Place(long backlogNumber, int chunk) {
        String key() {
            return Long.toString(backlogNumber).concat("-").concat(Integer.toString(chunk));
        }
    }

    /** Reads the tasks of a stored chunk, oldest first, so that taking one task does not decode the others. */
    static final class Reader {
        private final ByteBuffer in;
        private final JobKey job;
        private final int headerBytes;

        Reader(Opaque bytes) {
            in = ByteBuffer.wrap(bytes.bytes());
            byte version = in.get();
            if (version != VERSION) {
                throw new IllegalArgumentException("it has version " + version + "; start a newer build");
            }
            job = new JobKey(takeText(in), takeText(in));
            headerBytes = in.position();
        }

        boolean hasNext() {
            return in.hasRemaining();
        }

        Row next() {
            return new Row(new WaitingTask(takeText(in), Opaque.of(take(in)), in.getLong()), in.getLong());
        }

        /** The chunk without the tasks that were read. */
        Opaque rest() {
            byte[] rest = Arrays.copyOf(in.array(), headerBytes + in.remaining());
            in.get(in.position(), rest, headerBytes, in.remaining());
            return Opaque.of(rest);
        }
    }

    /** Takes an ordered copy. */
    public TaskChunk {
        rows = List.copyOf(rows);
    }

    static @Nullable TaskChunk at(StateReads state, Place place) {
        KeyValue row = TABLE.stored(state, place.key());
        return row == null ? null : TABLE.decode(row);
    }

    /** The position of the task with that job key; -1 if it is not here. */
    int positionOf(JobKey task) {
        String name = task.id().substring(WaitingTask.PREFIX.length());
        for (int i = 0; i < rows.size(); i++) {
            if (rows.get(i).task().name().equals(name)) {
                return job.namespace().equals(task.namespace()) ? i : -1;
            }
        }
        return -1;
    }

    private static Opaque encode(TaskChunk chunk) {
        List<byte[]> parts = new ArrayList<>(2 + 2 * chunk.rows.size());
        parts.add(chunk.job.namespace().getBytes(StandardCharsets.UTF_8));
        parts.add(chunk.job.id().getBytes(StandardCharsets.UTF_8));
        for (Row row : chunk.rows) {
            parts.add(row.task().name().getBytes(StandardCharsets.UTF_8));
            parts.add(row.task().input().bytes());
        }
        int lengthBytes = 1 + 2 * Long.BYTES * chunk.rows.size();
        for (byte[] part : parts) {
            lengthBytes += Integer.BYTES + part.length;
        }
        byte[] bytes = new byte[lengthBytes];
        ByteBuffer out = ByteBuffer.wrap(bytes).put(VERSION);
        put(put(out, parts.get(0)), parts.get(1));
        for (int i = 0; i < chunk.rows.size(); i++) {
            put(put(out, parts.get(2 + 2 * i)), parts.get(3 + 2 * i))
                    .putLong(chunk.rows.get(i).task().startMs())
                    .putLong(chunk.rows.get(i).submitTimeMs());
        }
        return Opaque.of(bytes);
    }

    private static ByteBuffer put(ByteBuffer out, byte[] part) {
        return out.putInt(part.length).put(part);
    }

    private static TaskChunk decode(Opaque bytes) {
        try {
            Reader reader = new Reader(bytes);
            List<Row> rows = new ArrayList<>();
            while (reader.hasNext()) {
                rows.add(reader.next());
            }
            return new TaskChunk(reader.job, rows);
        } catch (BufferUnderflowException cutShort) {
            throw new IllegalArgumentException("it is cut short", cutShort);
        }
    }

    private static String takeText(ByteBuffer in) {
        return new String(take(in), StandardCharsets.UTF_8);
    }

    private static byte[] take(ByteBuffer in) {
        int lengthBytes = in.getInt();
        if (lengthBytes < 0 || lengthBytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] part = new byte[lengthBytes];
        in.get(part);
        return part;
    }
}
