package dev.steppe.rank;

import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Nodes by free capacity, for queries such as "the fullest node that fits this request" at a cost that hardly grows
 * with the fleet. Owned by one planner; allocates nothing after warm-up. See {@code engine/docs/reference/scoring.md},
 * Search.
 *
 * <p>Nodes of similar capacity share a {@link CapacityGrid}. A search visits its cells from the most promising one on,
 * and the nodes of a cell by class and ordinal, until it has enough candidates. The result is therefore within one cell
 * width of the best node: 1 / 4,096 of the capacity on full nodes, 1 / 32 on empty ones.
 *
 * <p>Cells are compared in floating point, which is identical on every JVM from 17 on; no such value is stored.
 */
final class NodeIndex {
    private static final int CELLS = CapacityScale.STEPS * CapacityScale.STEPS;

    private final NodeTreaps trees = new NodeTreaps();
    private final CellIterator order = new CellIterator();
    private final List<CapacityGrid> grids = new ArrayList<>(); // by capacity
    private final List<CapacityGrid> byNumber = new ArrayList<>();
    private final Long2ObjectHashMap<CapacityGrid> byCapacity = new Long2ObjectHashMap<>(); // never iterated
    private long visitedCount;

    /** Makes space for nodes below {@code nodeCount}, which must not shrink. */
    void grow(int nodeCount) {
        trees.grow(nodeCount);
    }

    /** Inserts or moves a node by its class, capacity and free amounts. */
    void put(int ordinal, int nodeClass, int capacityCpuMhz, int capacityMemoryMb, int freeCpuMhz, int freeMemoryMb) {
        CapacityGrid grid = gridFor(capacityCpuMhz, capacityMemoryMb);
        int cell = grid.cellOf(freeCpuMhz, freeMemoryMb);
        int set = grid.number() * CELLS + cell;
        if (trees.setOf(ordinal) != set || trees.classOf(ordinal) != nodeClass) {
            remove(ordinal);
            grid.setRoot(cell, trees.add(grid.root(cell), set, ordinal, nodeClass));
        }
    }

    /** Removes a node; does nothing if it is not in the index. */
    void remove(int ordinal) {
        int set = trees.setOf(ordinal);
        if (set != NodeTreaps.NONE) {
            CapacityGrid grid = byNumber.get(set / CELLS);
            grid.setRoot(set % CELLS, trees.remove(grid.root(set % CELLS), ordinal));
        }
    }

    /**
     * Searches nodes that may fit these amounts until {@code candidateCache} knows the best one: in each grid, the
     * nodes of the most promising cell that has any.
     *
     * @param optionsMax number of candidates to collect from one cell
     */
    void search(int requestedCpuMhz, int requestedMemoryMb, int optionsMax, CandidateCache candidateCache) {
        CandidateEvaluator candidates = candidateCache.candidates();
        candidateCache.open(grids.size());
        for (int i = 0; i < grids.size(); i++) {
            CellCandidates cellCandidates = candidateCache.cell(i);
            if (candidateCache.mayHaveBetter(cellCandidates)) {
                CapacityGrid grid = grids.get(i);
                order.begin(grid, requestedCpuMhz, requestedMemoryMb, candidates.isEmptiestFirst());
                cellCandidates.resume(order);
                fill(cellCandidates, grid, optionsMax, candidateCache);
                candidateCache.offer(cellCandidates);
            }
        }
    }

    private void fill(CellCandidates cellCandidates, CapacityGrid grid, int optionsMax, CandidateCache candidateCache) {
        for (int cell = order.next(); cell >= 0; cell = order.next()) {
            cellCandidates.suspend(order.fullness());
            if (!candidateCache.mayBeBetter(order.fullness())) {
                return;
            }
            look(grid.root(cell), optionsMax, cellCandidates, candidateCache.candidates());
            if (!cellCandidates.isEmpty()) {
                return;
            }
            cellCandidates.markEmpty(cell, order.cost());
        }
        cellCandidates.end();
    }

    /** Visits the nodes of one cell until enough candidates are found. */
    private void look(int root, int optionsMax, CellCandidates cellCandidates, CandidateEvaluator candidates) {
        int optionCount = 0;
        int node = trees.from(root, 0);
        while (optionCount < optionsMax && node != NodeTreaps.NONE) {
            int nodeClass = trees.classOf(node);
            int wantedClass = candidates.nextClass(nodeClass);
            if (wantedClass == CandidateEvaluator.NO_CLASS) {
                return;
            }
            if (wantedClass == nodeClass) {
                visitedCount++;
                int fullness = candidates.evaluate(node);
                if (fullness != CandidateEvaluator.NO_OPTION) {
                    cellCandidates.add(node, fullness);
                    optionCount++;
                }
                node = trees.next(node);
            } else {
                node = trees.from(root, NodeTreaps.key(wantedClass, 0));
            }
        }
    }

    /** How many nodes the searches have looked at. */
    long visitedCount() {
        return visitedCount;
    }

    private CapacityGrid gridFor(int cpuMhz, int memoryMb) {
        int most = roundUp(cpuMhz);
        int mostMemory = roundUp(memoryMb);
        long key = ((long) most << Integer.SIZE) | mostMemory;
        CapacityGrid known = byCapacity.get(key);
        if (known != null) {
            return known;
        }
        CapacityGrid grid = new CapacityGrid(byNumber.size(), most, mostMemory);
        byNumber.add(grid);
        byCapacity.put(key, grid);
        int place = 0;
        while (place < grids.size() && grids.get(place).isSmallerThan(grid)) {
            place++;
        }
        grids.add(place, grid);
        return grid;
    }

    /** Rounds up to 5 significant bits: capacities that differ by less than a sixteenth share a grid. */
    private static int roundUp(int amount) {
        int shift = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(amount) - 5);
        long unit = 1L << shift;
        return (int) Math.min(Integer.MAX_VALUE, (amount + unit - 1) & -unit);
    }
}
