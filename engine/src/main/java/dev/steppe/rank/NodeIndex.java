package dev.steppe.rank;

import dev.steppe.model.job.Job;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Nodes by free capacity, for queries such as "the fullest node that fits this request" at a cost that hardly grows
 * with the fleet. Owned by one planner; allocates nothing after warm-up. See {@code engine/docs/reference/scoring.md},
 * Search.
 *
 * <p>Nodes of one pool and of similar capacity share a {@link CapacityGrid}, nodes with GPUs a separate grid. A search
 * visits its cells from the most promising one on, and the nodes of a cell by class and ordinal, until it has enough
 * candidates. The result is therefore within one cell width of the best node: 1 / 4,096 of the capacity on full nodes,
 * 1 / 32 on empty ones.
 *
 * <p>Work is put off until a search needs it: the nodes of a cell are ordered when the cell is visited, which the cells
 * of full nodes never are, and a node that is set aside leaves the index only if a search meets it.
 *
 * <p>Cells are compared in floating point, which is identical on every JVM from 17 on; no such value is stored.
 *
 * <p>Capacities that differ by less than a sixteenth share a grid, and by less than an eighth beyond the first 64
 * sizes.
 */
final class NodeIndex {
    private static final int CELLS = CapacityScale.STEPS * CapacityScale.STEPS;
    private static final int SPARE_CACHES_MAX = 64;
    /** Capacities that are equal in this many significant bits share a grid: they differ by less than a sixteenth. */
    private static final int FINE_BITS = 5;
    /** A search visits every grid, so further capacities are rounded to one bit less. */
    private static final int FINE_GRIDS_MAX = 64;

    private final NodeTreaps trees = new NodeTreaps();
    private final BitSet aside;
    private final ArrayDeque<CandidateCache> spareCaches = new ArrayDeque<>();
    private final List<CapacityGrid> allGrids = new ArrayList<>(); // by capacity, then by pool
    private final List<CapacityGrid> byNumber = new ArrayList<>();
    private final Map<String, PoolGrids> byPool = new HashMap<>(); // never iterated
    private final LongHashSet capacities = new LongHashSet(); // of all grids; never iterated
    private long visitedCount;

    /** The grids of one pool, in the order of their capacities. */
    private record PoolGrids(List<CapacityGrid> grids, Long2ObjectHashMap<CapacityGrid> byCapacity) {}

    /** An index without nodes that are set aside. */
    NodeIndex() {
        this(new BitSet());
    }

    /**
     * Searches skip and may remove the nodes in {@code aside}; the caller puts each in again when it clears its bit.
     */
    NodeIndex(BitSet aside) {
        this.aside = aside;
    }

    /** Makes space for nodes below {@code nodeCount}, which must not shrink. */
    void grow(int nodeCount) {
        trees.grow(nodeCount);
    }

    /** Inserts or moves a node by its pool, class, capacity and free amounts. */
    void put(
            int ordinal,
            PoolPart part,
            int nodeClass,
            int capacityCpuMhz,
            int capacityMemoryMb,
            int freeCpuMhz,
            int freeMemoryMb) {
        CapacityGrid grid = gridFor(part.pool(), part.hasGpus(), capacityCpuMhz, capacityMemoryMb, FINE_BITS);
        int cell = grid.cellOf(freeCpuMhz, freeMemoryMb);
        int set = grid.number() * CELLS + cell;
        if (trees.setOf(ordinal) != set || trees.classOf(ordinal) != nodeClass) {
            remove(ordinal);
            trees.enqueue(grid.head(cell), set, ordinal, nodeClass);
            grid.set(cell, grid.root(cell), ordinal);
        }
    }

    /** Removes a node; does nothing if it is not in the index. */
    void remove(int ordinal) {
        int set = trees.setOf(ordinal);
        if (set != NodeTreaps.NONE) {
            CapacityGrid grid = byNumber.get(set / CELLS);
            int cell = set % CELLS;
            if (trees.isQueued(ordinal)) {
                grid.set(cell, grid.root(cell), trees.dequeue(grid.head(cell), ordinal));
            } else {
                grid.set(cell, trees.remove(grid.root(cell), ordinal), grid.head(cell));
            }
        }
    }

    /** An empty cache for searches of this index. */
    CandidateCache borrowCache(CandidateEvaluator candidates) {
        CandidateCache spare = spareCaches.pollLast();
        if (spare == null) {
            return new CandidateCache(candidates);
        }
        spare.reuse(candidates);
        return spare;
    }

    /** Takes back a cache that is no longer used. */
    void giveBack(CandidateCache candidateCache) {
        candidateCache.release();
        if (spareCaches.size() < SPARE_CACHES_MAX) {
            spareCaches.addLast(candidateCache);
        }
    }

    /**
     * Searches nodes that may fit these amounts until {@code candidateCache} knows the best one: in each grid, the
     * nodes of the most promising cell that has any.
     *
     * @param pool the same until the cache is reused
     * @param optionsMax number of candidates to collect from one cell
     */
    void search(
            String pool, int requestedCpuMhz, int requestedMemoryMb, int optionsMax, CandidateCache candidateCache) {
        List<CapacityGrid> grids = gridsOf(pool);
        candidateCache.open(grids.size());
        for (int i = 0; i < grids.size(); i++) {
            CellCandidates cellCandidates = candidateCache.cell(i);
            if (candidateCache.mayHaveBetter(cellCandidates)) {
                CapacityGrid grid = grids.get(i);
                if (grid.cpuMhz() < requestedCpuMhz
                        || grid.memoryMb() < requestedMemoryMb
                        || (grid.hasGpus() && candidateCache.candidates().refusesGpuNodes())) {
                    cellCandidates.end();
                    continue;
                }
                cellCandidates.begin(grid, requestedCpuMhz, requestedMemoryMb);
                fill(cellCandidates, grid, optionsMax, candidateCache);
                candidateCache.offer(cellCandidates);
            }
        }
    }

    private void fill(CellCandidates cellCandidates, CapacityGrid grid, int optionsMax, CandidateCache candidateCache) {
        while (cellCandidates.isEmpty()) {
            int cell = cellCandidates.cell(grid);
            if (!candidateCache.mayHaveBetter(cellCandidates)) {
                return;
            }
            int next = look(grid, cell, optionsMax, cellCandidates, candidateCache.candidates());
            if (next == NodeTreaps.NONE) {
                cellCandidates.passCell();
            } else {
                cellCandidates.suspend(trees.keyOf(next));
            }
        }
    }

    /** Visits the nodes of one cell until enough candidates are found; returns the first node that is left. */
    private int look(
            CapacityGrid grid, int cell, int optionsMax, CellCandidates cellCandidates, CandidateEvaluator candidates) {
        int optionCount = 0;
        int node = trees.from(orderedRoot(grid, cell), cellCandidates.nextKey());
        while (optionCount < optionsMax && node != NodeTreaps.NONE) {
            int nodeClass = trees.classOf(node);
            int wantedClass = candidates.nextClass(nodeClass);
            if (wantedClass == nodeClass) {
                int next = trees.next(node);
                optionCount += visit(node, cellCandidates, candidates) ? 1 : 0;
                node = next;
            } else {
                node = trees.from(grid.root(cell), NodeTreaps.key(wantedClass, 0));
            }
        }
        return node;
    }

    /** Returns whether the node became a candidate. */
    private boolean visit(int node, CellCandidates cellCandidates, CandidateEvaluator candidates) {
        if (aside.get(node)) {
            remove(node);
            return false;
        }
        visitedCount++;
        int fullness = candidates.evaluate(node);
        if (fullness != CandidateEvaluator.NO_OPTION) {
            cellCandidates.add(node, fullness);
        }
        return fullness != CandidateEvaluator.NO_OPTION;
    }

    /** Orders the nodes of the cell, and returns the root of their set. */
    private int orderedRoot(CapacityGrid grid, int cell) {
        if (grid.head(cell) != NodeTreaps.NONE) {
            grid.set(cell, trees.addQueue(grid.root(cell), grid.head(cell)), NodeTreaps.NONE);
        }
        return grid.root(cell);
    }

    private List<CapacityGrid> gridsOf(String pool) {
        if (pool.equals(Job.ALL_POOL)) {
            return allGrids;
        }
        PoolGrids own = byPool.get(pool);
        return own == null ? List.of() : own.grids;
    }

    /** How many nodes the searches have looked at. */
    long visitedCount() {
        return visitedCount;
    }

    private CapacityGrid gridFor(String pool, boolean hasGpus, int cpuMhz, int memoryMb, int bitCount) {
        int most = roundUp(cpuMhz, bitCount);
        int mostMemory = roundUp(memoryMb, bitCount);
        long key = ((long) most << Integer.SIZE) | mostMemory;
        PoolGrids own = byPool.get(pool);
        if (own == null) {
            own = new PoolGrids(new ArrayList<>(), new Long2ObjectHashMap<>());
            byPool.put(pool, own);
        }
        // Nodes with GPUs have grids of their own. No capacity is negative, so the complement is no other key.
        long ownKey = hasGpus ? ~key : key;
        CapacityGrid known = own.byCapacity.get(ownKey);
        if (known != null) {
            return known;
        }
        if (bitCount == FINE_BITS && capacities.size() >= FINE_GRIDS_MAX && !capacities.contains(key)) {
            return gridFor(pool, hasGpus, cpuMhz, memoryMb, FINE_BITS - 1);
        }
        CapacityGrid grid = new CapacityGrid(byNumber.size(), pool, hasGpus, most, mostMemory);
        byNumber.add(grid);
        capacities.add(key);
        own.byCapacity.put(ownKey, grid);
        insert(grid, own.grids);
        insert(grid, allGrids);
        return grid;
    }

    private static void insert(CapacityGrid grid, List<CapacityGrid> grids) {
        grids.add(-1 - Collections.binarySearch(grids, grid, CapacityGrid.ORDER), grid);
    }

    private static int roundUp(int amount, int bitCount) {
        int shift = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(amount) - bitCount);
        long unit = 1L << shift;
        return (int) Math.min(Integer.MAX_VALUE, (amount + unit - 1) & -unit);
    }
}
