package dev.steppe.move;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The jobs whose successors have failed on one node ({@code engine/docs/operate/rebalancing.md#nodes-that-fail}). The
 * leader writes the row; apply does not read it.
 *
 * <p>One job that fails may be at fault itself, so its failure counts only against its own moves. The failures of three
 * jobs close the node.
 *
 * @param seenIndex the newest entry whose failures and successes the row contains
 * @param failures the latest failure of each job, oldest first
 */
public record FailedSuccessors(long seenIndex, List<Failure> failures) {
    public static final FailedSuccessors NONE = new FailedSuccessors(0, List.of());

    /** The failures, keyed by the node, which owns the row. */
    public static final KeyValueTable<String, FailedSuccessors> TABLE = new KeyValueTable<>(
            "failed-successors/",
            KeyCodec.NAME,
            RowCodec.json(1, FailedSuccessors::toFields, FailedSuccessors::ofFields),
            FailedSuccessors::isOrphan);

    private static final int CLOSING_JOB_COUNT = 3;
    /** The most failures in a row of the table. */
    private static final int FAILURES_MAX = 16;

    /** The kind of a failure; stored by name. */
    public enum Kind {
        /** The successor never became healthy. */
        AT_START,
        /** The successor never became healthy, but a successor of another job has become healthy on the node since. */
        EXCUSED,
        /** The successor failed after it had been healthy. No later success excuses that, as it may not last either. */
        LATE
    }

    /** The failure of a job's successor; {@code timeMs} is log time. */
    public record Failure(JobKey job, Kind kind, long timeMs) {}

    /** Takes an ordered copy. */
    public FailedSuccessors {
        failures = List.copyOf(failures);
    }

    private static boolean isOrphan(StateReads state, String nodeId, KeyValue row) {
        NodeRow node = state.node(nodeId);
        return node == null || node.createIndex() > row.modifyIndex();
    }

    /** The row of the node; {@link #NONE} if it has none, or the row cannot be read. */
    public static FailedSuccessors on(StateReads state, String nodeId) {
        KeyValue row = TABLE.stored(state, nodeId);
        try {
            return row == null || isOrphan(state, nodeId, row) ? NONE : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return NONE;
        }
    }

    /** Whether no job moves to the node. */
    public boolean closesNode() {
        return failures.stream().filter(each -> each.kind != Kind.EXCUSED).count() >= CLOSING_JOB_COUNT;
    }

    /**
     * Whether a move of the job must not begin. A failure at the start does not prevent a move, since such a failure
     * stops nothing.
     */
    public boolean refuses(JobKey job) {
        return closesNode() || failures.stream().anyMatch(each -> each.kind == Kind.LATE && each.job.equals(job));
    }

    /** The row after a failure in the entry {@code index}. */
    public FailedSuccessors afterFailure(Failure failure, long index) {
        List<Failure> all = new ArrayList<>(failures);
        boolean wasLate = all.stream().anyMatch(each -> each.kind == Kind.LATE && each.job.equals(failure.job));
        all.removeIf(each -> each.job.equals(failure.job));
        all.add(wasLate ? new Failure(failure.job, Kind.LATE, failure.timeMs) : failure);
        return new FailedSuccessors(
                Math.max(seenIndex, index), all.subList(Math.max(0, all.size() - FAILURES_MAX), all.size()));
    }

    /** The row after a successor of the job has become healthy in the entry {@code index}. */
    public FailedSuccessors afterSuccess(JobKey job, long index) {
        List<Failure> left = failures.stream()
                .filter(each -> each.kind == Kind.LATE || !each.job.equals(job))
                .map(each -> each.kind == Kind.AT_START ? new Failure(each.job, Kind.EXCUSED, each.timeMs) : each)
                .toList();
        return left.equals(failures) ? this : new FailedSuccessors(Math.max(seenIndex, index), left);
    }

    /** The row without the failures that {@code isForgotten} accepts. */
    public FailedSuccessors without(Predicate<Failure> isForgotten) {
        return new FailedSuccessors(
                seenIndex, failures.stream().filter(isForgotten.negate()).toList());
    }

    private JsonFields toFields() {
        JsonFields jobs = new JsonFields();
        for (Failure failure : failures) {
            jobs.put(
                    KeyCodec.ofJob(failure.job),
                    new JsonFields().put("Kind", failure.kind.name()).put("TimeMs", failure.timeMs));
        }
        return new JsonFields().put("SeenIndex", seenIndex).put("Jobs", jobs);
    }

    private static FailedSuccessors ofFields(JsonFields fields) {
        JsonFields jobs = fields.object("Jobs");
        List<Failure> failures = new ArrayList<>();
        for (String name : jobs.names()) {
            JobKey job = KeyCodec.jobOf(name);
            if (job == null) {
                throw new IllegalArgumentException("\"" + name + "\" is no key of a job");
            }
            JsonFields failure = jobs.object(name);
            failures.add(new Failure(job, Kind.valueOf(failure.text("Kind")), failure.number("TimeMs")));
        }
        return new FailedSuccessors(fields.number("SeenIndex"), failures);
    }
}
