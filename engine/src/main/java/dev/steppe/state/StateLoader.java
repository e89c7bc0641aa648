package dev.steppe.state;

import dev.steppe.base.Invariant;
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
import dev.steppe.model.time.LogShift;
import dev.steppe.model.time.Timeline;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.table.JobSlot;
import dev.steppe.state.table.NodeClass;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a state from the rows of {@link StateContent}, table by table in the order of the methods here. Indexes,
 * usage and hashes are computed again. Owned by the apply agent; nothing is published before {@link StateStore#become}.
 * Inconsistent rows break an invariant.
 */
public final class StateLoader {
    private final StateTx tx = new StateTx();
    private Timeline timeline = Timeline.NONE;
    private @Nullable TableIndexes tableIndexes;

    /** A copy of the state with ordinals without gaps, as after a restore from a snapshot. Costs O(rows). */
    static StateLoader of(StateView view) {
        StateContent from = view.content();
        StateLoader loader = ofSettingsAndNodes(view);
        loader.putShift(view.shift());
        view.forEachJobRow(job -> loader.putJob(job.key(), job.versions(), job.staged(), job.lastLaunchMs()));
        view.allocations().forEachOrdinal(ordinal -> loader.putAllocation(from.allocationAt(ordinal)));
        view.forEachInTaskStateColumn(loader::putTaskStates);
        view.forEachWithFields(loader::putAllocationFields);
        view.evaluations().forEachOrdinal(ordinal -> loader.putEvaluation(from.evaluationAt(ordinal)));
        view.deployments().forEachOrdinal(ordinal -> loader.putDeployment(from.deploymentAt(ordinal)));
        from.keyValues().forEach(loader::putKeyValue);
        loader.putKeyValuesIndex(view.keyValuesIndex());
        loader.putTimeline(view.timeline());
        loader.putTableIndexes(view.tableIndexes());
        return loader;
    }

    /** See {@link StateStore#ofWorkUnderWay}. */
    static StateLoader ofWorkUnderWay(StateView view, Predicate<Evaluation> isKept) {
        BitSet jobs = new BitSet();
        Consumer<AllocationCursor> keepJob = row -> jobs.set(view.jobOrdinal(row.job()));
        view.forEachLiveAllocation(keepJob);
        view.forEachShuttingDown(rows -> {
            while (rows.next()) {
                keepJob.accept(rows);
            }
        });
        List<Evaluation> evaluations = new ArrayList<>();
        view.forEachOpenEvaluation(row -> {
            if (isKept.test(row)) {
                evaluations.add(row);
                jobs.set(view.jobOrdinal(row.job()));
            }
        });
        StateLoader loader = ofSettingsAndNodes(view);
        BitSet allocations = new BitSet();
        BitSet deployments = new BitSet();
        jobs.stream().mapToObj(view::jobAt).forEach(job -> {
            loader.putJob(job.key(), job.versions(), job.staged(), job.lastLaunchMs());
            addAll(job.allocations(), allocations);
            addAll(job.deployments(), deployments);
        });
        allocations.stream().mapToObj(view::allocationAt).forEach(row -> {
            loader.putAllocation(row);
            Fields fields = view.allocationFields(row.id());
            if (!fields.isEmpty()) {
                loader.putAllocationFields(row.id(), fields);
            }
        });
        evaluations.forEach(loader::putEvaluation);
        deployments.stream().mapToObj(view.deployments()::at).forEach(loader::putDeployment);
        loader.tx.shareKeyValuesWith(view);
        loader.putTimeline(view.timeline().copy());
        loader.putTableIndexes(view.tableIndexes());
        return loader;
    }

    private static void addAll(OrdinalRun run, BitSet ordinals) {
        for (int place = 0; place < run.rowCount(); place++) {
            ordinals.set(run.at(place));
        }
    }

    private static StateLoader ofSettingsAndNodes(StateView view) {
        StateContent from = view.content();
        StateLoader loader = new StateLoader();
        loader.putLevel(view.level());
        SchedulerConfig config = from.config();
        if (config != null) {
            loader.putConfig(config);
        }
        loader.putPast(from.past());
        from.pools().forEach(loader::putPool);
        from.volumes().forEach(loader::putVolume);
        for (int i = 0; i < from.nodeClassCount(); i++) {
            loader.putNodeClass(from.nodeClassAt(i));
        }
        for (int i = 0; i < from.nodeCount(); i++) {
            loader.putNode(from.nodeAt(i), from.classOfNode(i));
        }
        return loader;
    }

    /** The level of the loaded state. */
    public int level() {
        return tx.level();
    }

    void putLevel(int level) {
        tx.putLevel(level);
    }

    /** Adds the class with the next number. */
    void putNodeClass(NodeClass nodeClass) {
        tx.nodes.addClass(nodeClass);
    }

    /** Adds the node with the next ordinal, which belongs to the class {@code nodeClass}. */
    void putNode(NodeRow row, int nodeClass) {
        if (row.ordinal() != tx.nodes.rows().nodeCount()) {
            throw Invariant.broken("a node came twice, or too early: ordinal", row.ordinal());
        }
        tx.nodes.write(row, nodeClass);
    }

    /** The scheduler configuration; not called if it was never set. */
    void putConfig(SchedulerConfig config) {
        tx.putConfig(config);
    }

    /** Log times of old entries and the highest removed allocation id; not called if empty. */
    void putPast(Past past) {
        tx.putPast(past);
    }

    void putShift(LogShift shift) {
        tx.writableSettings().put(shift);
    }

    void putPool(NodePool pool) {
        tx.putPool(pool);
    }

    void putVolume(Volume volume) {
        tx.putVolume(volume);
    }

    /** Adds the next job; for {@code lastLaunchMs} see {@link StateReads#lastLaunchMs}. */
    void putJob(JobKey key, List<JobVersion> versions, @Nullable StagedSpec staged, long lastLaunchMs) {
        if (tx.jobs.find(key) != null) {
            throw Invariant.broken("a job came twice", key.toString());
        }
        tx.jobs.put(JobSlot.empty(key).withAll(versions, staged).withLaunch(lastLaunchMs));
    }

    /** Adds the next allocation. Its node may have less capacity than it uses. */
    void putAllocation(Allocation row) {
        tx.refillAllocation(row);
    }

    /** Adds the task states of an allocation. */
    void putTaskStates(AllocationId id, TaskStatesRow row) {
        tx.refillTaskStates(id, row);
    }

    /** Adds the optional fields of an allocation. */
    void putAllocationFields(AllocationId id, Fields fields) {
        tx.refillAllocationFields(id, fields);
    }

    /** Adds the next evaluation. */
    void putEvaluation(Evaluation row) {
        tx.putEvaluation(row);
    }

    /** Adds the next deployment. */
    void putDeployment(Deployment row) {
        tx.putDeployment(row);
    }

    /** Adds a value. */
    void putKeyValue(KeyValue row) {
        tx.refillKeyValue(row);
    }

    /** The log entry that last changed the key-value table; not called if none did. */
    void putKeyValuesIndex(long index) {
        tx.refillKeyValuesIndex(index);
    }

    /** Sets the table indexes; not called for a format without them. */
    void putTableIndexes(TableIndexes loaded) {
        tableIndexes = loaded;
    }

    /**
     * The table indexes of a state that ends at entry {@code index}. If none were loaded, every table counts as changed
     * by that entry.
     */
    TableIndexes tableIndexes(long index) {
        return tableIndexes == null ? TableIndexes.allAt(index) : tableIndexes;
    }

    void putTimeline(Timeline loaded) {
        timeline = loaded;
    }

    Timeline timeline() {
        return timeline;
    }

    /** A transaction that continues from the loaded rows. */
    StateTx tx() {
        return tx;
    }
}
