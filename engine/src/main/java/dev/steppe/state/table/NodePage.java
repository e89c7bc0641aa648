package dev.steppe.state.table;

import dev.steppe.base.Invariant;
import dev.steppe.capacity.CapacityArithmetic;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Page;
import dev.steppe.state.page.Rows;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A page of nodes: free capacity and live allocations of each node, and its registration. */
public final class NodePage extends Page<NodePage> implements NodeColumns.Page {
    private static final int CPU = 0;
    private static final int MEMORY = 1;
    private static final int DISK = 2;
    private static final int AMOUNTS = 3;

    /**
     * log2 of the rows in a chunk. Chunks are smaller than in other pages, since a plan writes to scattered nodes; an
     * int has a bit for each.
     */
    private static final int USAGE_SHIFT = 3;

    private static final int USAGE_ROWS = 1 << USAGE_SHIFT;
    private static final int USAGE_CHUNKS = ROWS / USAGE_ROWS;

    /** By chunk: the free CPU, memory and disk of each node, side by side. */
    private final int[][] free;

    private final OrdinalRun[][] live;

    /** One bit for each chunk that another page has as well. */
    private int sharedChunks;

    /** The free amounts as whole columns; assembled for the first reader that needs them in this form. */
    private volatile int @Nullable [][] columns;

    /** The allocations that are shutting down, by node; null as long as this page has none, which is the usual case. */
    private OrdinalRun @Nullable [] shuttingDown;

    private int shuttingDownCount;
    /** The withdrawn allocations, by node; null as long as this page has none. */
    private OrdinalRun @Nullable [] withdrawn;

    private int withdrawnCount;
    /** The total and the free named amounts of each node; null as long as no node of this page has any. */
    private NamedAmounts @Nullable [] named;

    private boolean isNamedShared;
    private NodeStaticColumns staticColumns;
    private boolean areStaticColumnsShared;

    NodePage(long batch) {
        super(batch);
        free = new int[USAGE_CHUNKS][USAGE_ROWS * AMOUNTS];
        live = new OrdinalRun[USAGE_CHUNKS][USAGE_ROWS];
        staticColumns = new NodeStaticColumns();
        for (OrdinalRun[] chunk : live) {
            Arrays.fill(chunk, OrdinalRun.EMPTY);
        }
    }

    private NodePage(long batch, NodePage from) {
        super(batch);
        free = from.free.clone();
        live = from.live.clone();
        sharedChunks = -1;
        noteCopied(2 * USAGE_CHUNKS * Integer.BYTES);
        shuttingDownCount = from.shuttingDownCount;
        shuttingDown = from.shuttingDown == null || shuttingDownCount == 0 ? null : from.shuttingDown.clone();
        withdrawnCount = from.withdrawnCount;
        withdrawn = from.withdrawn == null || withdrawnCount == 0 ? null : from.withdrawn.clone();
        staticColumns = from.staticColumns;
        named = from.named;
        isNamedShared = true;
        areStaticColumnsShared = true;
    }

    @Override
    protected NodePage copy(long newBatch) {
        return new NodePage(newBatch, this);
    }

    private int free(int place, int amount) {
        return free[place >> USAGE_SHIFT][(place & (USAGE_ROWS - 1)) * AMOUNTS + amount];
    }

    private void setUsage(int place, int freeCpuMhz, int freeMemoryMb, int freeDiskMb, OrdinalRun allocations) {
        int[] amounts = free[ownChunkOf(place)];
        int row = place & (USAGE_ROWS - 1);
        amounts[row * AMOUNTS + CPU] = freeCpuMhz;
        amounts[row * AMOUNTS + MEMORY] = freeMemoryMb;
        amounts[row * AMOUNTS + DISK] = freeDiskMb;
        live[place >> USAGE_SHIFT][row] = allocations;
    }

    /** The chunk of {@code place}, which may then be written. */
    private int ownChunkOf(int place) {
        int chunk = place >> USAGE_SHIFT;
        if ((sharedChunks & 1 << chunk) != 0) {
            copyChunk(chunk);
        }
        if (columns != null) {
            columns = null;
        }
        return chunk;
    }

    private void copyChunk(int chunk) {
        sharedChunks &= ~(1 << chunk);
        free[chunk] = free[chunk].clone();
        live[chunk] = live[chunk].clone();
        noteCopied(USAGE_ROWS * (AMOUNTS + 1) * Integer.BYTES);
    }

    @Override
    public int[] freeCpuMhz() {
        return column(CPU);
    }

    @Override
    public int freeCpuMhz(int place) {
        return free(place, CPU);
    }

    @Override
    public int[] freeMemoryMb() {
        return column(MEMORY);
    }

    @Override
    public int freeMemoryMb(int place) {
        return free(place, MEMORY);
    }

    @Override
    public int[] freeDiskMb() {
        return column(DISK);
    }

    @Override
    public int freeDiskMb(int place) {
        return free(place, DISK);
    }

    private int[] column(int wanted) {
        int[][] assembled = columns;
        if (assembled == null) {
            assembled = new int[AMOUNTS][ROWS];
            for (int amount = 0; amount < AMOUNTS; amount++) {
                for (int place = 0; place < ROWS; place++) {
                    assembled[amount][place] = free(place, amount);
                }
            }
            columns = assembled;
        }
        return assembled[wanted];
    }

    @Override
    public int[] capacityCpuMhz() {
        return staticColumns.capacityCpuMhz;
    }

    @Override
    public int[] capacityMemoryMb() {
        return staticColumns.capacityMemoryMb;
    }

    @Override
    public int[] capacityDiskMb() {
        return staticColumns.capacityDiskMb;
    }

    @Override
    public byte[] eligible() {
        return staticColumns.eligible;
    }

    @Override
    public int[] nodeClass() {
        return staticColumns.nodeClass;
    }

    NodeRow row(int place) {
        NodeRow row = staticColumns.rows[place];
        if (row == null) {
            throw Invariant.broken("a node page has no node at this position: position", place);
        }
        return row;
    }

    /** The id of the node, without reading its row. */
    String id(int place) {
        return Objects.requireNonNull(staticColumns.ids[place]);
    }

    long hash(int place) {
        return staticColumns.hashes[place];
    }

    /** Row numbers of the live allocations, ascending. */
    @Override
    public OrdinalRun live(int place) {
        return live[place >> USAGE_SHIFT][place & (USAGE_ROWS - 1)];
    }

    /** Row numbers of the allocations that are shutting down, ascending. */
    public OrdinalRun shuttingDown(int place) {
        OrdinalRun[] runs = shuttingDown;
        return runs == null ? OrdinalRun.EMPTY : runs[place];
    }

    /** The number of allocations that are shutting down on the nodes of this page. */
    public int shuttingDownCount() {
        return shuttingDownCount;
    }

    private void setShuttingDown(int place, OrdinalRun run) {
        OrdinalRun[] runs = shuttingDown == null ? emptyRuns() : shuttingDown;
        shuttingDownCount += run.rowCount() - runs[place].rowCount();
        runs[place] = run;
        shuttingDown = runs;
    }

    /** Row numbers of the allocations that were stopped before their client reported them, ascending. */
    public OrdinalRun withdrawn(int place) {
        OrdinalRun[] runs = withdrawn;
        return runs == null ? OrdinalRun.EMPTY : runs[place];
    }

    private void setWithdrawn(int place, OrdinalRun run) {
        if (run.rowCount() > 0 || withdrawn(place).rowCount() > 0) {
            OrdinalRun[] runs = withdrawn == null ? emptyRuns() : withdrawn;
            withdrawnCount += run.rowCount() - runs[place].rowCount();
            runs[place] = run;
            withdrawn = runs;
        }
    }

    private static OrdinalRun[] emptyRuns() {
        OrdinalRun[] runs = new OrdinalRun[ROWS];
        Arrays.fill(runs, OrdinalRun.EMPTY);
        return runs;
    }

    void put(int place, NodeRow row, int newClass, long hash) {
        Resources capacity = row.node().capacity();
        NodeStaticColumns own = ownStaticColumns();
        setUsage(
                place,
                CapacityArithmetic.resize(freeCpuMhz(place), own.capacityCpuMhz[place], capacity.cpuMhz()),
                CapacityArithmetic.resize(freeMemoryMb(place), own.capacityMemoryMb[place], capacity.memoryMb()),
                CapacityArithmetic.resize(freeDiskMb(place), own.capacityDiskMb[place], capacity.diskMb()),
                live(place));
        own.put(place, row, newClass, hash);
        NamedAmounts all = row.node().amounts();
        setAmounts(place, all, freeAmounts(place).minus(amounts(place)).plus(all));
    }

    /**
     * Moves a node with all of its columns from another place to this one; {@code row} has the ordinal of this place.
     */
    void move(NodePage from, int fromPlace, int place, NodeRow row, long hash) {
        setUsage(
                place,
                from.freeCpuMhz(fromPlace),
                from.freeMemoryMb(fromPlace),
                from.freeDiskMb(fromPlace),
                from.live(fromPlace));
        moveShuttingDown(from.shuttingDown(fromPlace), place);
        setWithdrawn(place, from.withdrawn(fromPlace));
        setAmounts(place, from.amounts(fromPlace), from.freeAmounts(fromPlace));
        ownStaticColumns().put(place, row, from.staticColumns.nodeClass[fromPlace], hash);
    }

    /** Removes the node at this place. */
    void clear(int place) {
        setUsage(place, 0, 0, 0, OrdinalRun.EMPTY);
        moveShuttingDown(OrdinalRun.EMPTY, place);
        setWithdrawn(place, OrdinalRun.EMPTY);
        setAmounts(place, NamedAmounts.NONE, NamedAmounts.NONE);
        ownStaticColumns().clear(place);
    }

    private void moveShuttingDown(OrdinalRun run, int place) {
        if (run.rowCount() > 0 || shuttingDown(place).rowCount() > 0) {
            setShuttingDown(place, run);
        }
    }

    /** The named amounts that the node has for allocations. */
    public NamedAmounts amounts(int place) {
        return named == null ? NamedAmounts.NONE : named[2 * place];
    }

    /** The node's named amounts less the amounts of its live allocations. */
    public NamedAmounts freeAmounts(int place) {
        return named == null ? NamedAmounts.NONE : named[2 * place + 1];
    }

    void setAmounts(int place, NamedAmounts all, NamedAmounts unused) {
        if (all.equals(amounts(place)) && unused.equals(freeAmounts(place))) {
            return;
        }
        if (named == null) {
            named = new NamedAmounts[2 * ROWS];
            Arrays.fill(named, NamedAmounts.NONE);
        } else if (isNamedShared) {
            named = named.clone();
            noteCopied(2 * ROWS * Integer.BYTES);
        }
        isNamedShared = false;
        named[2 * place] = all;
        named[2 * place + 1] = unused;
    }

    private NodeStaticColumns ownStaticColumns() {
        if (areStaticColumnsShared) {
            staticColumns = new NodeStaticColumns(staticColumns);
            areStaticColumnsShared = false;
        }
        return staticColumns;
    }

    /** Reserves {@code amount} for each of the {@code count} allocations from row {@code first} on. */
    void take(int place, Resources amount, int first, int count) {
        int chunk = ownChunkOf(place);
        int row = place & (USAGE_ROWS - 1);
        take(free[chunk], row * AMOUNTS + CPU, amount.cpuMhz(), count);
        take(free[chunk], row * AMOUNTS + MEMORY, amount.memoryMb(), count);
        take(free[chunk], row * AMOUNTS + DISK, amount.diskMb(), count);
        live[chunk][row] = with(live[chunk][row], first, count);
    }

    private static void take(int[] amounts, int at, int amount, int count) {
        amounts[at] = CapacityArithmetic.take(amounts[at], Math.multiplyExact(amount, count));
    }

    /** Like {@link #take}, but free capacity may become negative: the node's capacity may have been reduced since. */
    void takeAgain(int place, Resources amount, int allocation) {
        setUsage(
                place,
                CapacityArithmetic.takeAgain(freeCpuMhz(place), amount.cpuMhz()),
                CapacityArithmetic.takeAgain(freeMemoryMb(place), amount.memoryMb()),
                CapacityArithmetic.takeAgain(freeDiskMb(place), amount.diskMb()),
                with(live(place), allocation, 1));
    }

    private static OrdinalRun with(OrdinalRun before, int first, int count) {
        int last = before.rowCount() == 0 ? Rows.ABSENT : before.at(before.rowCount() - 1);
        if (last >= first) {
            throw Invariant.broken("an allocation was added to its node out of order: row, last row", first, last);
        }
        return before.withRange(first, count);
    }

    void giveBack(int place, Resources amount, int allocation) {
        OrdinalRun after = live(place).without(allocation);
        if (after == null) {
            throw Invariant.broken(
                    "an allocation released capacity on a node on which it is not live: row", allocation);
        }
        setUsage(
                place,
                CapacityArithmetic.giveBack(freeCpuMhz(place), amount.cpuMhz(), staticColumns.capacityCpuMhz[place]),
                CapacityArithmetic.giveBack(
                        freeMemoryMb(place), amount.memoryMb(), staticColumns.capacityMemoryMb[place]),
                CapacityArithmetic.giveBack(freeDiskMb(place), amount.diskMb(), staticColumns.capacityDiskMb[place]),
                after);
    }

    /** Notes that an allocation is shutting down; it has already released its amounts. */
    void beginShutdown(int place, int allocation) {
        setShuttingDown(place, shuttingDown(place).including(allocation));
        renewLive(place);
    }

    /** Notes that an allocation that was shutting down has ended. */
    void endShutdown(int place, int allocation) {
        OrdinalRun after = shuttingDown(place).without(allocation);
        if (after == null) {
            throw Invariant.broken("an allocation ended that was not shutting down: row", allocation);
        }
        setShuttingDown(place, after);
        renewLive(place);
    }

    /** Adds an allocation to the withdrawn ones, or removes it. */
    void noteWithdrawn(int place, int allocation, boolean isWithdrawn) {
        OrdinalRun after = isWithdrawn
                ? withdrawn(place).including(allocation)
                : withdrawn(place).without(allocation);
        if (after == null) {
            throw Invariant.broken("an allocation ended that was not withdrawn: row", allocation);
        }
        setWithdrawn(place, after);
    }

    private void renewLive(int place) {
        setUsage(
                place,
                freeCpuMhz(place),
                freeMemoryMb(place),
                freeDiskMb(place),
                live(place).renewed());
    }
}
