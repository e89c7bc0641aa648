package dev.steppe.state.table;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.RowCursor;
import dev.steppe.state.page.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a stored job ({@code engine/DESIGN.md#rows-in-memory}). A plain job is its {@link Job}, which shares a
 * template with others, and the columns below: it has one version, without tag, staged version or launch, and few rows
 * in the other tables, which follow each other there. The object of any other job is its {@link JobSlot}.
 * {@link #split} writes a row, and an instance reads it.
 *
 * <p>The numbers of the version's columns are part of the state's hash.
 *
 * <p>A plain job has ranges of at most 16 allocations, evaluations and deployments. A row has the same hash in either
 * form.
 */
public final class JobRow extends RowCursor<Object> {
    // The version
    private static final int SPEC_HASH = 0;
    private static final int VERSION = 1;
    private static final int SPEC_VERSION = 2; // less the version
    private static final int FLAGS = 3;
    private static final int SUBMIT_TIME = 4;
    private static final int CREATE_INDEX = 5;
    private static final int MODIFY_INDEX = 6; // less the create index
    private static final int JOB_MODIFY_INDEX = 7; // less the create index
    private static final int PLACEMENT_INDEX = 8;
    private static final int VERSION_COLUMN_COUNT = 9;

    // Rows in other tables: the first ordinal plus 1, and in the upper half how many more there are; 0 = none
    static final int ALLOCATIONS = 9;
    static final int EVALUATIONS = 10;
    static final int DEPLOYMENTS = 11;

    /** The only column of a row whose object is a slot. */
    private static final int SLOT_HASH = SPEC_HASH;

    private static final int IS_STABLE = 1;
    private static final int IS_STOPPED = 1 << 1;

    /**
     * The most allocations, evaluations or deployments of a plain job. A larger job keeps its records, because readers
     * look up its version once for each of its allocations.
     */
    private static final int PLAIN_ROWS_MAX = 16;

    /** The version of a plain row, once it was created. */
    private @Nullable JobVersion plainVersion;

    /** A reader that is at no row yet. */
    public JobRow(Rows<Object> rows) {
        super(rows);
    }

    /** Moves to the row at {@code ordinal} of {@code rows}, which must exist. */
    public JobRow at(Rows<Object> rows, int ordinal) {
        seek(rows, ordinal);
        plainVersion = null;
        return this;
    }

    /**
     * Writes the columns of {@code slot}, and returns its object. A slot that cannot become a plain row is stored with
     * {@code hash}.
     */
    static Object split(JobSlot slot, long hash, Cells cells) {
        JobVersion version = plainVersionOf(slot);
        if (version == null || !fits(slot.allocations()) || !fits(slot.evaluations()) || !fits(slot.deployments())) {
            cells.clear();
            cells.putNumber(SLOT_HASH, hash);
            return slot;
        }
        split(version, cells);
        cells.putNumber(ALLOCATIONS, rangeOf(slot.allocations()));
        cells.putNumber(EVALUATIONS, rangeOf(slot.evaluations()));
        cells.putNumber(DEPLOYMENTS, rangeOf(slot.deployments()));
        return version.spec();
    }

    /** Writes the columns of a job that has only {@code version}, which has no tag. */
    static void split(JobVersion version, Cells cells) {
        JobVersion.Indexes indexes = version.indexes();
        cells.clear();
        cells.putNumber(SPEC_HASH, version.specHash());
        cells.putNumber(VERSION, version.version());
        cells.putNumber(SPEC_VERSION, version.specVersion() - version.version());
        cells.putNumber(FLAGS, (version.stable() ? IS_STABLE : 0) | (version.stopped() ? IS_STOPPED : 0));
        cells.putNumber(SUBMIT_TIME, version.submitTimeMs());
        cells.putNumber(CREATE_INDEX, indexes.createIndex());
        cells.putNumber(MODIFY_INDEX, indexes.modifyIndex() - indexes.createIndex());
        cells.putNumber(JOB_MODIFY_INDEX, indexes.jobModifyIndex() - indexes.createIndex());
        cells.putNumber(PLACEMENT_INDEX, indexes.placementIndex());
    }

    /** Writes the columns of version 0 of a job that entry {@code index} creates, with its one evaluation. */
    static void splitFirst(long specHash, long submitTimeMs, long index, int evaluation, Cells cells) {
        cells.clear();
        cells.putNumber(SPEC_HASH, specHash);
        cells.putNumber(SUBMIT_TIME, submitTimeMs);
        cells.putNumber(CREATE_INDEX, index);
        cells.putNumber(EVALUATIONS, rangeOf(evaluation, 1));
    }

    /** Changes the columns of a plain row as {@link JobVersion#withPlacementIndex} does. */
    static void putPlacementIndex(long index, Cells cells) {
        cells.putNumber(MODIFY_INDEX, index - cells.number(CREATE_INDEX));
        cells.putNumber(PLACEMENT_INDEX, index);
    }

    /** Adds {@code count} ordinals from {@code first} on to a column of a plain row; false if they do not fit. */
    static boolean extend(int column, int first, int count, Cells cells) {
        long range = cells.number(column);
        int countBefore = countOf(range);
        boolean fit = countBefore + count <= PLAIN_ROWS_MAX && (range == 0 || firstOf(range) + countBefore == first);
        if (fit) {
            cells.putNumber(column, rangeOf(first - countBefore, countBefore + count));
        }
        return fit;
    }

    /** The version of a slot that has no other, and nothing else that is hashed; null otherwise. */
    static @Nullable JobVersion plainVersionOf(JobSlot slot) {
        JobVersion current = slot.current();
        boolean isAlone = slot.versions().size() == 1 && slot.staged() == null && slot.lastLaunchMs() == 0;
        return isAlone
                        && current != null
                        && current.tag().isEmpty()
                        && current.key().equals(slot.key())
                ? current
                : null;
    }

    private static boolean fits(OrdinalRun run) {
        int count = run.rowCount();
        return count == 0 || (count <= PLAIN_ROWS_MAX && run.at(count - 1) - run.at(0) == count - 1);
    }

    private static long rangeOf(OrdinalRun run) {
        return run.rowCount() == 0 ? 0 : rangeOf(run.at(0), run.rowCount());
    }

    private static long rangeOf(int first, int count) {
        return (count - 1L) << Integer.SIZE | (first + 1);
    }

    private static int firstOf(long range) {
        return (int) range - 1;
    }

    private static int countOf(long range) {
        return range == 0 ? 0 : (int) (range >>> Integer.SIZE) + 1;
    }

    /** The hash of the plain version of {@code job} with these columns. */
    static long hashOf(JobKey job, Cells cells) {
        return RowHash.ofColumns(0, job, cells, VERSION_COLUMN_COUNT);
    }

    /** The hash that {@link #split} wrote beside a slot. */
    static long slotHashIn(Cells cells) {
        return cells.number(SLOT_HASH);
    }

    /** The key of the row with this object. */
    static JobKey keyOf(Object object) {
        return object instanceof Job spec ? spec.key() : ((JobSlot) object).key();
    }

    /** The current specification of the row with this object; null if there is no version, or no object. */
    static @Nullable Job specOf(@Nullable Object object) {
        if (object instanceof JobSlot slot) {
            JobVersion current = slot.current();
            return current == null ? null : current.spec();
        }
        return (Job) object;
    }

    /** Copies the columns of the row, and returns its object. */
    Object copyTo(Cells cells) {
        read(cells);
        return object();
    }

    /** A number that changes with the versions, and for a plain row needs no record. {@code scratch} is overwritten. */
    public long fingerprint(Cells scratch) {
        return copyTo(scratch) instanceof Job spec ? hashOf(spec.key(), scratch) : slotHashIn(scratch);
    }

    boolean isPlain() {
        return object() instanceof Job;
    }

    /** Whether the row is plain, not stopped, without allocations and deployments, and has these numbers. */
    public boolean isUnplacedAt(long createIndex, long version, long placementIndex) {
        return isPlain()
                && number(ALLOCATIONS) == 0
                && number(DEPLOYMENTS) == 0
                && (number(FLAGS) & IS_STOPPED) == 0
                && number(CREATE_INDEX) == createIndex
                && number(VERSION) == version
                && number(PLACEMENT_INDEX) == placementIndex;
    }

    /** The ordinal of the latest evaluation of a plain row; {@link Rows#ABSENT} if there is none. */
    public int latestEvaluation() {
        long range = number(EVALUATIONS);
        return range == 0 ? Rows.ABSENT : firstOf(range) + countOf(range) - 1;
    }

    public JobKey key() {
        return keyOf(object());
    }

    /** The specification of {@link #current}. */
    public @Nullable Job spec() {
        return specOf(object());
    }

    /** See {@link JobSlot#current}. */
    public @Nullable JobVersion current() {
        return object() instanceof JobSlot slot ? slot.current() : plainVersion();
    }

    /** The {@code jobModifyIndex} of the current version; 0 if there is none. Allocates nothing. */
    public long jobModifyIndex() {
        if (object() instanceof JobSlot slot) {
            JobVersion current = slot.current();
            return current == null ? 0 : current.indexes().jobModifyIndex();
        }
        return number(CREATE_INDEX) + number(JOB_MODIFY_INDEX);
    }

    private JobVersion plainVersion() {
        JobVersion known = plainVersion;
        if (known == null) {
            long version = number(VERSION);
            long flags = number(FLAGS);
            long createIndex = number(CREATE_INDEX);
            known = new JobVersion(
                    (Job) object(),
                    version,
                    version + number(SPEC_VERSION),
                    number(SPEC_HASH),
                    (flags & IS_STABLE) != 0,
                    (flags & IS_STOPPED) != 0,
                    number(SUBMIT_TIME),
                    new JobVersion.Indexes(
                            createIndex,
                            createIndex + number(MODIFY_INDEX),
                            createIndex + number(JOB_MODIFY_INDEX),
                            number(PLACEMENT_INDEX)),
                    "");
            plainVersion = known;
        }
        return known;
    }

    /** See {@link JobSlot#version(long)}. */
    public @Nullable JobVersion version(long version) {
        if (object() instanceof JobSlot slot) {
            return slot.version(version);
        }
        return number(VERSION) == version ? plainVersion() : null;
    }

    /** See {@link JobSlot#version(long, long)}. */
    public @Nullable JobVersion version(long createIndex, long version) {
        if (object() instanceof JobSlot slot) {
            return slot.version(createIndex, version);
        }
        return number(CREATE_INDEX) == createIndex ? version(version) : null;
    }

    /** See {@link JobSlot#stable}. */
    public @Nullable JobVersion stable() {
        if (object() instanceof JobSlot slot) {
            return slot.stable();
        }
        return (number(FLAGS) & IS_STABLE) == 0 ? null : plainVersion();
    }

    /** See {@link JobSlot#versions}. */
    public List<JobVersion> versions() {
        return object() instanceof JobSlot slot ? slot.versions() : List.of(plainVersion());
    }

    /** See {@link JobSlot#history}. */
    public List<JobVersion> history() {
        return object() instanceof JobSlot slot ? slot.history() : versions();
    }

    public @Nullable StagedSpec staged() {
        return object() instanceof JobSlot slot ? slot.staged() : null;
    }

    /** See {@link JobSlot#lastLaunchMs}. */
    public long lastLaunchMs() {
        return object() instanceof JobSlot slot ? slot.lastLaunchMs() : 0;
    }

    public OrdinalRun allocations() {
        return object() instanceof JobSlot slot ? slot.allocations() : runIn(ALLOCATIONS);
    }

    public OrdinalRun evaluations() {
        return object() instanceof JobSlot slot ? slot.evaluations() : runIn(EVALUATIONS);
    }

    public OrdinalRun deployments() {
        return object() instanceof JobSlot slot ? slot.deployments() : runIn(DEPLOYMENTS);
    }

    private OrdinalRun runIn(int column) {
        long range = number(column);
        return range == 0 ? OrdinalRun.EMPTY : OrdinalRun.EMPTY.withRange(firstOf(range), countOf(range));
    }

    /** The whole row. */
    public JobSlot slot() {
        return object() instanceof JobSlot slot
                ? slot
                : new JobSlot(key(), versions(), null, allocations(), evaluations(), deployments(), 0);
    }
}
