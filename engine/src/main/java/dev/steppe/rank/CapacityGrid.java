package dev.steppe.rank;

import java.util.Arrays;

/**
 * Nodes of similar capacity, in cells by free CPU (rows) and free memory (columns) in the steps of
 * {@link CapacityScale}.
 */
final class CapacityGrid {
    private static final int STEPS = CapacityScale.STEPS;

    private final int number;
    private final int cpuMhz;
    private final int memoryMb;
    private final long[] filled = new long[STEPS]; // by row: columns of the cells that have nodes
    private final int[] sets = new int[2 * STEPS * STEPS]; // by cell: the root of its set, the head of its queue
    private long filledRows;

    /** An empty grid for nodes with at most this capacity, and not much less. */
    CapacityGrid(int number, int cpuMhz, int memoryMb) {
        this.number = number;
        this.cpuMhz = cpuMhz;
        this.memoryMb = memoryMb;
        Arrays.fill(sets, NodeTreaps.NONE);
    }

    /** Whether this grid is for smaller nodes; grids are searched in this order. */
    boolean isSmallerThan(CapacityGrid other) {
        return cpuMhz < other.cpuMhz || (cpuMhz == other.cpuMhz && memoryMb < other.memoryMb);
    }

    /** Identifies the grid in its index. */
    int number() {
        return number;
    }

    int cpuMhz() {
        return cpuMhz;
    }

    int memoryMb() {
        return memoryMb;
    }

    /** The cell of a node with these free amounts. */
    int cellOf(int freeCpuMhz, int freeMemoryMb) {
        return CapacityScale.stepOf(freeCpuMhz, cpuMhz) * STEPS + CapacityScale.stepOf(freeMemoryMb, memoryMb);
    }

    /** The root of the ordered nodes of a cell. */
    int root(int cell) {
        return sets[2 * cell];
    }

    /** The first of the nodes of a cell that are not ordered yet. */
    int head(int cell) {
        return sets[2 * cell + 1];
    }

    /** Replaces the nodes of a cell. */
    void set(int cell, int root, int head) {
        sets[2 * cell] = root;
        sets[2 * cell + 1] = head;
        int row = cell / STEPS;
        long bit = 1L << (cell % STEPS);
        filled[row] = root == NodeTreaps.NONE && head == NodeTreaps.NONE ? filled[row] & ~bit : filled[row] | bit;
        long rowBit = 1L << row;
        filledRows = filled[row] == 0 ? filledRows & ~rowBit : filledRows | rowBit;
    }

    /** Rows that have nodes, as a bit set. */
    long filledRows() {
        return filledRows;
    }

    /** Cells of the row that have nodes, as a bit set. */
    long filled(int row) {
        return filled[row];
    }
}
