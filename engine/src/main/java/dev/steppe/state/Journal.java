package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.AllocationShape;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * The rows that changed between two views, each once, in order of their ids. Immutable, and published together with its
 * view. A reader whose last view had the index {@link #sinceIndex()} can update incrementally; a reader of an older
 * view has to read everything again. May include rows whose content did not change.
 */
public final class Journal {
    private static final long[] NO_IDS = {};

    private final long sinceIndex;
    private final int[] nodeOrdinals;
    private final ChangedJobs jobs;
    private final Rows<AllocationShape> allocationRows;
    private final OrdinalRun allocations;
    private final OrdinalRun taskStates;
    private final long[] evaluations;
    private final long[] deployments;
    private final List<String> keys;
    private final DisplacedRows displaced;

    /**
     * The journal of a completed batch.
     *
     * @param state the state that contains the rows at the given ordinals
     */
    Journal(
            long sinceIndex,
            int[] nodeOrdinals,
            ChangedJobs jobs,
            StateTx state,
            int[] allocations,
            long[] evaluations,
            int[] deployments,
            List<String> keys) {
        this.sinceIndex = sinceIndex;
        this.nodeOrdinals = nodeOrdinals;
        this.jobs = jobs;
        allocationRows = state.allocations();
        this.allocations = OrdinalRun.of(allocations);
        int[] withStates = state.endTaskStatesBatch();
        taskStates = withStates.length == 0 ? OrdinalRun.EMPTY : OrdinalRun.of(withStates);
        this.evaluations = evaluations;
        this.deployments = ids(deployments, state.deployments());
        this.keys = keys;
        displaced = state.takeDisplaced();
    }

    private static long[] ids(int[] ordinals, Rows<Deployment> rows) {
        long[] ids = ordinals.length == 0 ? NO_IDS : new long[ordinals.length];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = rows.at(ordinals[i]).id();
        }
        return ids;
    }

    /** Number of rows in all lists; a job counts once for each of its changes. */
    public int rowCount() {
        return nodeOrdinals.length
                + jobs.changeCount()
                + allocations.rowCount()
                + taskStates.rowCount()
                + evaluations.length
                + deployments.length
                + keys.size()
                + displaced.rowCount();
    }

    /** Index of the previous view. */
    public long sinceIndex() {
        return sinceIndex;
    }

    /** Ordinals of the nodes whose row or usage changed. A copy. */
    public int[] nodeOrdinals() {
        return nodeOrdinals.clone();
    }

    /** Visits the ordinals of the nodes whose row or usage changed, ascending. */
    public void forEachNode(IntConsumer visitor) {
        for (int ordinal : nodeOrdinals) {
            visitor.accept(ordinal);
        }
    }

    /** Jobs whose current version, staged specification or history changed. */
    public List<JobKey> jobs() {
        return jobs.ordered();
    }

    /** Whether {@link #jobs()} is not empty; sorts nothing. */
    public boolean hasJobs() {
        return jobs.changeCount() > 0;
    }

    /** False only if no changed job is or was periodic; looks up nothing. */
    public boolean hasPeriodicJobs() {
        return jobs.hasPeriodic();
    }

    /** Allocations that were placed or changed. */
    public List<AllocationId> allocations() {
        return new OnDemand<>(AllocationCursor::id);
    }

    /**
     * The placed or changed allocations as they are in the view of this journal; the list creates a record whenever it
     * is read.
     */
    public List<Allocation> allocationRows() {
        return new OnDemand<>(AllocationCursor::record);
    }

    /** A cursor over the placed or changed allocations, which creates no records. */
    public AllocationCursor allocationCursor() {
        return storedAllocations();
    }

    /** The allocations of the view whose task states were written or deleted, at any level. */
    public AllocationCursor taskStatesCursor() {
        return new StoredCursor(allocationRows, taskStates);
    }

    StoredCursor storedAllocations() {
        return new StoredCursor(allocationRows, allocations);
    }

    private final class OnDemand<T> extends AbstractList<T> implements RandomAccess {
        private final Function<AllocationCursor, T> reader;

        private OnDemand(Function<AllocationCursor, T> reader) {
            this.reader = reader;
        }

        @Override
        public T get(int index) {
            AllocationCursor cursor = storedAllocations();
            cursor.moveTo(index);
            return reader.apply(cursor);
        }

        @Override
        public int size() {
            return allocations.rowCount();
        }
    }

    /** Evaluations that were created or changed. A copy. */
    public long[] evaluations() {
        return evaluations.clone();
    }

    /** Deployments that were created or changed. A copy. */
    public long[] deployments() {
        return deployments.clone();
    }

    /** Keys whose values were written or deleted. */
    public List<String> keys() {
        return keys;
    }

    /** Rows that were removed or overwritten. */
    public DisplacedRows displaced() {
        return displaced;
    }
}
