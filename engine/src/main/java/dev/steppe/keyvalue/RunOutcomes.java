package dev.steppe.keyvalue;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.state.StateReads;
import dev.steppe.state.VerifyView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * How the last run of each batch or sysbatch job has ended ({@code engine/docs/jobs/dependencies.md#outcomes}). The
 * entry that ends the run writes the row, and the row outlives its job. Stateless, any thread.
 *
 * <p>A value has the number of its format, the code of the outcome, the counts of waiting and succeeded names, the
 * failed and the drained allocations, the failed dependency and the message. A success takes eight bytes.
 */
public final class RunOutcomes {
    /** By the job. Only {@code ForgetOutcomes} removes the row of a job that is gone. */
    public static final KeyValueTable<JobKey, Progress> TABLE = new KeyValueTable<>(
            VerifyView.OUTCOME_PREFIX,
            ScalingHistory.TABLE.keys(),
            RowCodec.binary(RunOutcomes::encode, RunOutcomes::decode),
            KeyValueTable.Owner.none());

    /** Of the failed allocations, and of the drained ones, so that a row stays below 300 KB. */
    static final int LISTED_MAX = 10_000;

    private static final int FORMAT = 1;
    /** Enough for any success. */
    private static final int USUAL_BYTES = 16;

    /** The position is the stored code. */
    private static final List<Outcome> CODES =
            List.of(Outcome.SUCCEEDED, Outcome.FAILED, Outcome.DRAINED, Outcome.STOPPED, Outcome.CANCELED);

    /** The usual value, which is encoded and decoded only once. */
    static final Progress ONE_SUCCESS = new Progress(Outcome.SUCCEEDED, 0, 0, 1, List.of(), List.of(), "");

    private static final Opaque ONE_SUCCESS_BYTES = bytesOf(ONE_SUCCESS);

    private RunOutcomes() {}

    /** Whether the job runs to an end, and so gets an outcome. */
    public static boolean isFor(JobVersion job) {
        return job.spec().type().runsToCompletion() && !job.spec().lineage().isParent();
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
        Progress end = row.value().lengthBytes() <= USUAL_BYTES ? valueOf(row) : null;
        return end != null && end.outcome() == Outcome.SUCCEEDED;
    }

    /** The progress at the end of the job's last run; null while it is unfinished, and if nothing is known of it. */
    public static @Nullable Progress last(StateReads state, JobKey key) {
        JobVersion job = state.job(key);
        if (job == null) {
            return valueOf(row(state, key, null));
        }
        return ProgressReader.outcomeOf(state, job) == Outcome.UNFINISHED ? null : ProgressReader.of(state, job);
    }

    private static Opaque encode(Progress end) {
        return end.equals(ONE_SUCCESS) ? ONE_SUCCESS_BYTES : bytesOf(end);
    }

    private static Opaque bytesOf(Progress end) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(USUAL_BYTES);
        WireWriter out = new WireWriter(buffer).begin(buffer, 0);
        out.u8(FORMAT).u8(CODES.indexOf(end.outcome())).var(end.waitingCount()).var(end.succeededCount());
        putIds(end.failed(), out);
        putIds(end.drained(), out);
        out.text(end.failedDependency()).text(end.message());
        return Opaque.of(Arrays.copyOf(buffer.byteArray(), out.offset()));
    }

    private static void putIds(List<AllocationId> ids, WireWriter out) {
        int count = Math.min(ids.size(), LISTED_MAX);
        out.var(count);
        for (int i = 0; i < count; i++) {
            BasicCodecs.ALLOCATION_ID.put(ids.get(i), out);
        }
    }

    private static Progress decode(Opaque value) {
        if (value.equals(ONE_SUCCESS_BYTES)) {
            return ONE_SUCCESS;
        }
        UnsafeBuffer buffer = new UnsafeBuffer(value.bytes());
        WireReader in = new WireReader(buffer).begin(buffer, 0, value.lengthBytes());
        try {
            int format = in.u8();
            int code = in.u8();
            if (format != FORMAT || code >= CODES.size()) {
                throw new IllegalArgumentException(
                        "it has format " + format + " and outcome " + code + "; start a newer build");
            }
            Progress end =
                    new Progress(CODES.get(code), in.number(), 0, in.number(), takeIds(in), takeIds(in), in.text());
            return end.with(end.outcome(), in.text());
        } catch (MalformedBytes malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    private static List<AllocationId> takeIds(WireReader in) throws MalformedBytes {
        List<AllocationId> ids = new ArrayList<>();
        for (int left = in.count(2); left > 0; left--) {
            ids.add(BasicCodecs.ALLOCATION_ID.take(in));
        }
        return ids;
    }
}
