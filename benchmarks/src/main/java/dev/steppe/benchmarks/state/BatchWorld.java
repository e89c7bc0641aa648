package dev.steppe.benchmarks.state;

import dev.steppe.benchmarks.fixture.Fleets;
import dev.steppe.benchmarks.fixture.LoadedFleet;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateTx;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.List;
import java.util.Objects;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * A fleet with half of its CPU allocated, and {@link #BATCH_ROWS} placements on different nodes: the batch writes
 * nearly every page of nodes, the worst case for its length. Before each round, the placements of the previous round
 * are stopped and rows of new jobs are created, which is not measured. Owned by one thread.
 */
@State(Scope.Thread)
public class BatchWorld {
    static final int BATCH_ROWS = 1_024;

    /**
     * The size of a page of 256 nodes: for each, seven ints, a byte, a hash, and two references of 4 bytes (a heap
     * below 32 GiB).
     */
    static final int NODE_PAGE_BYTES = NodeColumns.PAGE_ROWS * (7 * Integer.BYTES + 1 + Long.BYTES + 2 * 4);

    private static final int LOAD_PERCENT = 50;
    private static final Allocation.Status STOPPED = new Allocation.Status(
            Allocation.DesiredStatus.STOP, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, "done");

    /** See {@link dev.steppe.benchmarks.fixture.Fleets}. */
    @Param("fleet10k")
    public String fleet;

    private LoadedFleet loaded;
    private List<Allocation> rows = List.of();

    /** Creates the fleet. */
    @Setup(Level.Trial)
    public void load() {
        loaded = Fleets.loaded(fleet, LOAD_PERCENT);
    }

    /** Stops the last placements and creates the next batch. */
    @Setup(Level.Iteration)
    public void turnOver() {
        StateTx tx = loaded.store().tx();
        for (Allocation row : rows) {
            tx.putAllocation(row.withStatus(STOPPED, loaded.nextIndex()));
        }
        rows = loaded.batch(BATCH_ROWS);
        loaded.commit();
    }

    /** Writes the whole batch to the current transaction. */
    void placeAll() {
        StateTx tx = loaded.store().tx();
        for (int i = 0; i < rows.size(); i++) {
            tx.putAllocation(rows.get(i));
        }
    }

    /** Completes the transaction. */
    StateView publish() {
        loaded.commit();
        return loaded.store().view();
    }

    /** The number of node pages that the next batch writes. */
    int writtenPageCount() {
        return (int) rows.stream()
                .map(row -> loaded.store().view().node(row.nodeId()))
                .filter(Objects::nonNull)
                .mapToInt(node -> node.ordinal() >> NodeColumns.PAGE_SHIFT)
                .distinct()
                .count();
    }
}
