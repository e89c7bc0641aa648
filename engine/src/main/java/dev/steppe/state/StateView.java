package dev.steppe.state;

import dev.steppe.base.Internal;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.time.Timeline;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.PageCopies;
import dev.steppe.state.page.Rows;
import dev.steppe.state.page.SparseColumn;
import dev.steppe.state.table.AllocationShape;
import dev.steppe.state.table.ChildRows;
import dev.steppe.state.table.JobIndex;
import dev.steppe.state.table.JobRow;
import dev.steppe.state.table.KeyValueRows;
import dev.steppe.state.table.NodeRows;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a region after entry {@link #index()}, with the journal of changes since the previous view. Immutable,
 * any thread. Created by {@link StateStore#commit} in O(changed rows).
 */
public final class StateView extends StateReads {
    private final long index;
    private final long logTimeMs;
    private final long stateHash;
    private final long nodeHash;
    private final long sizeBytes;
    private final Journal journal;
    private final PageCopies copies;
    private final NodeRows nodeRows;
    private final JobIndex jobOrdinals;
    private final Rows<Object> jobRows;
    private final ChildRows childRows;
    private final Rows<AllocationShape> allocations;
    private final long originChangeCount;
    private final Rows<Object> evaluations;
    private final Rows<Deployment> deployments;
    private final Settings settings;
    private final KeyValueRows keyValueRows;
    private final SparseColumn<TaskStatesRow> taskStateColumn;
    private final int taskStateCount;
    private final int taskStateKeyCount;
    private final SparseColumn<Fields> allocationFieldColumn;
    private final int allocationFieldCount;
    private final long allocationFieldBytes;
    private final QuotaAccounts quotaAccounts;
    private final NamedAmounts limitUsage;
    private final boolean hasGates;
    private final boolean hasMoves;
    private final Timeline timeline;
    private final TableIndexes tableIndexes;

    StateView(long index, long logTimeMs, Journal journal, StateTx tx, Timeline timeline) {
        this.timeline = timeline;
        this.index = index;
        this.logTimeMs = logTimeMs;
        this.journal = journal;
        tableIndexes = tx.tableIndexes.publish();
        copies = tx.copies();
        stateHash = tx.stateHash();
        nodeHash = tx.nodeHash();
        sizeBytes = tx.sizeBytes();
        nodeRows = tx.nodeRows();
        jobOrdinals = tx.jobs.index();
        jobRows = tx.jobRows();
        childRows = tx.childRows();
        allocations = tx.allocations();
        originChangeCount = tx.originChangeCount();
        evaluations = tx.evaluations();
        deployments = tx.deployments();
        settings = tx.publishedSettings();
        keyValueRows = tx.keyValueRows();
        taskStateColumn = tx.taskStateColumn();
        taskStateCount = tx.taskStateCount();
        taskStateKeyCount = tx.taskStateKeyCount();
        allocationFieldColumn = tx.allocationFieldColumn();
        allocationFieldCount = tx.allocationFieldCount();
        allocationFieldBytes = tx.allocationFieldBytes();
        quotaAccounts = tx.quotas.publish(tx);
        limitUsage = tx.limitUsage();
        hasGates = tx.hasGates();
        hasMoves = tx.hasMoves();
    }

    /** The part of {@link #sizeBytes} that the optional fields of allocations occupy, which are mostly messages. */
    @Internal
    public long allocationFieldBytes() {
        return allocationFieldBytes;
    }

    /** The index of the last entry that the view contains; 0 = empty. */
    public long index() {
        return index;
    }

    /**
     * How often an allocation has got another version or deployment, as by an update in place. Not part of the state:
     * it starts again when the state is loaded.
     */
    public long originChangeCount() {
        return originChangeCount;
    }

    /** Whether allocations exist that were placed for the job of {@code evaluation} while the evaluation was open. */
    public boolean hasAllocationsOf(Evaluation evaluation) {
        long untilIndex = evaluation.status().isTerminal() ? evaluation.modifyIndex() : index();
        return isPlacedBetween(evaluation.job(), evaluation.createIndex(), untilIndex);
    }

    /** {@link #evaluationsOfJob} in O(1): the list creates a record whenever it is read. */
    public List<Evaluation> evaluationsOnDemand(JobKey key) {
        JobRow job = jobRow(key);
        OrdinalRun run = job == null ? OrdinalRun.EMPTY : job.evaluations();
        return new AbstractList<>() {
            @Override
            public Evaluation get(int position) {
                return evaluationAt(run.at(position)).record();
            }

            @Override
            public int size() {
                return run.rowCount();
            }
        };
    }

    /** A cursor over the job's evaluations, which creates no records. */
    public EvaluationCursor evaluationCursorOf(JobKey key) {
        JobRow job = jobRow(key);
        return new EvaluationCursor(evaluations, job == null ? OrdinalRun.EMPTY : job.evaluations());
    }

    /** {@link #jobVersions} with the versions that are kept only because allocations run them. */
    public List<JobVersion> storedVersions(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? List.of() : job.versions();
    }

    /** Log time of that entry, milliseconds. */
    public long logTimeMs() {
        return logTimeMs;
    }

    /** When entries were written, by the wall clock. For people only, and no part of {@link #stateHash}. */
    public Timeline timeline() {
        return timeline;
    }

    /** Hash of all rows; equal states have equal hashes, however they were reached. O(1). */
    public long stateHash() {
        return stateHash;
    }

    /**
     * Hash of all node rows: registrations and status, not usage. Unchanged as long as no node is added, removed or
     * changed. O(1).
     */
    public long nodeHash() {
        return nodeHash;
    }

    /**
     * An estimate of the heap that a server needs for this state, including the allocations that jobs request and do
     * not have yet. Not part of the state: servers differ a little in what their rows share. O(1).
     */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** The last change of each table. */
    public TableIndexes tableIndexes() {
        return tableIndexes;
    }

    /** Rows changed since the previous view. */
    public Journal journal() {
        return journal;
    }

    /**
     * Copy-on-write cost of this view and all before it in this process: the difference between two views is the cost
     * of the later one. Starts again at 0 when the state is loaded, for instance from a snapshot.
     */
    public PageCopies copies() {
        return copies;
    }

    /** Number of jobs that the state knows, with or without a version; numbered from 0 in order of appearance. */
    public int jobCount() {
        return jobRows.rowCount();
    }

    /** The current versions of the jobs with numbers [{@code from}, {@code to}); jobs without a version are omitted. */
    public List<JobVersion> jobsBetween(int from, int to) {
        List<JobVersion> jobs = new ArrayList<>(to - from);
        JobRow row = new JobRow(jobRows);
        int end = jobRows.ordinalOf(to);
        for (int i = jobRows.next(jobRows.ordinalOf(from)); i != Rows.ABSENT && i < end; i = jobRows.next(i + 1)) {
            JobVersion job = row.at(jobRows, i).current();
            if (job != null) {
                jobs.add(job);
            }
        }
        return jobs;
    }

    /**
     * Whether the jobs with numbers [{@code from}, {@code to}) have the same versions as in {@code other}; false also
     * if that has fewer jobs. Costs one comparison for every 256 jobs, and one for each job in a page that changed.
     */
    public boolean hasSameJobs(StateView other, int from, int to) {
        if (jobRows == other.jobRows) {
            return true;
        }
        int first = jobRows.ordinalOf(from);
        int end = jobRows.ordinalOf(to);
        Cells scratch = new Cells();
        return other.jobRows.rowCount() >= to
                && first == other.jobRows.ordinalOf(from)
                && end == other.jobRows.ordinalOf(to)
                && jobRows.areAlike(
                        other.jobRows,
                        first,
                        end,
                        ordinal -> jobAt(ordinal).fingerprint(scratch)
                                == other.jobAt(ordinal).fingerprint(scratch));
    }

    /**
     * Whether scheduler configuration, node pools and volumes are the same objects as in {@code other}; if not, they
     * may still be equal. O(1).
     */
    @SuppressWarnings("ReferenceEquality") // A write replaces the settings object.
    public boolean sharesSettingsWith(StateView other) {
        return settings == other.settings;
    }

    /** All rows, for a snapshot. */
    public StateContent content() {
        return new StateContent(this);
    }

    @Override
    NodeRows nodeRows() {
        return nodeRows;
    }

    @Override
    @Nullable
    JobRow jobRow(JobKey key) {
        int ordinal = jobOrdinal(key);
        return ordinal == Rows.ABSENT ? null : jobAt(ordinal);
    }

    /** Ordinal of the job's row; {@link Rows#ABSENT} if the job is unknown. */
    int jobOrdinal(JobKey key) {
        return jobOrdinals.find(key, jobRows);
    }

    JobRow jobAt(int ordinal) {
        return new JobRow(jobRows).at(jobRows, ordinal);
    }

    @Override
    Rows<Object> jobRows() {
        return jobRows;
    }

    @Override
    ChildRows childRows() {
        return childRows;
    }

    @Override
    Rows<AllocationShape> allocations() {
        return allocations;
    }

    @Override
    Rows<Object> evaluations() {
        return evaluations;
    }

    @Override
    Rows<Deployment> deployments() {
        return deployments;
    }

    @Override
    Settings settings() {
        return settings;
    }

    @Override
    KeyValueRows keyValueRows() {
        return keyValueRows;
    }

    @Override
    SparseColumn<TaskStatesRow> taskStateColumn() {
        return taskStateColumn;
    }

    @Override
    int taskStateCount() {
        return taskStateCount;
    }

    @Override
    int taskStateKeyCount() {
        return taskStateKeyCount;
    }

    @Override
    SparseColumn<Fields> allocationFieldColumn() {
        return allocationFieldColumn;
    }

    @Override
    int allocationFieldCount() {
        return allocationFieldCount;
    }

    @Override
    QuotaAccounts quotaAccounts() {
        return quotaAccounts;
    }

    @Override
    public NamedAmounts limitUsage() {
        return limitUsage;
    }

    @Override
    public boolean hasGates() {
        return hasGates;
    }

    @Override
    public boolean hasMoves() {
        return hasMoves;
    }
}
