package dev.steppe.state;

import dev.steppe.base.OperatingFault;
import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.ConfigCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.WireReader;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.time.LogShift;
import dev.steppe.raft.api.machine.SnapshotSource;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a state from what {@link StateImage} wrote. Owned by the apply agent, used once. Rejects an image whose
 * records are out of order, or whose number of records differs from the head.
 */
public final class StateImageReader {
    private static final int FIRST_BYTES = 1 << 17;
    private static final int SIZE_EVERY_ROWS = 1 << 10;

    private final SnapshotSource source;
    private final RowReader rows = new RowReader();
    private final StateLoader loader = new StateLoader();
    private final TimelineRecords timeline = new TimelineRecords();
    private final int[] promised = new int[RecordKind.CODES];
    private final int[] seen = new int[RecordKind.CODES];
    private final int[] nodeClass = new int[1];
    private UnsafeBuffer buffer = new UnsafeBuffer(new byte[FIRST_BYTES]);
    private int readOffset;
    private int endOffset;
    private long index;
    private long logTimeMs;
    private boolean hasDrains;
    private boolean hasCovered;
    private boolean sharesGroups;
    private @Nullable OpenJob openJob;

    /** A job some of whose versions are still to be read. */
    private record OpenJob(
            JobKey key, int versionCount, boolean isStaged, long lastLaunchMs, List<JobVersion> versions) {}

    /** Creates a reader, and reads nothing yet. */
    public StateImageReader(SnapshotSource source) {
        this.source = source;
    }

    /**
     * Reads the whole image and returns the state.
     *
     * @throws OperatingFault if the source fails, is damaged, or has an unsupported format version
     */
    public StateLoader read() throws OperatingFault {
        return Objects.requireNonNull(readAtMost(Long.MAX_VALUE));
    }

    /**
     * Reads the image like {@link #read}, but returns null as soon as the {@linkplain StateView#sizeBytes size} exceeds
     * {@code sizeMaxBytes}.
     */
    public @Nullable StateLoader readAtMost(long sizeMaxBytes) throws OperatingFault {
        RecordKind last = RecordKind.HEAD;
        while (last != RecordKind.END) {
            last = readRecord(last);
            // The size is not checked after each allocation, because that flushes the rows that a job collects.
            if ((last != RecordKind.ALLOCATION || seen[last.code] % SIZE_EVERY_ROWS == 0)
                    && loader.tx().sizeBytes() > sizeMaxBytes) {
                return null;
            }
        }
        if (fill(1) && buffer.getByte(readOffset++) != SectionedImage.HISTORY_FOLLOWS) {
            throw new MalformedBytes("bytes follow the end of the image");
        }
        if (openJob != null || !Arrays.equals(promised, seen)) {
            throw new MalformedBytes("the image promised " + Arrays.toString(promised) + " rows by kind and has "
                    + Arrays.toString(seen));
        }
        loader.putTimeline(timeline.timeline());
        return loader;
    }

    /** The section after the state: the server's archive of collected rows; empty if the snapshot has none. */
    public SnapshotSource history() {
        return (target, offset, lengthMax) -> {
            if (!fill(1)) {
                return SnapshotSource.END;
            }
            int takenBytes = Math.min(lengthMax, endOffset - readOffset);
            target.putBytes(offset, buffer, readOffset, takenBytes);
            readOffset += takenBytes;
            return takenBytes;
        };
    }

    /** The index of the last entry that the image contains. */
    public long index() {
        return index;
    }

    /** Log time of that entry, milliseconds. */
    public long logTimeMs() {
        return logTimeMs;
    }

    private RecordKind readRecord(RecordKind last) throws OperatingFault {
        need(RecordKind.HEAD_BYTES);
        int code = buffer.getByte(readOffset) & 0xff;
        int lengthBytes = buffer.getInt(readOffset + 1, ByteOrder.LITTLE_ENDIAN);
        if (!RecordKind.isKnown(code) || lengthBytes < 0 || lengthBytes > RecordKind.MAX_BYTES) {
            throw new MalformedBytes("a record of kind " + code + " and " + lengthBytes + " bytes");
        }
        RecordKind kind = RecordKind.of(code);
        boolean isFirst = seen[RecordKind.HEAD.code] == 0;
        boolean isBack = kind.compareTo(last) < 0 && !isJobPart(kind, last);
        if (isFirst != (kind == RecordKind.HEAD) || isBack) {
            throw new MalformedBytes("a record of kind " + kind + " after one of kind " + last);
        }
        need(RecordKind.HEAD_BYTES + lengthBytes);
        WireReader values = rows.begin(buffer, readOffset + RecordKind.HEAD_BYTES, lengthBytes);
        seen[code]++;
        take(kind, values);
        values.end();
        readOffset += RecordKind.HEAD_BYTES + lengthBytes;
        return kind;
    }

    /** Whether {@code kind} may follow {@code last} within the jobs, where jobs and versions alternate. */
    private static boolean isJobPart(RecordKind kind, RecordKind last) {
        return kind.compareTo(RecordKind.JOB) >= 0 && last.compareTo(RecordKind.STAGED) <= 0;
    }

    private void take(RecordKind kind, WireReader values) throws MalformedBytes {
        switch (kind) {
            case HEAD -> takeHead(values);
            case CONFIG -> loader.putConfig(ConfigCodecs.CONFIG.take(values));
            case PAST -> loader.putPast(ConfigCodecs.PAST.take(values));
            case POOL -> loader.putPool(ConfigCodecs.POOL.take(values));
            case VOLUME -> loader.putVolume(ConfigCodecs.VOLUME.take(values));
            case CLASS -> loader.putNodeClass(rows.nodeClass());
            case NODE -> takeNode();
            case JOB -> takeJob(values);
            case VERSION -> takeVersion();
            case STAGED -> takeStaged();
            case ALLOCATION -> loader.putAllocation(rows.allocation());
            case TASK_STATES ->
                loader.putTaskStates(
                        BasicCodecs.ALLOCATION_ID.take(values), PlacementCodecs.TASK_STATES_ROW.take(values));
            case ALLOCATION_FIELDS ->
                loader.putAllocationFields(
                        BasicCodecs.ALLOCATION_ID.take(values), PlacementCodecs.ALLOCATION_FIELDS.take(values));
            case EVALUATION -> loader.putEvaluation(rows.evaluation());
            case DEPLOYMENT -> loader.putDeployment(rows.deployment());
            case KEY_VALUE -> loader.putKeyValue(ConfigCodecs.KEY_VALUE.take(values));
            case EPOCH -> timeline.takeEpoch(values);
            case MARKS -> timeline.takeRun(values);
            case SHIFT -> {
                promised[RecordKind.SHIFT.code] = 1;
                loader.putShift(new LogShift(values.var(), values.var(), values.var(), values.var(), values.var()));
            }
            case END -> promised[RecordKind.END.code] = 1;
        }
    }

    private void takeHead(WireReader values) throws MalformedBytes {
        int version = values.i32();
        if (version < 0 || version > RecordKind.FORMAT_VERSION) {
            throw new MalformedBytes("the image has format " + version + ", this program reads formats up to "
                    + RecordKind.FORMAT_VERSION + ": restore it with the program that wrote it");
        }
        index = values.i64();
        logTimeMs = values.i64();
        if (index < 0 || logTimeMs < 0) {
            throw new MalformedBytes("an image at index " + index + " and log time " + logTimeMs);
        }
        if (version != RecordKind.FORMAT_WITHOUT_LEVEL) {
            takeLevel(version, values.number());
        }
        if (version > RecordKind.FORMAT_WITHOUT_KEY_VALUES) {
            loader.putKeyValuesIndex(values.var());
        }
        if (version > RecordKind.FORMAT_WITHOUT_SHARED_GROUPS) {
            loader.putTableIndexes(TableIndexes.take(values));
        }
        hasDrains = version > RecordKind.FORMAT_WITHOUT_DRAINS;
        hasCovered = version > RecordKind.FORMAT_WITHOUT_KEY_VALUES;
        sharesGroups = version > RecordKind.FORMAT_WITHOUT_SHARED_GROUPS;
        promised[RecordKind.HEAD.code] = 1;
        for (RecordKind kind : RecordKind.values()) {
            if (kind.isPromised(version)) {
                promised[kind.code] = values.number();
            }
        }
    }

    private void takeLevel(int version, int level) throws MalformedBytes {
        if (level < 0 || (level == 0 && version == RecordKind.FORMAT_WITHOUT_DRAINS)) {
            throw new MalformedBytes("an image of format " + version + " at level " + level);
        }
        if (level > ApplyRule.NEWEST_LEVEL) {
            throw new MalformedBytes("the state is at level " + level + ", this program knows levels up to "
                    + ApplyRule.NEWEST_LEVEL + ": restore it with the program that wrote it, or a newer one");
        }
        loader.putLevel(level);
    }

    private void takeNode() throws MalformedBytes {
        NodeRow row = rows.node(seen[RecordKind.CLASS.code], nodeClass, hasDrains);
        loader.putNode(row, nodeClass[0]);
    }

    private void takeJob(WireReader values) throws MalformedBytes {
        if (openJob != null) {
            throw new MalformedBytes("a job before the versions of " + openJob.key + " have come");
        }
        JobKey key = rows.jobKey();
        int versionCount = values.number();
        OpenJob job = new OpenJob(key, versionCount, values.flag(), values.var(), new ArrayList<>());
        promised[RecordKind.VERSION.code] += versionCount;
        promised[RecordKind.STAGED.code] += job.isStaged ? 1 : 0;
        openJob = job;
        closeIfComplete(job, null);
    }

    private void takeVersion() throws MalformedBytes {
        OpenJob job = openJob();
        job.versions.add(rows.version(sharesGroups));
        closeIfComplete(job, null);
    }

    private void takeStaged() throws MalformedBytes {
        closeIfComplete(openJob(), rows.staged(hasCovered));
    }

    private void closeIfComplete(OpenJob job, @Nullable StagedSpec staged) {
        if (job.versions.size() == job.versionCount && job.isStaged == (staged != null)) {
            loader.putJob(job.key, job.versions, staged, job.lastLaunchMs);
            openJob = null;
        }
    }

    private OpenJob openJob() throws MalformedBytes {
        if (openJob == null) {
            throw new MalformedBytes("a version without its job");
        }
        return openJob;
    }

    private void need(int lengthBytes) throws OperatingFault {
        if (!fill(lengthBytes)) {
            throw new MalformedBytes("the image ends within a record");
        }
    }

    /** Reads until {@code lengthBytes} are available at the read offset; false if the source ends before that. */
    private boolean fill(int lengthBytes) throws OperatingFault {
        while (endOffset - readOffset < lengthBytes) {
            if (endOffset == buffer.capacity()) {
                makeCapacity();
            }
            int takenBytes = source.read(buffer, endOffset, buffer.capacity() - endOffset);
            if (takenBytes == SnapshotSource.END) {
                return false;
            }
            endOffset += takenBytes;
        }
        return true;
    }

    /** Moves the unread bytes to the front, and doubles the buffer if that frees too little. */
    private void makeCapacity() {
        int leftBytes = endOffset - readOffset;
        int capacityBytes = leftBytes > buffer.capacity() / 2 ? 2 * buffer.capacity() : buffer.capacity();
        UnsafeBuffer spacious = new UnsafeBuffer(new byte[capacityBytes]);
        spacious.putBytes(0, buffer, readOffset, leftBytes);
        buffer = spacious;
        readOffset = 0;
        endOffset = leftBytes;
    }
}
