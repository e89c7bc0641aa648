package dev.steppe.backlog;

import dev.steppe.command.WaitingTask;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The waiting tasks of one shape that were submitted at about the same time. One job, which
 * {@linkplain dev.steppe.model.job.Job#holdsTasks holds} them, waits in the queue for all. It never has an allocation:
 * each of its placements makes the oldest task a job of its own.
 *
 * <p>Tasks with start times wait in a backlog of their own, a <em>timetable</em>, whose job is never placed. Each task
 * moves to an ordinary backlog when its time has come.
 *
 * @param number unique in the region; the keys of its {@link TaskChunk}s begin with it
 * @param sinceMs log time at which the backlog got its first task; for a timetable, its latest task
 * @param addedCount how many tasks it has ever had
 * @param firstChunk the number below which no chunk exists
 * @param lastChunk the chunk that gets the next task, unless it is full
 */
public record Backlog(long number, long sinceMs, int addedCount, int waitingCount, int firstChunk, int lastChunk) {
    /**
     * The count of the group of a backlog's job, and the most tasks that a backlog ever has. One plan can place that
     * many.
     */
    public static final int TASKS_MAX = 4_096;

    /** The backlogs, by their jobs. Deleted by apply. */
    public static final KeyValueTable<JobKey, Backlog> TABLE = new KeyValueTable<>(
            "backlog/", KeyCodec.JOB, RowCodec.binary(Backlog::encode, Backlog::decode), KeyValueTable.Owner.none());

    private static final byte VERSION = 1;
    private static final int ROW_BYTES = 1 + 2 * Long.BYTES + 4 * Integer.BYTES;

    /** The backlog of the job; null if the job holds no tasks, or no longer does. */
    public static @Nullable Backlog of(StateReads state, JobKey job) {
        KeyValue row = TABLE.stored(state, job);
        return row == null ? null : TABLE.decode(row);
    }

    /** How many tasks wait in the backlog of that job. */
    public static int waitingCountOf(StateReads state, JobKey job) {
        Backlog backlog = of(state, job);
        return backlog == null ? 0 : backlog.waitingCount;
    }

    /** Whether a backlog has a waiting task whose job will have this key. */
    public static boolean hasTask(StateReads state, JobKey task) {
        return task.id().startsWith(WaitingTask.PREFIX) && TaskIndex.find(state, task) != null;
    }

    Backlog with(int addedTaskCount, int removedTaskCount, int newFirstChunk, int newLastChunk) {
        int count = waitingCount + addedTaskCount - removedTaskCount;
        return new Backlog(number, sinceMs, addedCount + addedTaskCount, count, newFirstChunk, newLastChunk);
    }

    Backlog since(long newSinceMs) {
        return new Backlog(number, newSinceMs, addedCount, waitingCount, firstChunk, lastChunk);
    }

    /**
     * Encodes the version, and then the components. The row is binary, not JSON, because each call of a worker reads
     * and writes it.
     */
    private static Opaque encode(Backlog backlog) {
        byte[] bytes = new byte[ROW_BYTES];
        ByteBuffer.wrap(bytes)
                .put(VERSION)
                .putLong(backlog.number)
                .putLong(backlog.sinceMs)
                .putInt(backlog.addedCount)
                .putInt(backlog.waitingCount)
                .putInt(backlog.firstChunk)
                .putInt(backlog.lastChunk);
        return Opaque.of(bytes);
    }

    private static Backlog decode(Opaque bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes.bytes());
        if (in.limit() != ROW_BYTES || in.get() != VERSION) {
            throw new IllegalArgumentException("it is no backlog of version " + VERSION + "; start a newer build");
        }
        return new Backlog(in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
    }
}
