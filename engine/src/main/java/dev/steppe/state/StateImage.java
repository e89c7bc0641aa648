package dev.steppe.state;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.field.Field;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.Drains;
import dev.steppe.model.retention.Past;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.time.LogShift;
import dev.steppe.model.volume.Volume;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSink;
import dev.steppe.state.page.SparseColumn;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes one view into a snapshot, row by row. Owned by the snapshot agent; the view is immutable, so the apply agent
 * goes on meanwhile. One call writes about 64 KiB; a longer row, or all versions of one job, are written in one call.
 */
public final class StateImage implements SnapshotImage {
    private static final int PIECE_BYTES = 64 << 10;

    private final StateView view;
    private final StateContent content;
    private @Nullable RowWriter rows;
    private List<NodePool> pools = List.of();
    private List<Volume> volumes = List.of();
    private List<KeyValue> keyValues = List.of();
    private RecordKind next = RecordKind.HEAD;
    private int nextOrdinal;
    private boolean isEnded;

    /** Creates the image in O(1): buffers are allocated with the first piece, by the thread that writes. */
    public StateImage(StateView view) {
        this.view = view;
        content = view.content();
    }

    @Override
    public boolean writeTo(SnapshotSink sink) throws OperatingFault {
        if (isEnded) {
            throw Invariant.broken("a snapshot image was written again after its end: index", view.index());
        }
        RowWriter piece = rows == null ? new RowWriter(content) : rows;
        rows = piece;
        piece.clear();
        while (!isEnded && piece.lengthBytes() < PIECE_BYTES) {
            int ordinal = from(next, nextOrdinal);
            if (ordinal != StateContent.NONE) {
                write(piece, next, ordinal);
                nextOrdinal = ordinal + 1;
            } else {
                nextOrdinal = 0;
                isEnded = next == RecordKind.END;
                next = isEnded ? next : next.next();
            }
        }
        sink.put(piece.buffer(), 0, piece.lengthBytes());
        return isEnded;
    }

    /** Ordinal of the next row of that kind, from {@code ordinal} on; {@link StateContent#NONE} if there is none. */
    private int from(RecordKind kind, int ordinal) {
        return switch (kind) {
            case JOB -> content.jobFrom(ordinal);
            case ALLOCATION -> content.allocationFrom(ordinal);
            case TASK_STATES -> allocationWithValue(view.taskStateColumn(), count(kind), ordinal);
            case ALLOCATION_FIELDS -> allocationWithValue(view.allocationFieldColumn(), count(kind), ordinal);
            case EVALUATION -> content.evaluationFrom(ordinal);
            case DEPLOYMENT -> content.deploymentFrom(ordinal);
            default -> ordinal < count(kind) ? ordinal : StateContent.NONE;
        };
    }

    private int allocationWithValue(SparseColumn<?> column, int valueCount, int from) {
        int ordinal = valueCount == 0 ? StateContent.NONE : content.allocationFrom(from);
        while (ordinal != StateContent.NONE && column.at(ordinal) == null) {
            ordinal = content.allocationFrom(ordinal + 1);
        }
        return ordinal;
    }

    /** Number of separately written rows of that kind; versions are written with their job. */
    private int count(RecordKind kind) {
        return switch (kind) {
            case HEAD, END -> 1;
            case CONFIG -> content.config() == null ? 0 : 1;
            case PAST -> content.past().equals(Past.NONE) ? 0 : 1;
            case POOL -> pools.size();
            case VOLUME -> volumes.size();
            case CLASS -> content.nodeClassCount();
            case NODE -> content.nodeCount();
            case JOB -> content.jobCount();
            case VERSION, STAGED -> 0;
            case ALLOCATION -> content.allocationCount();
            case TASK_STATES -> view.taskStateCount();
            case ALLOCATION_FIELDS -> view.allocationFieldCount();
            case EVALUATION -> content.evaluationCount();
            case DEPLOYMENT -> content.deploymentCount();
            case KEY_VALUE -> keyValues.size();
            case SHIFT -> view.shift().equals(LogShift.NONE) ? 0 : 1;
            case EPOCH -> view.timeline().epochs().size();
            case MARKS -> TimelineRecords.runCount(view.timeline());
        };
    }

    private void write(RowWriter piece, RecordKind kind, int ordinal) {
        switch (kind) {
            case HEAD -> writeHead(piece);
            case CONFIG -> piece.config(view.config());
            case PAST -> piece.past(content.past());
            case POOL -> piece.pool(pools.get(ordinal));
            case VOLUME -> piece.volume(volumes.get(ordinal));
            case CLASS -> piece.nodeClass(content.nodeClassAt(ordinal));
            case NODE -> piece.node(content.nodeAt(ordinal), content.classOfNode(ordinal));
            case JOB -> writeJob(piece, ordinal);
            case ALLOCATION -> piece.allocation(content.allocationAt(ordinal));
            case TASK_STATES ->
                piece.taskStates(
                        content.allocationCursorAt(ordinal).id(),
                        Objects.requireNonNull(view.taskStateColumn().at(ordinal)));
            case ALLOCATION_FIELDS ->
                piece.allocationFields(
                        view.cursorAt(ordinal).id(),
                        Objects.requireNonNull(view.allocationFieldColumn().at(ordinal)));
            case EVALUATION -> piece.evaluation(content.evaluationAt(ordinal));
            case DEPLOYMENT -> piece.deployment(content.deploymentAt(ordinal));
            case KEY_VALUE -> piece.keyValue(keyValues.get(ordinal));
            case EPOCH -> piece.epoch(view.timeline().epochs().get(ordinal));
            case MARKS -> piece.marks(view.timeline(), ordinal);
            case SHIFT -> piece.shift(view.shift());
            case END -> piece.end();
            case VERSION, STAGED ->
                throw Invariant.broken("a record that belongs to its job was written on its own", kind.name());
        }
    }

    private void writeHead(RowWriter piece) {
        pools = content.pools();
        volumes = content.volumes();
        keyValues = content.keyValues();
        int[] counts = new int[RecordKind.CODES];
        for (RecordKind kind : RecordKind.values()) {
            counts[kind.code] = count(kind);
        }
        piece.head(view, version(), counts);
    }

    /** The oldest format that can hold the state. */
    private int version() {
        if (view.level() >= Field.TAGGED_LEVEL) {
            return RecordKind.FORMAT_VERSION;
        }
        if (view.taskStateCount() > 0) {
            return RecordKind.FORMAT_WITHOUT_FIELDS;
        }
        if (view.follows(ApplyRule.IMAGES_ARE_COMPACT)) {
            return RecordKind.FORMAT_WITHOUT_TASK_STATES;
        }
        if (view.timeline().current() != null || !view.shift().equals(LogShift.NONE)) {
            return RecordKind.FORMAT_WITHOUT_SHARED_GROUPS;
        }
        if (view.keyValuesIndex() != 0 || isAnyCovered()) {
            return RecordKind.FORMAT_WITHOUT_TIMELINE;
        }
        if (isDrained()) {
            return RecordKind.FORMAT_WITHOUT_KEY_VALUES;
        }
        return view.level() == 0 ? RecordKind.FORMAT_WITHOUT_LEVEL : RecordKind.FORMAT_WITHOUT_DRAINS;
    }

    /** Whether a staged version covers another one. */
    private boolean isAnyCovered() {
        for (int job = content.jobFrom(0); job != StateContent.NONE; job = content.jobFrom(job + 1)) {
            StagedSpec staged = content.stagedAt(job);
            if (staged != null && staged.covered() != null) {
                return true;
            }
        }
        return false;
    }

    /** Whether a node was ever drained. */
    private boolean isDrained() {
        for (int ordinal = 0; ordinal < content.nodeCount(); ordinal++) {
            if (!content.nodeAt(ordinal).drains().equals(Drains.NONE)) {
                return true;
            }
        }
        return false;
    }

    private void writeJob(RowWriter piece, int ordinal) {
        List<JobVersion> versions = content.jobVersionsAt(ordinal);
        StagedSpec staged = content.stagedAt(ordinal);
        piece.job(
                content.jobKeyAt(ordinal),
                versions.size(),
                staged != null,
                view.lastLaunchMs(content.jobKeyAt(ordinal)));
        versions.forEach(piece::version);
        if (staged != null) {
            piece.staged(staged);
        }
    }
}
