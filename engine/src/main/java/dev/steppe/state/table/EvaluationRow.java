package dev.steppe.state.table;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.RowCursor;
import dev.steppe.state.page.Rows;
import java.util.List;

/**
 * The layout of a stored evaluation ({@code engine/DESIGN.md#rows-in-memory}): its id, an object, and the columns
 * below. The object of a plain evaluation, which has neither failures nor a blockage, is the {@link JobKey} of its job.
 * The object of any other is its {@link Evaluation}. {@link #split} writes a row, and an instance reads it.
 *
 * <p>The numbers of the columns, and so the order of the constants in them, are part of the state's hash.
 */
@SuppressWarnings("EnumOrdinal") // EvaluationPagesTest pins the order.
public class EvaluationRow extends RowCursor<Object> {
    // Numbers
    private static final int KIND = 0; // from the high bits to the low: priority, HAS_NODE, trigger, type, status
    private static final int WAIT_UNTIL = 1;
    private static final int DEPLOYMENT_ID = 2;
    private static final int SNAPSHOT_INDEX = 3;
    private static final int CREATE_INDEX = 4; // less the index in the id
    private static final int MODIFY_INDEX = 5; // less the create index
    private static final int NUMBER_COUNT = 6;

    // Texts
    private static final int NODE_ID = 0;

    private static final int TYPE_SHIFT = 4;
    private static final int TRIGGER_SHIFT = 8;
    private static final int HAS_NODE = 1 << 15;
    private static final int PRIORITY_SHIFT = 16;
    private static final Status[] STATUSES = Status.values();
    private static final JobType[] TYPES = JobType.values();
    private static final Trigger[] TRIGGERS = Trigger.values();

    /** A reader that is at no row yet. */
    public EvaluationRow(Rows<Object> rows) {
        super(rows);
    }

    /** Writes the columns of {@code row}, and returns its object; {@code job} equals the key of its job. */
    static Object split(Evaluation row, JobKey job, Cells cells) {
        boolean hasNode = !row.nodeId().isEmpty();
        cells.clear();
        cells.putNumber(
                KIND, kindOf(row.priority(), row.trigger(), row.type(), row.status()) | (hasNode ? HAS_NODE : 0));
        cells.putNumber(WAIT_UNTIL, row.waitUntilMs());
        cells.putNumber(DEPLOYMENT_ID, row.deploymentId());
        cells.putNumber(SNAPSHOT_INDEX, row.snapshotIndex());
        cells.putNumber(CREATE_INDEX, row.createIndex() - Evaluation.indexOf(row.id()));
        cells.putNumber(MODIFY_INDEX, row.modifyIndex() - row.createIndex());
        if (hasNode) {
            cells.putText(NODE_ID, row.nodeId());
        }
        return row.failures().isEmpty() && row.blockage().equals(Blockage.NONE) ? job : row;
    }

    /** Writes the columns of an evaluation of {@code job} that was just created, and waits for nothing. */
    static void splitPending(Job job, Trigger trigger, Cells cells) {
        cells.clear();
        cells.putNumber(KIND, kindOf(job.priority(), trigger, job.type(), Status.PENDING));
    }

    private static long kindOf(int priority, Trigger trigger, JobType type, Status status) {
        int constants = trigger.ordinal() << TRIGGER_SHIFT | type.ordinal() << TYPE_SHIFT | status.ordinal();
        return (long) priority << PRIORITY_SHIFT | constants;
    }

    /** Changes {@code cells}, the columns of this row, as entry {@code index} completes the evaluation. */
    void complete(long snapshotIndex, long index, Cells cells) {
        cells.putNumber(KIND, number(KIND) - status().ordinal() + Status.COMPLETE.ordinal());
        cells.putNumber(SNAPSHOT_INDEX, snapshotIndex);
        cells.putNumber(MODIFY_INDEX, index - createIndex());
    }

    /** The hash of the row with this id, object and columns. */
    static long hashOf(long id, Object object, Cells cells) {
        return object instanceof JobKey job
                ? RowHash.ofColumns(id, job, cells, NUMBER_COUNT)
                : RowHash.of((Evaluation) object);
    }

    /** Copies the columns of the row, and returns its object. */
    Object copyTo(Cells cells) {
        read(cells);
        return object();
    }

    long sizeBytes() {
        return RowSize.ofEvaluation(object());
    }

    public final long id() {
        return low();
    }

    public final JobKey job() {
        return object() instanceof JobKey job ? job : ((Evaluation) object()).job();
    }

    public final Status status() {
        return STATUSES[(int) number(KIND) & ((1 << TYPE_SHIFT) - 1)];
    }

    public final long createIndex() {
        return Evaluation.indexOf(id()) + number(CREATE_INDEX);
    }

    public final long modifyIndex() {
        return createIndex() + number(MODIFY_INDEX);
    }

    public final Evaluation record() {
        if (!(object() instanceof JobKey job)) {
            return (Evaluation) object();
        }
        long kind = number(KIND);
        long createIndex = createIndex();
        return new Evaluation(
                id(),
                job,
                (int) (kind >> PRIORITY_SHIFT),
                TRIGGERS[((int) kind & (HAS_NODE - 1)) >> TRIGGER_SHIFT],
                status(),
                number(WAIT_UNTIL),
                number(DEPLOYMENT_ID),
                number(SNAPSHOT_INDEX),
                List.of(),
                createIndex,
                createIndex + number(MODIFY_INDEX),
                TYPES[((int) kind & ((1 << TRIGGER_SHIFT) - 1)) >> TYPE_SHIFT],
                (kind & HAS_NODE) == 0 ? "" : text(NODE_ID),
                Blockage.NONE);
    }
}
