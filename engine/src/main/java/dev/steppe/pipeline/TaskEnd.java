package dev.steppe.pipeline;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The attempt and the result that the {@linkplain RunOutcomes outcome} of a job with a handler has besides its progress
 * ({@code engine/docs/internals/task-states.md#tasks-with-a-handler}). The report of a success leaves the result in a
 * field of its allocation, and the entry that ends the run moves it here. That is nearly always the same entry.
 *
 * <p>Such an outcome has format 3: the number of its tagged fields, the tag, length and value of each field that
 * differs from its default, and then the outcome in format 1 or 2.
 *
 * @param attempt the number of the last attempt; 0 if the task was never placed
 * @param result empty unless the task has succeeded
 */
public record TaskEnd(int attempt, Opaque result) {
    static final int FORMAT = 3;

    private static final int ATTEMPT_TAG = 1;
    private static final int DEFAULT_ATTEMPT = 1;
    private static final int RESULT_TAG = 2;
    private static final int FRAME_MAX_BYTES = 32;

    /** Whether the row is the outcome of a job with a handler. */
    public static boolean isIn(KeyValue row) {
        return isIn(row.value());
    }

    static boolean isIn(Opaque value) {
        return value.lengthBytes() > 0 && value.byteAt(0) == FORMAT;
    }

    /**
     * The end in a row of outcomes; null if there is no row, the row is of a job without a handler, or it cannot be
     * read.
     */
    public static @Nullable TaskEnd of(@Nullable KeyValue row) {
        try {
            return row != null && isIn(row) ? take(ByteBuffer.wrap(row.value().bytes())) : null;
        } catch (IllegalArgumentException | BufferUnderflowException unreadable) {
            return null;
        }
    }

    /** The number of the job's last attempt so far; 0 if it has no allocation. */
    public static int attemptOf(StateReads state, JobKey job) {
        AllocationCursor rows = state.cursorOfJob(job);
        if (rows.count() == 0) {
            return 0;
        }
        rows.moveTo(rows.count() - 1);
        return rows.hasPlainHistory()
                ? 1
                : 1 + rows.history().tracker().attempts().size();
    }

    /** The end of a run that is over. Removes the result from the allocation, so that the state stores it only once. */
    static TaskEnd takeFromAllocations(StateTx state, JobKey job) {
        AllocationId holder = succeededOf(state, job);
        Opaque result =
                holder == null ? Opaque.NONE : state.allocationFields(holder).get(AllocationFields.RESULT);
        if (holder != null && result.lengthBytes() > 0) {
            state.putAllocationField(holder, AllocationFields.RESULT, Opaque.NONE);
        }
        return new TaskEnd(attemptOf(state, job), result);
    }

    /**
     * Moves the result back to the allocation before the row of a reopened run is dropped, so that the run's next end
     * finds it there.
     */
    static void returnToAllocation(StateTx state, JobKey job, KeyValue row) {
        TaskEnd end = of(row);
        AllocationId holder = end == null ? null : succeededOf(state, job);
        if (end != null && holder != null && end.result.lengthBytes() > 0) {
            state.putAllocationField(holder, AllocationFields.RESULT, end.result);
        }
    }

    private static @Nullable AllocationId succeededOf(StateReads state, JobKey job) {
        AllocationId last = null;
        for (AllocationCursor row = state.cursorOfJob(job); row.next(); ) {
            last = row.hasSucceeded() ? row.id() : last;
        }
        return last;
    }

    /** The value of the row, if {@code outcome} is its progress in format 1 or 2. */
    Opaque before(Opaque outcome) {
        boolean hasAttempt = attempt != DEFAULT_ATTEMPT;
        boolean hasResult = result.lengthBytes() > 0;
        ByteBuffer out = ByteBuffer.allocate(FRAME_MAX_BYTES + result.lengthBytes() + outcome.lengthBytes());
        out.put((byte) FORMAT);
        RunOutcomes.putNumber((hasAttempt ? 1 : 0) + (hasResult ? 1 : 0), out);
        if (hasAttempt) {
            ByteBuffer number = ByteBuffer.allocate(FRAME_MAX_BYTES);
            RunOutcomes.putNumber(attempt, number);
            putField(ATTEMPT_TAG, Arrays.copyOf(number.array(), number.position()), out);
        }
        if (hasResult) {
            putField(RESULT_TAG, result.bytes(), out);
        }
        out.put(outcome.bytes());
        return Opaque.of(Arrays.copyOf(out.array(), out.position()));
    }

    private static void putField(int tag, byte[] value, ByteBuffer out) {
        RunOutcomes.putNumber(tag, out);
        RunOutcomes.putNumber(value.length, out);
        out.put(value);
    }

    /** Reads the format and the fields, and leaves {@code in} at the outcome. */
    static TaskEnd take(ByteBuffer in) {
        in.position(in.position() + 1);
        int attempt = DEFAULT_ATTEMPT;
        Opaque result = Opaque.NONE;
        for (long left = RunOutcomes.takeNumber(in); left > 0; left--) {
            long tag = RunOutcomes.takeNumber(in);
            byte[] value = RunOutcomes.takeBytes(in);
            if (tag == ATTEMPT_TAG) {
                attempt = (int) RunOutcomes.takeNumber(ByteBuffer.wrap(value));
            } else if (tag == RESULT_TAG) {
                result = Opaque.of(value);
            } else {
                throw new IllegalArgumentException("it has the unknown field " + tag + "; start a newer build");
            }
        }
        return new TaskEnd(attempt, result);
    }
}
