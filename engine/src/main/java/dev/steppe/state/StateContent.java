package dev.steppe.state;

import dev.steppe.base.Internal;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.retention.Past;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Page;
import dev.steppe.state.page.RowRanks;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.JobRow;
import dev.steppe.state.table.NodeClass;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All rows of one view, in the order in which {@link StateLoader} accepts them; everything else in a view is derived
 * from them. Ordinals of tables start at 0; tables from which rows were removed have gaps. Any thread, unless a method
 * says otherwise.
 */
public final class StateContent {
    /** No such row. */
    public static final int NONE = Rows.ABSENT;

    private final StateView view;
    private @Nullable RowRanks jobRanks;
    private @Nullable JobKey latestJob;
    private int latestJobPlace;

    StateContent(StateView view) {
        this.view = view;
    }

    /** The scheduler configuration; null if it was never set. */
    public @Nullable SchedulerConfig config() {
        return view.settings().config();
    }

    /** Log times of old entries and the highest removed allocation id. */
    public Past past() {
        return view.past();
    }

    /** Stored node pools, ordered by name. */
    public List<NodePool> pools() {
        return view.pools();
    }

    /** Volumes, ordered by namespace and id. */
    public List<Volume> volumes() {
        return view.volumes();
    }

    /** The key-value table, ordered by key. */
    public List<KeyValue> keyValues() {
        return view.keyValues("", "", Integer.MAX_VALUE);
    }

    /** Number of node classes. */
    public int nodeClassCount() {
        return view.nodeRows().classCount();
    }

    /** The class with number {@code number}. */
    public NodeClass nodeClassAt(int number) {
        return view.nodeRows().classAt(number);
    }

    /** Number of nodes. */
    public int nodeCount() {
        return view.nodeRows().nodeCount();
    }

    /** The node with ordinal {@code ordinal}. */
    public NodeRow nodeAt(int ordinal) {
        return view.nodeRows().at(ordinal);
    }

    /** Number of the class of node {@code ordinal}. */
    public int classOfNode(int ordinal) {
        return view.nodeRows().pageOf(ordinal).nodeClass()[Page.placeOf(ordinal)];
    }

    /** Ordinal of the node with that id; -1 if it no longer exists. */
    public int nodeOrdinal(String nodeId) {
        NodeRow node = view.node(nodeId);
        return node == null ? NONE : node.ordinal();
    }

    /** Number of job keys that the state knows, with or without a version. */
    public int jobCount() {
        return view.jobRows().rowCount();
    }

    /** Ordinal of the first job from {@code ordinal} on; {@link #NONE} if there is none. */
    public int jobFrom(int ordinal) {
        return view.jobRows().next(ordinal);
    }

    /** The key of job {@code ordinal}. */
    public JobKey jobKeyAt(int ordinal) {
        return view.jobAt(ordinal).key();
    }

    /**
     * Whether job {@code ordinal} is a batch job whose only allocation has succeeded, without an open evaluation. It
     * looks nothing up by a key, so it suits a scan of all jobs.
     */
    @Internal
    public boolean hasSucceededAtOnce(int ordinal) {
        JobRow row = view.jobAt(ordinal);
        JobVersion job = row.current();
        OrdinalRun allocations = row.allocations();
        if (job == null
                || job.spec().type() != JobType.BATCH
                || job.spec().totalCount() != 1
                || allocations.rowCount() != 1
                || view.evaluations().nextOpenPlace(row.evaluations(), 0) != Rows.ABSENT) {
            return false;
        }
        AllocationCursor only = allocationCursorAt(allocations.at(0));
        return only.origin().isOf(job) && only.status().endedAs(Allocation.Outcome.SUCCEEDED);
    }

    /**
     * A cheap first test for a scan of all jobs: false if the specification of job {@code ordinal} was written after
     * the entry {@code index}, or the job is {@linkplain StateReads#isUnderWay under way}.
     */
    @Internal
    public boolean mayBeIdleSince(int ordinal, long index) {
        JobRow row = view.jobAt(ordinal);
        return row.jobModifyIndex() <= index && !view.isUnderWay(row);
    }

    /** The stored versions of job {@code ordinal}, newest first. */
    public List<JobVersion> jobVersionsAt(int ordinal) {
        return view.jobAt(ordinal).versions();
    }

    /** The staged version of job {@code ordinal}, or null. */
    public @Nullable StagedSpec stagedAt(int ordinal) {
        return view.jobAt(ordinal).staged();
    }

    /** Number of jobs before the given one, which must exist. For one thread only. */
    public int jobPlace(JobKey key) {
        if (!key.equals(latestJob)) { // The rows of a job are mostly adjacent.
            RowRanks known = jobRanks == null ? new RowRanks(view.jobRows()) : jobRanks;
            jobRanks = known;
            latestJobPlace = known.of(view.jobOrdinal(key));
            latestJob = key;
        }
        return latestJobPlace;
    }

    /** Number of allocations. */
    public int allocationCount() {
        return view.allocations().rowCount();
    }

    /** Ordinal of the first allocation from {@code ordinal} on, in order of ids; {@link #NONE} if there is none. */
    public int allocationFrom(int ordinal) {
        return view.allocations().next(ordinal);
    }

    /** Allocation {@code ordinal}. */
    public Allocation allocationAt(int ordinal) {
        return view.allocationAt(ordinal);
    }

    /** A cursor that is positioned at allocation {@code ordinal} and has no other row. */
    public AllocationCursor allocationCursorAt(int ordinal) {
        return view.cursorAt(ordinal);
    }

    /** Number of evaluations. */
    public int evaluationCount() {
        return view.evaluations().rowCount();
    }

    /** Ordinal of the first evaluation from {@code ordinal} on, in order of ids; {@link #NONE} if there is none. */
    public int evaluationFrom(int ordinal) {
        return view.evaluations().next(ordinal);
    }

    /** Evaluation {@code ordinal}. */
    public Evaluation evaluationAt(int ordinal) {
        return view.evaluationAt(ordinal).record();
    }

    /** Evaluation {@code ordinal} without a record, for scans. */
    public EvaluationView evaluationViewAt(int ordinal) {
        return new StoredEvaluation(view.evaluations(), ordinal);
    }

    /** Number of deployments. */
    public int deploymentCount() {
        return view.deployments().rowCount();
    }

    /** Ordinal of the first deployment from {@code ordinal} on, in order of ids; {@link #NONE} if there is none. */
    public int deploymentFrom(int ordinal) {
        return view.deployments().next(ordinal);
    }

    /** Deployment {@code ordinal}. */
    public Deployment deploymentAt(int ordinal) {
        return view.deployments().at(ordinal);
    }
}
