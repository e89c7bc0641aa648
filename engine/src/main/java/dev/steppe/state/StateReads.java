package dev.steppe.state;

import dev.steppe.base.Internal;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.ReportMessages;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.retention.Past;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.time.LogShift;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Page;
import dev.steppe.state.page.Rows;
import dev.steppe.state.page.SparseColumn;
import dev.steppe.state.table.AllocationRow;
import dev.steppe.state.table.AllocationShape;
import dev.steppe.state.table.ChildRows;
import dev.steppe.state.table.EvaluationRow;
import dev.steppe.state.table.JobRow;
import dev.steppe.state.table.KeyValueRows;
import dev.steppe.state.table.NodeColumns;
import dev.steppe.state.table.NodeRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Look-ups shared by published views and the running transaction. They return null for unknown ids; lists and
 * iterations have a defined order. Allocations, most evaluations and most job versions are stored as columns, so a call
 * that returns one creates its record.
 */
public abstract sealed class StateReads implements VerifyView permits StateView, StateTx {
    abstract NodeRows nodeRows();

    /** The row of the job, valid until the next read or write; null if the job is unknown. */
    abstract @Nullable JobRow jobRow(JobKey key);

    abstract Rows<Object> jobRows();

    abstract ChildRows childRows();

    abstract Rows<AllocationShape> allocations();

    abstract Rows<Object> evaluations();

    abstract Rows<Deployment> deployments();

    abstract Settings settings();

    abstract KeyValueRows keyValueRows();

    abstract SparseColumn<TaskStatesRow> taskStateColumn();

    /** The number of values in {@link #taskStateColumn}. */
    abstract int taskStateCount();

    /** The number of key-value rows with task states, which levels below 4 have written. */
    abstract int taskStateKeyCount();

    abstract SparseColumn<Fields> allocationFieldColumn();

    /** The number of values in {@link #allocationFieldColumn}. */
    abstract int allocationFieldCount();

    abstract QuotaAccounts quotaAccounts();

    /** The apply level, which determines the {@linkplain ApplyRule rules} that apply follows. */
    public final int level() {
        return settings().level();
    }

    @Override
    public final boolean follows(ApplyRule rule) {
        return rule.holdsAt(settings().level());
    }

    /** By how much indexes, terms and log times of this state are ahead of those of Raft. */
    public final LogShift shift() {
        return settings().shift();
    }

    @Override
    public final SchedulerConfig config() {
        SchedulerConfig config = settings().config();
        return config == null ? SchedulerConfig.DEFAULT : config;
    }

    /** Stored node pools, ordered by name. May lack {@code default} and {@code all}, which always exist. */
    public final List<NodePool> pools() {
        return List.copyOf(settings().pools().values());
    }

    /** Whether {@link #pools} has a pool with this name. */
    @Internal
    public final boolean isPoolStored(String name) {
        return settings().pools().containsKey(name);
    }

    @Override
    public final NodePool pool(String name) {
        NodePool pool = settings().pools().get(name);
        return pool == null ? NodePool.of(name) : pool;
    }

    @Override
    public final List<Volume> volumes() {
        return List.copyOf(settings().volumes().values());
    }

    /** Whether any volume is registered. Unlike {@link #volumes}, O(1). */
    public final boolean hasVolumes() {
        return !settings().volumes().isEmpty();
    }

    @Override
    public final @Nullable Volume volume(String namespace, String id) {
        return settings().volumes().get(new Settings.VolumeKey(namespace, id));
    }

    /** Whether a quota limits any namespace. */
    public final boolean hasQuotas() {
        return !quotaAccounts().isEmpty() && follows(ApplyRule.QUOTAS_LIMIT_NAMESPACES);
    }

    @Override
    public final @Nullable String quotaOf(String namespace) {
        return hasQuotas() ? quotaAccounts().quotaOf(namespace) : null;
    }

    @Override
    public final Usage quotaUsage(String quota) {
        return quotaAccounts().usageOf(quota);
    }

    @Override
    public final @Nullable KeyValue keyValue(String key) {
        return keyValueRows().get(key);
    }

    /**
     * Values whose keys begin with {@code prefix}, ordered by the code points of their keys.
     *
     * @param afterKey only keys above this one, to go on after a page; empty = from the first
     * @param limit most values that are returned
     */
    public final List<KeyValue> keyValues(String prefix, String afterKey, int limit) {
        return keyValueRows().list(prefix, afterKey, limit);
    }

    /** The log entry that last wrote or deleted a value; 0 = none did. */
    public final long keyValuesIndex() {
        return keyValueRows().lastIndex();
    }

    /** The states of the allocation's tasks, whichever level has stored them; null if it has none. Decodes nothing. */
    public final @Nullable TaskStatesRow taskStates(AllocationId id) {
        int ordinal = taskStateCount() == 0 ? Rows.ABSENT : allocations().find(id.term(), id.sequence());
        TaskStatesRow row = ordinal == Rows.ABSENT ? null : taskStateColumn().at(ordinal);
        KeyValue json = row != null || taskStateKeyCount() == 0 ? null : keyValue(TaskStateKeys.of(id));
        return json == null
                ? row
                : new TaskStatesRow(PackedTaskStates.verbatim(json.value()), json.createIndex(), json.modifyIndex());
    }

    /**
     * The task states of the current allocation of a cursor, which may be of any view. Needs no search if that view is
     * close to this view.
     */
    @Internal
    public final @Nullable TaskStatesRow taskStatesOf(AllocationCursor row) {
        if (taskStateKeyCount() > 0 || !(row instanceof StoredCursor stored)) {
            return taskStates(row.id());
        }
        int ordinal = taskStateCount() == 0 ? Rows.ABSENT : stored.ordinalIn(allocations());
        return ordinal == Rows.ABSENT ? null : taskStateColumn().at(ordinal);
    }

    /** False only if no allocation has {@link #taskStates}. O(1). */
    public final boolean hasTaskStates() {
        return taskStateCount() > 0 || taskStateKeyCount() > 0;
    }

    /**
     * Visits the allocations that have {@link #taskStates}; those whose states an earlier level stored come last, and
     * may no longer exist.
     */
    public final void forEachWithTaskStates(Consumer<AllocationId> visitor) {
        forEachInTaskStateColumn((id, row) -> visitor.accept(id));
        for (KeyValue json : keyValues(TaskStateKeys.PREFIX, "", taskStateKeyCount())) {
            AllocationId id = TaskStateKeys.allocationOf(json.key());
            if (id != null) {
                visitor.accept(id);
            }
        }
    }

    final void forEachInTaskStateColumn(BiConsumer<AllocationId, TaskStatesRow> visitor) {
        forEachValue(taskStateColumn(), taskStateCount(), visitor);
    }

    final void forEachWithFields(BiConsumer<AllocationId, Fields> visitor) {
        forEachValue(allocationFieldColumn(), allocationFieldCount(), visitor);
    }

    private <T> void forEachValue(SparseColumn<T> column, int valueCount, BiConsumer<AllocationId, T> visitor) {
        if (valueCount > 0) {
            allocations().forEachOrdinal(ordinal -> {
                T value = column.at(ordinal);
                if (value != null) {
                    visitor.accept(cursorAt(ordinal).id(), value);
                }
            });
        }
    }

    /** The allocation's {@link AllocationFields}; none if it does not exist. Allocates nothing. */
    @Internal
    @Override
    public final Fields allocationFields(AllocationId id) {
        int ordinal = allocationFieldCount() == 0 ? Rows.ABSENT : allocations().find(id.term(), id.sequence());
        Fields fields = ordinal == Rows.ABSENT ? null : allocationFieldColumn().at(ordinal);
        return fields == null ? Fields.NONE : fields;
    }

    /** Whether, by its last report, a check of the allocation fails or a task awaits its restart. Allocates nothing. */
    @Internal
    public final boolean isFailing(AllocationId id) {
        return allocationFields(id).get(AllocationFields.FAILING);
    }

    /**
     * False only if no allocation {@link #isFailing}. In most regions, this saves reports from creating the id of a
     * row.
     */
    @Internal
    public final boolean hasAllocationFields() {
        return allocationFieldCount() > 0;
    }

    /** The last message that was reported for the allocation, whichever level has stored it; empty if there is none. */
    @Internal
    public final String reportMessage(AllocationId id) {
        String message = allocationFields(id).get(AllocationFields.MESSAGE);
        KeyValue older = message.isEmpty() ? keyValue(ReportMessages.KEY_PREFIX + id) : null;
        return older == null ? message : older.value().text();
    }

    /** Name of a computed class: {@code v1:} and 16 hexadecimal digits; the same in every region and every release. */
    public final String className(int nodeClass) {
        return nodeRows().classAt(nodeClass).name();
    }

    @Override
    public final int nodeCount() {
        return nodeRows().nodeCount();
    }

    /** Whether any node is in the pool. */
    public final boolean hasNodeIn(String pool) {
        return nodeRows().hasNodeIn(pool);
    }

    @Override
    public final @Nullable NodeRow node(String nodeId) {
        return nodeRows().node(nodeId);
    }

    /** The node with this ordinal; never null below {@link NodeColumns#nodeCount()}. */
    public final NodeRow nodeAt(int ordinal) {
        return nodeRows().at(ordinal);
    }

    /** Capacity and usage of all nodes by ordinal, for the scans of placement. */
    public final NodeColumns nodes() {
        return nodeRows();
    }

    @Override
    public final int freeCpuMhz(int nodeOrdinal) {
        return nodeRows().pageOf(nodeOrdinal).freeCpuMhz(Page.placeOf(nodeOrdinal));
    }

    @Override
    public final int freeMemoryMb(int nodeOrdinal) {
        return nodeRows().pageOf(nodeOrdinal).freeMemoryMb(Page.placeOf(nodeOrdinal));
    }

    @Override
    public final int freeDiskMb(int nodeOrdinal) {
        return nodeRows().pageOf(nodeOrdinal).freeDiskMb(Page.placeOf(nodeOrdinal));
    }

    /** Number of live allocations on the node. */
    public final int liveCountOn(int nodeOrdinal) {
        return nodeRows().pageOf(nodeOrdinal).live(Page.placeOf(nodeOrdinal)).rowCount();
    }

    /** Whether {@link #liveAllocationsOn} would return these allocations, unchanged. Only embedders call it. */
    public final boolean areLiveOn(int nodeOrdinal, Allocation[] rows) {
        return liveCountOn(nodeOrdinal) == rows.length
                && liveAllocationsOn(nodeOrdinal).equals(Arrays.asList(rows));
    }

    /** A token whose identity changes as soon as the node's set of live allocations changes, or the state is loaded. */
    public final Object liveMarkOn(int nodeOrdinal) {
        return liveOn(nodeOrdinal);
    }

    @Override
    public final List<Allocation> liveAllocationsOn(int nodeOrdinal) {
        return records(liveOn(nodeOrdinal));
    }

    @Override
    public final AllocationCursor liveCursorOn(int nodeOrdinal) {
        return new StoredCursor(allocations(), liveOn(nodeOrdinal));
    }

    private OrdinalRun liveOn(int nodeOrdinal) {
        return nodeRows().pageOf(nodeOrdinal).live(Page.placeOf(nodeOrdinal));
    }

    @Override
    public final List<Allocation> shuttingDownOn(int nodeOrdinal) {
        OrdinalRun run = holdersOn(nodeOrdinal);
        return run.rowCount() == 0 ? List.of() : records(run);
    }

    @Override
    public final AllocationCursor shuttingDownCursorOn(int nodeOrdinal) {
        return new StoredCursor(allocations(), holdersOn(nodeOrdinal));
    }

    /**
     * The allocations that were stopped before their client reported them, ordered by id. They hold nothing, but the
     * client may have started them, and has yet to report their end.
     */
    public final List<Allocation> withdrawnOn(int nodeOrdinal) {
        OrdinalRun run = nodeRows().pageOf(nodeOrdinal).withdrawn(Page.placeOf(nodeOrdinal));
        return run.rowCount() == 0 ? List.of() : records(run);
    }

    /** The number of allocations that are shutting down on all nodes. Reads one number for each page of nodes. */
    public final int shuttingDownCount() {
        int count = 0;
        for (int first = 0; first < nodeCount(); first += Page.ROWS) {
            count += nodeRows().pageOf(first).shuttingDownCount();
        }
        return follows(ApplyRule.HELD_UNTIL_ENDED) ? count : 0;
    }

    @Override
    public final void forEachShuttingDown(Consumer<AllocationCursor> visitor) {
        for (int first = 0; first < nodeCount(); first += Page.ROWS) {
            int end = nodeRows().pageOf(first).shuttingDownCount() == 0 ? 0 : Math.min(nodeCount(), first + Page.ROWS);
            for (int ordinal = first; ordinal < end; ordinal++) {
                if (holdersOn(ordinal).rowCount() > 0) {
                    visitor.accept(shuttingDownCursorOn(ordinal));
                }
            }
        }
    }

    /** The allocations that are shutting down on the node, if they keep their resources at this level. */
    private OrdinalRun holdersOn(int nodeOrdinal) {
        OrdinalRun run = nodeRows().pageOf(nodeOrdinal).shuttingDown(Page.placeOf(nodeOrdinal));
        return run.rowCount() == 0 || follows(ApplyRule.HELD_UNTIL_ENDED) ? run : OrdinalRun.EMPTY;
    }

    @Override
    public final @Nullable JobVersion job(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? null : job.current();
    }

    @Override
    public final @Nullable JobVersion jobVersion(JobKey key, long version) {
        JobRow job = jobRow(key);
        return job == null ? null : job.version(version);
    }

    @Override
    public final @Nullable JobVersion jobVersion(JobKey key, long createIndex, long version) {
        JobRow job = jobRow(key);
        return job == null ? null : job.version(createIndex, version);
    }

    /** The last entry that wrote the job's specification; 0 if there is no such job. Creates no record. */
    @Internal
    public final long jobModifyIndexOf(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? 0 : job.jobModifyIndex();
    }

    /** Stored versions of the job, newest first; the first one is current. */
    public final List<JobVersion> jobVersions(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? List.of() : job.history();
    }

    @Override
    public final @Nullable JobVersion stableVersion(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? null : job.stable();
    }

    /** The staged version of the job, or null. */
    public final @Nullable StagedSpec staged(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? null : job.staged();
    }

    /** Log times of old entries and the highest removed allocation id. */
    public final Past past() {
        return settings().past();
    }

    /** The latest launch time of a periodic job that was launched or skipped, Unix milliseconds; 0 = none. */
    public final long lastLaunchMs(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? 0 : job.lastLaunchMs();
    }

    /**
     * Whether the state has an allocation of the job that was placed by an entry of ({@code afterIndex},
     * {@code toIndex}].
     */
    public final boolean isPlacedBetween(JobKey key, long afterIndex, long toIndex) {
        OrdinalRun run = allocationRunOf(key);
        AllocationRow row = new AllocationRow(allocations());
        int from = 0;
        int to = run.rowCount(); // ids ascend with the log index
        while (from < to) {
            int middle = (from + to) >>> 1;
            row.seek(run.at(middle));
            if (row.createIndex() <= afterIndex) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        if (from == run.rowCount()) {
            return false;
        }
        row.seek(run.at(from));
        return row.createIndex() <= toIndex;
    }

    /** The current versions of the jobs that name {@code parent}, which need not exist, in no defined order. */
    public final List<JobVersion> childrenOf(JobKey parent) {
        return childRows().of(parent, jobRows());
    }

    /** Visits the current version of every job, ordered by key. Sorts all keys on each call: not for hot paths. */
    public final void forEachJob(Consumer<JobVersion> visitor) {
        forEachJob(spec -> true, visitor);
    }

    /**
     * Visits the current versions whose specification {@code isWanted} accepts, ordered by key. The other jobs cost no
     * record and no sorting.
     */
    public final void forEachJob(Predicate<Job> isWanted, Consumer<JobVersion> visitor) {
        List<JobVersion> rows = new ArrayList<>();
        forEachJobRow(job -> {
            Job spec = job.spec();
            if (spec != null && isWanted.test(spec)) {
                rows.add(job.current());
            }
        });
        rows.sort((left, right) -> left.key().compareTo(right.key()));
        rows.forEach(visitor);
    }

    /** Visits the keys of the jobs that have a version and a deployment, ordered. */
    public final void forEachDeployedJob(Consumer<JobKey> visitor) {
        List<JobKey> keys = new ArrayList<>();
        forEachJobRow(job -> {
            if (job.deployments().rowCount() > 0 && job.spec() != null) {
                keys.add(job.key());
            }
        });
        keys.sort(null);
        keys.forEach(visitor);
    }

    /** Visits the row of every job, in order of appearance. */
    final void forEachJobRow(Consumer<JobRow> visitor) {
        Rows<Object> rows = jobRows();
        JobRow row = new JobRow(rows);
        rows.forEachOrdinal(ordinal -> visitor.accept(row.at(rows, ordinal)));
    }

    @Override
    public final @Nullable Allocation allocation(AllocationId id) {
        int ordinal = allocations().find(id.term(), id.sequence());
        return ordinal == Rows.ABSENT ? null : allocationAt(ordinal);
    }

    /** A cursor that is positioned at the allocation and has no other row; null if there is no such allocation. */
    public final @Nullable AllocationCursor cursorAt(AllocationId id) {
        int ordinal = allocations().find(id.term(), id.sequence());
        return ordinal == Rows.ABSENT ? null : cursorAt(ordinal);
    }

    final AllocationCursor cursorAt(int ordinal) {
        StoredCursor cursor = new StoredCursor(allocations(), OrdinalRun.EMPTY);
        cursor.seek(ordinal);
        return cursor;
    }

    final Allocation allocationAt(int ordinal) {
        AllocationRow row = new AllocationRow(allocations());
        row.seek(ordinal);
        return row.record();
    }

    /** Visits every live allocation, ordered by id. */
    final void forEachLiveAllocation(Consumer<AllocationCursor> visitor) {
        StoredCursor row = new StoredCursor(allocations(), OrdinalRun.EMPTY);
        allocations().forEachOpenOrdinal(ordinal -> {
            row.seek(ordinal);
            visitor.accept(row);
        });
    }

    @Override
    public final List<Allocation> allocationsOfJob(JobKey key) {
        OrdinalRun run = allocationRunOf(key);
        return run.rowCount() == 0 ? List.of() : records(run);
    }

    @Override
    public final AllocationCursor cursorOfJob(JobKey key) {
        return new StoredCursor(allocations(), allocationRunOf(key));
    }

    final OrdinalRun allocationRunOf(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? OrdinalRun.EMPTY : job.allocations();
    }

    @Override
    public final int allocationCountOf(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? 0 : job.allocations().rowCount();
    }

    /** Whether the state has neither allocations nor deployments of the job. */
    public final boolean isUnplaced(JobKey key) {
        JobRow job = jobRow(key);
        return job == null
                || (job.allocations().rowCount() == 0 && job.deployments().rowCount() == 0);
    }

    /** The current version of a job that {@link #isUnplaced} and has just one open evaluation; null for any other. */
    public final @Nullable JobVersion unplacedJobWithOneEvaluation(JobKey key) {
        JobRow job = jobRow(key);
        if (job == null || job.allocations().rowCount() > 0 || job.deployments().rowCount() > 0) {
            return null;
        }
        OrdinalRun run = job.evaluations();
        int first = evaluations().nextOpenPlace(run, 0);
        return first != Rows.ABSENT && evaluations().nextOpenPlace(run, first + 1) == Rows.ABSENT
                ? job.current()
                : null;
    }

    /** The number of the job's allocations that {@code filter} accepts; the filter must not move the cursor. */
    public final int countOfJob(JobKey key, Predicate<AllocationCursor> filter) {
        int count = 0;
        for (AllocationCursor cursor = cursorOfJob(key); cursor.next(); ) {
            count += filter.test(cursor) ? 1 : 0;
        }
        return count;
    }

    private List<Allocation> records(OrdinalRun run) {
        List<Allocation> records = new ArrayList<>(run.rowCount());
        AllocationRow row = new AllocationRow(allocations());
        for (int i = 0; i < run.rowCount(); i++) {
            row.seek(run.at(i));
            records.add(row.record());
        }
        return records;
    }

    @Override
    public final @Nullable Evaluation evaluation(long evalId) {
        int ordinal = evaluations().find(0, evalId);
        return ordinal == Rows.ABSENT ? null : evaluationAt(ordinal).record();
    }

    /** The row of the evaluation at {@code ordinal}, which must exist. */
    final EvaluationRow evaluationAt(int ordinal) {
        EvaluationRow row = new EvaluationRow(evaluations());
        row.seek(ordinal);
        return row;
    }

    /** Evaluations of the job, ordered by id. */
    public final List<Evaluation> evaluationsOfJob(JobKey key) {
        JobRow job = jobRow(key);
        return job == null
                ? List.of()
                : list(job.evaluations(), ordinal -> evaluationAt(ordinal).record());
    }

    /** The job's newest evaluation; null if it has none. */
    public final @Nullable Evaluation lastEvaluationOf(JobKey key) {
        JobRow job = jobRow(key);
        OrdinalRun run = job == null ? OrdinalRun.EMPTY : job.evaluations();
        return run.rowCount() == 0
                ? null
                : evaluationAt(run.at(run.rowCount() - 1)).record();
    }

    /** The job's PENDING and BLOCKED evaluations, ordered by id. Does not read the evaluations that have ended. */
    @Internal
    public final List<Evaluation> openEvaluationsOf(JobKey key) {
        JobRow job = jobRow(key);
        OrdinalRun run = job == null ? OrdinalRun.EMPTY : job.evaluations();
        Rows<Object> rows = evaluations();
        List<Evaluation> open = new ArrayList<>(1);
        for (int at = rows.nextOpenPlace(run, 0); at != Rows.ABSENT; at = rows.nextOpenPlace(run, at + 1)) {
            open.add(evaluationAt(run.at(at)).record());
        }
        return open;
    }

    /** The job's first BLOCKED evaluation; null if it has none. Does not read the evaluations that have ended. */
    public final @Nullable Evaluation blockedEvaluationOf(JobKey key) {
        JobRow job = jobRow(key);
        OrdinalRun run = job == null ? OrdinalRun.EMPTY : job.evaluations();
        Rows<Object> rows = evaluations();
        for (int at = rows.nextOpenPlace(run, 0); at != Rows.ABSENT; at = rows.nextOpenPlace(run, at + 1)) {
            Evaluation open = evaluationAt(run.at(at)).record();
            if (open.status() == Evaluation.Status.BLOCKED) {
                return open;
            }
        }
        return null;
    }

    /**
     * Whether the job has a live allocation or a PENDING or BLOCKED evaluation. Reads one bit for each row of the job.
     */
    public final boolean isUnderWay(JobKey key) {
        JobRow job = jobRow(key);
        return job != null && isUnderWay(job);
    }

    final boolean isUnderWay(JobRow job) {
        return isAnyOpen(job.evaluations(), evaluations()) || isAnyOpen(job.allocations(), allocations());
    }

    /** How many allocations and evaluations the job has. Reads none of them. */
    @Internal
    public final int rowCountOf(JobKey key) {
        JobRow job = jobRow(key);
        return job == null
                ? 0
                : job.allocations().rowCount() + job.evaluations().rowCount();
    }

    /**
     * Whether the job is not {@linkplain #isUnderWay under way}, has no staged version, and has no allocation,
     * evaluation or deployment that changed after the entry {@code index}. Creates no records.
     */
    @Internal
    public final boolean isIdleSince(JobKey key, long index) {
        JobRow job = jobRow(key);
        return job == null || (!isUnderWay(job) && job.staged() == null && lastRowIndexOf(job) <= index);
    }

    private long lastRowIndexOf(JobRow job) {
        long lastIndex = 0;
        for (AllocationCursor row = new StoredCursor(allocations(), job.allocations()); row.next(); ) {
            lastIndex = Math.max(lastIndex, row.modifyIndex());
        }
        OrdinalRun evaluations = job.evaluations();
        for (int i = 0; i < evaluations.rowCount(); i++) {
            lastIndex = Math.max(lastIndex, evaluationAt(evaluations.at(i)).modifyIndex());
        }
        OrdinalRun deployments = job.deployments();
        for (int i = 0; i < deployments.rowCount(); i++) {
            lastIndex = Math.max(lastIndex, deployments().at(deployments.at(i)).modifyIndex());
        }
        return lastIndex;
    }

    /**
     * Whether a sysbatch job has finished, so that nodes which join later do not run it: it has placed allocations, and
     * none is live or waiting. A launch of a periodic job that found no node is over when the next launch has taken
     * place.
     */
    public final boolean isRunOver(JobVersion job) {
        if (job.spec().type() != JobType.SYSBATCH
                || !follows(ApplyRule.ENDED_RUNS_STAY_ENDED)
                || isUnderWay(job.key())) {
            return false;
        }
        Lineage lineage = job.spec().lineage();
        boolean isMissedLaunch = !lineage.parentId().isEmpty()
                && !lineage.dispatched()
                && lastLaunchMs(new JobKey(job.key().namespace(), lineage.parentId())) != job.submitTimeMs();
        return job.indexes().placementIndex() > job.indexes().jobModifyIndex() || isMissedLaunch;
    }

    /** Whether the state knows any job, with or without a version. */
    public final boolean hasJobs() {
        return jobRows().rowCount() > 0;
    }

    private static boolean isAnyOpen(OrdinalRun run, Rows<?> rows) {
        for (int i = run.rowCount() - 1; i >= 0; i--) { // the youngest rows are the most likely
            if (rows.isOpen(run.at(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether any evaluation is PENDING or BLOCKED. */
    public final boolean hasOpenEvaluations() {
        return evaluations().hasOpen();
    }

    /** Visits every PENDING or BLOCKED evaluation, ordered by id. */
    public final void forEachOpenEvaluation(Consumer<Evaluation> visitor) {
        evaluations()
                .forEachOpenOrdinal(
                        ordinal -> visitor.accept(evaluationAt(ordinal).record()));
    }

    @Override
    public final @Nullable Deployment deployment(long deploymentId) {
        int ordinal = deployments().find(0, deploymentId);
        return ordinal == Rows.ABSENT ? null : deployments().at(ordinal);
    }

    @Override
    public final List<Deployment> deploymentsOfJob(JobKey key) {
        JobRow job = jobRow(key);
        return job == null ? List.of() : list(job.deployments(), deployments()::at);
    }

    /** Visits every non-terminal deployment, ordered by id. */
    public final void forEachOpenDeployment(Consumer<Deployment> visitor) {
        deployments().forEachOpen(visitor);
    }

    @SuppressWarnings("MixedMutabilityReturnType") // Existing callers may sort it; an empty list must not allocate.
    private static <T> List<T> list(OrdinalRun run, IntFunction<T> rowAt) {
        if (run.rowCount() == 0) {
            return List.of();
        }
        List<T> rows = new ArrayList<>(run.rowCount());
        for (int i = 0; i < run.rowCount(); i++) {
            rows.add(rowAt.apply(run.at(i)));
        }
        return rows;
    }

    /** The named amounts that the node has for allocations. */
    @Internal
    public final NamedAmounts amountsOf(int nodeOrdinal) {
        return nodeRows().pageOf(nodeOrdinal).amounts(Page.placeOf(nodeOrdinal));
    }

    @Override
    public final NamedAmounts freeAmounts(int nodeOrdinal) {
        return nodeRows().pageOf(nodeOrdinal).freeAmounts(Page.placeOf(nodeOrdinal));
    }
}
