package dev.steppe.state.table;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.PageCopies;
import dev.steppe.state.page.RowTable;
import dev.steppe.state.page.Rows;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The writer of the stored jobs ({@link JobRow}), with their indexes and the sum of their hashes. A hash covers only
 * versions: rows in other tables are hashed there. Owned by the thread of the transaction.
 *
 * <p>A command looks up one job many times, and changes it in several steps. So the latest job stays selected, and its
 * changes collect in a draft, which is written to its page before the next read.
 */
public final class JobPages {
    private final RowTable<Object> table = new RowTable<>();
    private final JobLookups lookups = new JobLookups();
    private final JobSizes sizes = new JobSizes();
    private JobIndex index = new JobIndex();
    private boolean hashesColumns;
    private long hashSum;
    private boolean hasWrittenPeriodic;

    /**
     * The key of the selected job as it was given, and (below) as it is stored: a command mostly uses one of these two
     * objects.
     */
    private @Nullable JobKey selected;

    private @Nullable JobKey storedKey;
    private int selectedHash;

    /** The ordinal of the selected job; {@link Rows#ABSENT} if it is not in the table. */
    private int ordinal = Rows.ABSENT;

    /**
     * Whether the selected job directly follows the job selected before. Plans arrive in that order, so trying the next
     * row saves a search.
     */
    private boolean isInOrder;

    /** A reader at the selected row, unless {@link #isReaderStale}. */
    private final JobRow reader = new JobRow(table.rows());

    private boolean isReaderStale;

    /** The object of the selected row, with {@link #cells} as its columns; null if nothing is to be written. */
    private @Nullable Object draft;

    private final Cells cells = new Cells();

    /** The current specification of the selected job before the draft. */
    private @Nullable Job specBefore;

    /** The first of the consecutive allocations that are yet to be added to the selected job; a plan adds many. */
    private int firstAdded;

    private int addedCount;

    /** The current rows. Immutable once their batch has ended. */
    public Rows<Object> rows() {
        flush();
        return table.rows();
    }

    /** The index of {@link #rows()}. */
    public JobIndex index() {
        flush();
        return index;
    }

    /** The children, with the writes of this batch. */
    public ChildRows children() {
        flush();
        return lookups.children();
    }

    /** Jobs whose current version runs on every node, ordered; read-only. */
    public SortedSet<JobKey> onEveryNode() {
        flush();
        return lookups.onEveryNode();
    }

    /** Sum of the hashes of all rows, modulo 2^64. */
    public long hashSum() {
        flush();
        return hashSum;
    }

    /** Estimated heap of all rows. */
    public long sizeBytes() {
        flush();
        return sizes.sizeBytes();
    }

    /** How many allocations the current versions request. */
    public long requestedCount() {
        flush();
        return sizes.requestedCount();
    }

    /** Cost of copies so far. */
    public PageCopies copies() {
        return table.copies();
    }

    /** The row of the job, valid until the next call of this table; null if there is none. */
    public @Nullable JobRow find(JobKey key) {
        flush();
        select(key);
        return ordinal == Rows.ABSENT ? null : stored();
    }

    /** See {@link JobIndex#prefetch}. */
    public void prefetch(JobKey key) {
        index.prefetch(key);
    }

    /** The whole row of the job; an empty slot if there is none. */
    public JobSlot slotOf(JobKey key) {
        JobRow row = find(key);
        return row == null ? JobSlot.empty(key) : row.slot();
    }

    /** An object equal to {@code key}: the stored one, if the job has a row. */
    public JobKey storedKey(JobKey key) {
        select(key);
        return Objects.requireNonNull(storedKey);
    }

    /** Adds a job that has no row yet. */
    public void create(JobVersion version) {
        if (!version.tag().isEmpty()) {
            put(JobSlot.empty(version.key()).with(version, _ -> true));
            return;
        }
        select(version.key());
        beginDraft();
        JobRow.split(version, cells);
        draft = version.spec();
        storedKey = version.key();
    }

    /**
     * Adds version 0 of a new job, which entry {@code index} writes, with the evaluation at ordinal {@code evaluation}.
     */
    public void createFirst(Job spec, long specHash, long submitTimeMs, long index, int evaluation) {
        select(spec.key());
        JobRow.splitFirst(specHash, submitTimeMs, index, evaluation, cells);
        specBefore = null;
        storedKey = spec.key();
        write(spec);
    }

    /** Stores a slot that was derived from {@link #slotOf}. */
    public void put(JobSlot slot) {
        flush();
        select(slot.key());
        beginDraft();
        draft = JobRow.split(slot, hashOf(slot), cells);
    }

    /** Stores a slot that differs from the stored one only in its rows in other tables. */
    public void putRows(JobSlot slot) {
        flush();
        select(slot.key());
        long hash = beginDraft();
        draft = JobRow.split(slot, hash, cells);
    }

    /** Removes the job if its slot is empty. */
    public void removeIfEmpty(JobKey key) {
        JobRow row = find(key);
        if (row != null && row.spec() == null && row.slot().isEmpty()) {
            sizes.replace(table.rows().at(ordinal), null);
            table.remove(ordinal);
            ordinal = Rows.ABSENT;
        }
    }

    /** Changes the current version as {@link JobVersion#withPlacementIndex} does; returns false if there is none. */
    public boolean putPlacementIndex(JobKey key, long placementIndex) {
        if (draftPlain(key)) {
            JobRow.putPlacementIndex(placementIndex, cells);
            return true;
        }
        JobSlot slot = slotOf(key);
        JobVersion current = slot.current();
        if (current != null) {
            put(slot.with(current.withPlacementIndex(placementIndex), _ -> true));
        }
        return current != null;
    }

    /** Adds the {@code count} allocations from ordinal {@code first} on to the job. */
    public void addAllocations(JobKey key, int first, int count) {
        select(key);
        if (addedCount > 0 && firstAdded + addedCount != first) {
            flush();
        }
        firstAdded = first - addedCount;
        addedCount += count;
    }

    public void addEvaluation(JobKey key, int evaluation) {
        if (!draftPlain(key) || !JobRow.extend(JobRow.EVALUATIONS, evaluation, 1, cells)) {
            putRows(slotOf(key).withEvaluation(evaluation));
        }
    }

    public void addDeployment(JobKey key, int deployment) {
        if (!draftPlain(key) || !JobRow.extend(JobRow.DEPLOYMENTS, deployment, 1, cells)) {
            putRows(slotOf(key).withDeployment(deployment));
        }
    }

    /** Chooses whether a plain version is hashed as columns, or as a record. A change costs O(rows). */
    public void hashColumns(boolean isWanted) {
        if (hashesColumns != isWanted) {
            Rows<Object> rows = rows();
            hashesColumns = isWanted;
            hashSum = 0;
            isReaderStale = true;
            rows.forEachOrdinal(this::rehash);
        }
    }

    private void rehash(int row) {
        JobSlot slot = reader.at(table.rows(), row).slot();
        long hash = hashOf(slot);
        hashSum += hash;
        if (JobRow.split(slot, hash, cells) instanceof JobSlot) {
            table.replace(row, slot, cells, false);
        }
    }

    /**
     * Ends the batch: rows, index and children may then be shared with readers. Returns whether it has written a job
     * that is or was periodic.
     */
    public boolean endBatch() {
        flush();
        table.endBatch();
        lookups.endBatch();
        boolean hasPeriodic = hasWrittenPeriodic;
        hasWrittenPeriodic = false;
        return hasPeriodic;
    }

    /** The hash of {@code slot} if plain versions are hashed as columns. */
    static long hashAsColumns(JobSlot slot, Cells scratch) {
        JobVersion version = JobRow.plainVersionOf(slot);
        if (version == null) {
            return RowHash.of(slot);
        }
        JobRow.split(version, scratch);
        return JobRow.hashOf(slot.key(), scratch);
    }

    /** The hash of {@code slot}. Overwrites {@link #cells}. */
    private long hashOf(JobSlot slot) {
        return hashesColumns ? hashAsColumns(slot, cells) : RowHash.of(slot);
    }

    @SuppressWarnings("ReferenceEquality") // Another object only costs a comparison.
    private void select(JobKey key) {
        if (key != selected && key != storedKey) {
            lookUp(key);
        }
    }

    private void lookUp(JobKey key) {
        if (key.hashCode() != selectedHash || !key.equals(selected)) { // Ids differ in their last characters.
            selectedHash = key.hashCode();
            flush();
            int next = ordinal + 1;
            Object guess = isInOrder ? table.rows().orNull(next) : null;
            ordinal = guess != null && JobRow.keyOf(guess).equals(key) ? next : index.find(key, table.rows());
            isInOrder = ordinal == next;
            isReaderStale = true;
            storedKey = ordinal == Rows.ABSENT ? key : stored().key();
        }
        selected = key;
    }

    /** The selected row as the table has it. */
    private JobRow stored() {
        if (isReaderStale) {
            reader.at(table.rows(), ordinal);
            isReaderStale = false;
        }
        return reader;
    }

    /** Selects the job and, if its row is plain, makes it the draft. */
    private boolean draftPlain(JobKey key) {
        select(key);
        if (draft == null && ordinal != Rows.ABSENT && stored().isPlain()) {
            beginDraft();
        }
        return draft instanceof Job;
    }

    /** Makes the selected row, if there is one, the draft. Returns its hash, which leaves the sum until the flush. */
    private long beginDraft() {
        draft = ordinal == Rows.ABSENT ? null : stored().copyTo(cells);
        specBefore = JobRow.specOf(draft);
        long hash = draft == null ? 0 : storedHash(draft);
        hashSum -= hash;
        return hash;
    }

    /** The hash of the selected row, which has this object and {@link #cells} in the table. */
    private long storedHash(Object object) {
        if (!(object instanceof Job spec)) {
            return JobRow.slotHashIn(cells);
        }
        return hashesColumns ? JobRow.hashOf(spec.key(), cells) : RowHash.of(stored().slot());
    }

    private void flush() {
        if (addedCount > 0) {
            draftAllocations(Objects.requireNonNull(selected));
        }
        if (draft != null) {
            write(draft);
        }
    }

    private void draftAllocations(JobKey key) {
        int count = addedCount;
        addedCount = 0;
        if (!draftPlain(key) || !JobRow.extend(JobRow.ALLOCATIONS, firstAdded, count, cells)) {
            putRows(slotOf(key).withAllocations(firstAdded, count));
        }
    }

    private static boolean isPeriodic(@Nullable Job spec) {
        return spec != null && spec.lineage().periodic() != null;
    }

    private void write(Object object) {
        draft = null;
        if (ordinal == Rows.ABSENT) {
            sizes.replace(null, object);
            ordinal = table.append(0, table.rows().ordinalCount(), object, cells, false);
            index = index.add(JobRow.keyOf(object), ordinal, table.rows());
        } else {
            sizes.replace(table.rows().at(ordinal), object);
            table.replace(ordinal, object, cells, false);
        }
        isReaderStale = true;
        hashSum += storedHash(object);
        Job spec = JobRow.specOf(object);
        hasWrittenPeriodic |= isPeriodic(specBefore) || isPeriodic(spec);
        if (JobLookups.isIndexed(specBefore) || JobLookups.isIndexed(spec)) {
            lookups.onWrite(ordinal, specBefore, table.rows());
        }
    }
}
