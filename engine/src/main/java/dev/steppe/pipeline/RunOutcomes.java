package dev.steppe.pipeline;

import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.state.StateReads;
import dev.steppe.state.VerifyView;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the last run of each batch or sysbatch job has ended ({@code engine/docs/jobs/dependencies.md#outcomes}). The
 * entry that ends the run writes the row, and the row outlives its job. Stateless, any thread.
 *
 * <p>A value has the number of its format, the code of the outcome, the counts of waiting and succeeded names, the
 * failed and the drained allocations, the failed dependency and the reason. Format 1 has the reason as a text in its
 * released spelling. From level 5 on, a value with a reason has format 2, with the number of its words and then the
 * words. A success takes eight bytes. Format 3 puts a {@link TaskEnd} before one of these. The codecs of the log are
 * not used, since their buffers need a JVM flag and {@code Planning} does not.
 */
public final class RunOutcomes {
    /** The outcomes, by job. Only {@code ForgetOutcomes} removes the row of a job that is gone. */
    public static final KeyValueTable<JobKey, Progress> TABLE = new KeyValueTable<>(
            VerifyView.OUTCOME_PREFIX,
            KeyCodec.JOB,
            RowCodec.binary(end -> encode(end, true), RunOutcomes::decode),
            KeyValueTable.Owner.none());

    /**
     * The most failed allocations that a row lists, and the most drained allocations, so that a row stays below 300 KB.
     */
    static final int LISTED_MAX = 10_000;

    private static final int SPELLED_FORMAT = 1;
    private static final int CODED_FORMAT = 2;
    /** Enough bytes for any success. */
    private static final int USUAL_BYTES = 16;

    private static final int NUMBER_MAX_BYTES = 10;

    /** The outcomes, each at the position of its stored code. */
    private static final List<Outcome> CODES =
            List.of(Outcome.SUCCEEDED, Outcome.FAILED, Outcome.DRAINED, Outcome.STOPPED, Outcome.CANCELED);

    /** The usual value, which is encoded and decoded only once. */
    static final Progress ONE_SUCCESS = new Progress(Outcome.SUCCEEDED, 0, 0, 1, List.of(), List.of(), "");

    private static final Opaque ONE_SUCCESS_BYTES = bytesOf(ONE_SUCCESS, false);

    private RunOutcomes() {}

    /** Whether the job runs to an end, and so gets an outcome. */
    public static boolean isFor(JobVersion job) {
        return job.spec().type().runsToCompletion()
                && !job.spec().lineage().isParent()
                && !job.spec().holdsTasks();
    }

    /**
     * The row; null if there is none, or it is that of an earlier job with this key.
     *
     * @param job the current version; null if the job is gone
     */
    public static @Nullable KeyValue row(StateReads state, JobKey key, @Nullable JobVersion job) {
        KeyValue row = state.follows(ApplyRule.RUNS_HAVE_OUTCOMES) ? TABLE.stored(state, key) : null;
        return row == null || (job != null && row.modifyIndex() < job.indexes().createIndex()) ? null : row;
    }

    /** The value of a row; null if there is no row, or it cannot be read. */
    public static @Nullable Progress valueOf(@Nullable KeyValue row) {
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /** Whether the row has a success; the lists of any other outcome are not read. */
    public static boolean isSuccess(KeyValue row) {
        Progress end = row.value().lengthBytes() <= USUAL_BYTES || TaskEnd.isIn(row) ? valueOf(row) : null;
        return end != null && end.outcome() == Outcome.SUCCEEDED;
    }

    /** The progress at the end of the job's last run; null while it is unfinished, and if nothing is known of it. */
    public static @Nullable Progress last(StateReads state, JobKey key) {
        return last(state, key, state.job(key));
    }

    /**
     * Like {@link #last(StateReads, JobKey)}, for a caller that has read {@code job}, which is null if the job is gone.
     */
    public static @Nullable Progress last(StateReads state, JobKey key, @Nullable JobVersion job) {
        if (job == null) {
            return valueOf(row(state, key, null));
        }
        Progress stored = valueOf(row(state, key, job));
        if (stored == null) {
            return ProgressReader.endOf(state, job);
        }
        return stored.outcome() == Outcome.SUCCEEDED ? stored : ProgressReader.of(state, job);
    }

    /** The value for a state of this apply level. */
    public static Opaque encodeAt(Progress end, int level) {
        Progress known = end.codedReason().isSpelled()
                ? end
                : end.with(end.outcome(), end.codedReason().at(level));
        return encode(known, ApplyRule.REASONS_ARE_CODES.holdsAt(level));
    }

    static Opaque encode(Progress end, boolean hasCodes) {
        return end.equals(ONE_SUCCESS)
                ? ONE_SUCCESS_BYTES
                : bytesOf(end, hasCodes && !end.codedReason().isNone());
    }

    private static Opaque bytesOf(Progress end, boolean isCoded) {
        CodedReason reason = end.codedReason();
        List<String> texts = isCoded ? reason.words() : List.of(ReleasedSpelling.OUTCOME.spell(reason));
        int idCount = Math.min(end.failed().size() + end.drained().size(), 2 * LISTED_MAX);
        int charCount = end.failedDependency().length()
                + texts.stream().mapToInt(String::length).sum();
        ByteBuffer out = ByteBuffer.allocate(2 + NUMBER_MAX_BYTES * (6 + texts.size() + 2 * idCount) + 3 * charCount);
        out.put((byte) (isCoded ? CODED_FORMAT : SPELLED_FORMAT)).put((byte) CODES.indexOf(end.outcome()));
        putNumber(end.waitingCount(), out);
        putNumber(end.succeededCount(), out);
        putIds(end.failed(), out);
        putIds(end.drained(), out);
        putText(end.failedDependency(), out);
        if (isCoded) {
            putNumber(texts.size(), out);
        }
        texts.forEach(text -> putText(text, out));
        return Opaque.of(Arrays.copyOf(out.array(), out.position()));
    }

    private static void putIds(List<AllocationId> ids, ByteBuffer out) {
        int count = Math.min(ids.size(), LISTED_MAX);
        putNumber(count, out);
        for (AllocationId id : ids.subList(0, count)) {
            putNumber(id.term(), out);
            putNumber(id.sequence(), out);
        }
    }

    private static void putText(String text, ByteBuffer out) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        putNumber(bytes.length, out);
        out.put(bytes);
    }

    /**
     * Writes a number as in the log: the sign in the lowest bit, and then seven bits in each byte, the lowest first.
     */
    static void putNumber(long value, ByteBuffer out) {
        long left = value << 1 ^ value >> 63;
        for (; (left & ~0x7fL) != 0; left >>>= 7) {
            out.put((byte) (left | 0x80));
        }
        out.put((byte) left);
    }

    private static Progress decode(Opaque value) {
        if (value.equals(ONE_SUCCESS_BYTES)) {
            return ONE_SUCCESS;
        }
        ByteBuffer in = ByteBuffer.wrap(value.bytes());
        try {
            if (TaskEnd.isIn(value)) {
                var _ = TaskEnd.take(in);
            }
            int format = Byte.toUnsignedInt(in.get());
            int code = Byte.toUnsignedInt(in.get());
            if ((format != SPELLED_FORMAT && format != CODED_FORMAT) || code >= CODES.size()) {
                throw new IllegalArgumentException(
                        "it has format " + format + " and outcome " + code + "; start a newer build");
            }
            Progress end = new Progress(
                    CODES.get(code),
                    (int) takeNumber(in),
                    0,
                    (int) takeNumber(in),
                    takeIds(in),
                    takeIds(in),
                    takeText(in));
            return end.with(
                    end.outcome(),
                    format == CODED_FORMAT ? takeReason(in) : ReleasedSpelling.OUTCOME.parse(takeText(in)));
        } catch (BufferUnderflowException cutOff) {
            throw new IllegalArgumentException("it is cut off at byte " + in.position(), cutOff);
        }
    }

    private static CodedReason takeReason(ByteBuffer in) {
        List<String> words = new ArrayList<>();
        for (long left = takeNumber(in); left > 0; left--) {
            words.add(takeText(in));
        }
        return CodedReason.ofWords(words);
    }

    private static List<AllocationId> takeIds(ByteBuffer in) {
        List<AllocationId> ids = new ArrayList<>();
        for (long left = takeNumber(in); left > 0; left--) {
            ids.add(new AllocationId(takeNumber(in), takeNumber(in)));
        }
        return ids;
    }

    private static String takeText(ByteBuffer in) {
        return new String(takeBytes(in), StandardCharsets.UTF_8);
    }

    static byte[] takeBytes(ByteBuffer in) {
        long length = takeNumber(in);
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }

    static long takeNumber(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value >>> 1 ^ -(value & 1);
            }
        }
    }
}
