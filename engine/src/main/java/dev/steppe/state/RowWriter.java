package dev.steppe.state;

import dev.steppe.base.Invariant;
import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.ConfigCodecs;
import dev.steppe.codec.EnumCodec;
import dev.steppe.codec.JobCodecs;
import dev.steppe.codec.NodeCodecs;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.RolloutCodecs;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.WireWriter;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.retention.Past;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.time.Epoch;
import dev.steppe.model.time.LogShift;
import dev.steppe.model.time.Timeline;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.table.NodeClass;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes records into its buffer, one after the other. Owned by the image. Counterpart of {@link RowReader}. */
final class RowWriter {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1 << 17);
    private final WireWriter out;
    private int lengthBytes;
    private boolean hasDrains;
    private boolean hasCovered;
    /** The writer of shared groups; null in a format without them. */
    private ImageGroups.@Nullable Writer groups;

    /** @param content the state that is written */
    RowWriter(StateContent content) {
        out = new ReferenceWriter(buffer, content);
    }

    /** Writes jobs and nodes as their positions in the image. */
    private static final class ReferenceWriter extends WireWriter {
        private final StateContent content;
        private @Nullable JobKey lastJob; // the allocations of a plan follow each other
        private int lastJobPlace;

        private ReferenceWriter(ExpandableArrayBuffer buffer, StateContent content) {
            super(buffer);
            this.content = content;
        }

        @Override
        public ReferenceWriter job(JobKey key) {
            if (!key.equals(lastJob)) {
                lastJob = key;
                lastJobPlace = content.jobPlace(key);
            }
            var(lastJobPlace);
            return this;
        }

        @Override
        public ReferenceWriter node(String nodeId) {
            int ordinal = content.nodeOrdinal(nodeId);
            var(ordinal);
            if (ordinal == RecordKind.GONE) {
                text(nodeId);
            }
            return this;
        }
    }

    /** The records written since {@link #clear()}. */
    ExpandableArrayBuffer buffer() {
        return buffer;
    }

    int lengthBytes() {
        return lengthBytes;
    }

    void clear() {
        lengthBytes = 0;
    }

    /**
     * @param version format of the image
     * @param counts number of rows of each kind, by code
     */
    void head(StateView view, int version, int[] counts) {
        out.forLevel(view.level());
        hasDrains = version > RecordKind.FORMAT_WITHOUT_DRAINS;
        hasCovered = version > RecordKind.FORMAT_WITHOUT_KEY_VALUES;
        groups = version > RecordKind.FORMAT_WITHOUT_SHARED_GROUPS ? new ImageGroups.Writer() : null;
        begin();
        out.i32(version);
        out.i64(view.index()).i64(view.logTimeMs());
        if (version != RecordKind.FORMAT_WITHOUT_LEVEL) {
            out.var(view.level());
        }
        if (version > RecordKind.FORMAT_WITHOUT_KEY_VALUES) {
            out.var(view.keyValuesIndex());
        }
        if (version > RecordKind.FORMAT_WITHOUT_SHARED_GROUPS) {
            view.tableIndexes().put(out);
        }
        for (RecordKind kind : RecordKind.values()) {
            if (kind.isPromised(version)) {
                out.var(counts[kind.code]);
            }
        }
        end(RecordKind.HEAD);
    }

    void config(SchedulerConfig row) {
        write(RecordKind.CONFIG, ConfigCodecs.CONFIG, row);
    }

    void past(Past row) {
        write(RecordKind.PAST, ConfigCodecs.PAST, row);
    }

    void epoch(Epoch row) {
        begin();
        TimelineRecords.putEpoch(row, out);
        end(RecordKind.EPOCH);
    }

    void marks(Timeline timeline, int run) {
        begin();
        TimelineRecords.putRun(timeline, run, out);
        end(RecordKind.MARKS);
    }

    void pool(NodePool row) {
        write(RecordKind.POOL, ConfigCodecs.POOL, row);
    }

    void volume(Volume row) {
        write(RecordKind.VOLUME, ConfigCodecs.VOLUME, row);
    }

    void nodeClass(NodeClass row) {
        begin();
        out.text(row.name());
        end(RecordKind.CLASS);
    }

    void node(NodeRow row, int nodeClass) {
        begin();
        NodeCodecs.NODE.put(row.node(), out);
        EnumCodec.NODE_STATUS.put(row.status(), out);
        EnumCodec.ELIGIBILITY.put(row.eligibility(), out);
        out.var(nodeClass).var(row.specIndex()).var(row.createIndex()).var(row.modifyIndex());
        if (hasDrains) {
            NodeCodecs.DRAINS.put(row.drains(), out);
        }
        end(RecordKind.NODE);
    }

    void job(JobKey key, int versionCount, boolean isStaged, long lastLaunchMs) {
        begin();
        BasicCodecs.JOB_KEY.put(key, out);
        out.var(versionCount).flag(isStaged).var(lastLaunchMs);
        end(RecordKind.JOB);
    }

    void version(JobVersion row) {
        begin();
        if (groups == null) {
            JobCodecs.VERSION.put(row, out);
        } else {
            groups.put(row, out);
        }
        end(RecordKind.VERSION);
    }

    void staged(StagedSpec newest) {
        begin();
        for (StagedSpec row = newest; row != null; row = row.covered()) {
            RolloutCodecs.STAGED.put(row, out);
            if (hasCovered) {
                out.flag(row.covered() != null);
            }
        }
        end(RecordKind.STAGED);
    }

    void allocation(Allocation row) {
        write(RecordKind.ALLOCATION, PlacementCodecs.ALLOCATION, row);
    }

    void taskStates(AllocationId id, TaskStatesRow row) {
        begin();
        BasicCodecs.ALLOCATION_ID.put(id, out);
        PlacementCodecs.TASK_STATES_ROW.put(row, out);
        end(RecordKind.TASK_STATES);
    }

    void allocationFields(AllocationId id, Fields fields) {
        begin();
        BasicCodecs.ALLOCATION_ID.put(id, out);
        PlacementCodecs.ALLOCATION_FIELDS.put(fields, out);
        end(RecordKind.ALLOCATION_FIELDS);
    }

    void evaluation(Evaluation row) {
        write(RecordKind.EVALUATION, PlacementCodecs.EVALUATION, row);
    }

    void deployment(Deployment row) {
        write(RecordKind.DEPLOYMENT, RolloutCodecs.DEPLOYMENT, row);
    }

    void keyValue(KeyValue row) {
        write(RecordKind.KEY_VALUE, ConfigCodecs.KEY_VALUE, row);
    }

    void shift(LogShift row) {
        begin();
        out.var(row.index())
                .var(row.term())
                .var(row.logTimeMs())
                .var(row.restoreIndex())
                .var(row.fenceEndMs());
        end(RecordKind.SHIFT);
    }

    void end() {
        begin();
        end(RecordKind.END);
    }

    private <T> void write(RecordKind kind, ValueCodec<T> valueCodec, T row) {
        begin();
        valueCodec.put(row, out);
        end(kind);
    }

    private void begin() {
        out.begin(buffer, lengthBytes + RecordKind.HEAD_BYTES);
    }

    private void end(RecordKind kind) {
        int valueBytes = out.offset() - lengthBytes - RecordKind.HEAD_BYTES;
        if (valueBytes > RecordKind.MAX_BYTES) {
            throw Invariant.broken("a row is too long for a snapshot image: bytes, kind", valueBytes, kind.code);
        }
        int endOffset = out.offset();
        out.begin(buffer, lengthBytes).u8(kind.code).i32(valueBytes);
        lengthBytes = endOffset;
    }
}
