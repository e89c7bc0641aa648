package dev.steppe.benchmarks.state;

import dev.steppe.bench.place.Fleet;
import dev.steppe.codec.JobCodec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.page.PageCopies;
import java.util.List;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * A state with equally many small allocations on each node, and a batch of {@link #BATCH_ROWS} placements. Before each
 * round, the placements of the previous round are stopped and rows of a new job are created, which is not measured.
 * Owned by one thread.
 */
@State(Scope.Thread)
public class BatchWorld {
    static final int BATCH_ROWS = 1_024;

    private static final Resources NODE = new Resources(64_000, 256_000, 1_000_000);
    private static final Task TASK = Task.of("run", "exec", 20, 40);
    private static final Allocation.Status STOPPED = new Allocation.Status(
            Allocation.DesiredStatus.STOP, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, "done");

    /** See {@link Fleet}; only its number of nodes counts. */
    @Param("fleet10k")
    public String fleet;

    /** Running allocations in the state. */
    @Param("50000")
    public int allocations;

    /** Whether a batch goes to adjacent nodes. Otherwise it writes every page of nodes, the worst case. */
    @Param("false")
    public boolean adjacent;

    private final StateStore store = new StateStore();
    private List<Allocation> rows = List.of();
    private int jobCount;

    /** The most running allocations that leave capacity for a batch. CPU runs out first. */
    static long allocationsMax(int nodeCount) {
        int plannedOnNode = (BATCH_ROWS + nodeCount - 1) / nodeCount;
        return (long) nodeCount * (NODE.cpuMhz() / TASK.cpuMhz() - plannedOnNode);
    }

    /** Creates the state. */
    @Setup(Level.Trial)
    public void load() {
        int nodeCount = Fleet.named(fleet).nodeCount();
        if (allocations > allocationsMax(nodeCount)) {
            throw new IllegalArgumentException(fleet + " holds at most " + allocationsMax(nodeCount) + " allocations");
        }
        for (int i = 0; i < nodeCount; i++) {
            store.tx().putNode(Node.of("node-" + i, "dc1", NODE), NodeStatus.READY, nextIndex());
        }
        publish();
        for (int from = 0; from < allocations; from += BATCH_ROWS) {
            rowsOfNewJob(Math.min(BATCH_ROWS, allocations - from), from, 1).forEach(store.tx()::putAllocation);
            publish();
        }
    }

    /** Stops the last placements and creates the next batch. */
    @Setup(Level.Iteration)
    public void turnOver() {
        for (Allocation row : rows) {
            if (view().allocation(row.id()) != null) {
                store.tx().putAllocation(row.withStatus(STOPPED, nextIndex()));
            }
        }
        rows = rowsOfNewJob(BATCH_ROWS, 0, adjacent ? 1 : Math.max(1, view().nodeCount() / BATCH_ROWS));
        publish();
    }

    /** Stores the job, but not its rows, each of which is {@code step} nodes after the previous one. */
    private List<Allocation> rowsOfNewJob(int rowCount, int firstNode, int step) {
        Job job = Job.batch("job-" + ++jobCount, TaskGroup.of("work", rowCount, TASK));
        long index = nextIndex();
        JobVersion.Indexes indexes = new JobVersion.Indexes(index, index, index, index);
        store.tx().putJob(new JobVersion(job, 0, 0, new JobCodec().specHash(job), false, false, 0, indexes));
        return IntStream.range(0, rowCount)
                .mapToObj(i -> new Allocation(
                        AllocationId.of(1, jobCount, i),
                        new Allocation.Slot(job.key(), "work", i),
                        "node-" + (firstNode + i * step) % view().nodeCount(),
                        new Allocation.Origin(index, 0, 0),
                        job.groups().get(0).resources(),
                        null,
                        0,
                        Allocation.Status.PENDING,
                        index,
                        index))
                .toList();
    }

    /** Writes the whole batch to the current transaction. */
    void placeAll() {
        for (int i = 0; i < rows.size(); i++) {
            store.tx().putAllocation(rows.get(i));
        }
    }

    /** Completes the transaction. */
    StateView publish() {
        store.commit(nextIndex(), nextIndex());
        return view();
    }

    /** Places and publishes the batch; returns what that copied. */
    PageCopies placeAndPublish() {
        PageCopies before = view().copies();
        placeAll();
        return publish().copies().since(before);
    }

    StateView view() {
        return store.view();
    }

    private long nextIndex() {
        return view().index() + 1;
    }
}
