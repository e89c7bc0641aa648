package dev.steppe.rank;

/**
 * A position in the cells of one grid that may fit a request, the most promising cell first. A cell is ranked by the
 * score of its best corner, see {@link #fullness()}; ties are broken by position in the search direction, so the order
 * does not depend on the history of updates. Reused for one search after another. Nodes that enter the grid during a
 * search may be missed.
 */
final class CellIterator {
    /** No cell is left. */
    static final int NO_CELL = -1;

    private static final int STEPS = CapacityScale.STEPS;

    private final byte[] passedColumns = new byte[STEPS]; // by row, for passedRows: the last cell that was passed
    private long passedRows;
    private long openRows; // rows that may have further cells
    private long columns; // the columns with enough memory
    private boolean isEmptiestFirst;
    private int corner;
    private double cpuWeight;
    private double memoryWeight;
    private double leastMemoryCost;
    private int cell;
    private int fullness;

    /** Starts a search at the most promising cell of the grid. */
    void begin(CapacityGrid grid, int requestedCpuMhz, int requestedMemoryMb, boolean emptiestFirst) {
        isEmptiestFirst = emptiestFirst;
        corner = emptiestFirst ? 1 : 0;
        int sign = emptiestFirst ? -1 : 1;
        cpuWeight = sign * CapacityScale.shrink(requestedCpuMhz, grid.cpuMhz());
        memoryWeight = sign * CapacityScale.shrink(requestedMemoryMb, grid.memoryMb());
        int column = CapacityScale.stepOf(requestedMemoryMb, grid.memoryMb());
        leastMemoryCost = memoryWeight * CapacityScale.power(emptiestFirst ? STEPS : column);
        columns = -1L << column;
        openRows = -1L << CapacityScale.stepOf(requestedCpuMhz, grid.cpuMhz());
        passedRows = 0;
        cell = NO_CELL;
    }

    /** The most promising cell that was not passed, or {@link #NO_CELL}. */
    int cell(CapacityGrid grid) {
        if (cell == NO_CELL) {
            find(grid);
        }
        return cell;
    }

    /** Leaves the current cell. */
    void pass() {
        int row = cell / STEPS;
        passedColumns[row] = (byte) (cell % STEPS);
        passedRows |= 1L << row;
        cell = NO_CELL;
    }

    /** The score of the best corner of the current cell, in millionths, on the scale of {@code FitScore}. */
    int fullness() {
        return fullness;
    }

    private void find(CapacityGrid grid) {
        double leastCost = Double.POSITIVE_INFINITY;
        for (long rows = grid.filledRows() & openRows; rows != 0; ) {
            int row = first(rows);
            rows &= ~(1L << row);
            double rowCost = cpuWeight * CapacityScale.power(row + corner);
            if (rowCost + leastMemoryCost >= leastCost) {
                break;
            }
            long cells = grid.filled(row) & openColumns(row);
            if (cells == 0) {
                openRows &= ~(1L << row);
                continue;
            }
            int column = first(cells);
            double cost = rowCost + memoryWeight * CapacityScale.power(column + corner);
            if (cost < leastCost) {
                leastCost = cost;
                cell = row * STEPS + column;
            }
        }
        fullness = (int) ((20 - Math.abs(leastCost)) * 1_000_000 / 18);
    }

    private long openColumns(int row) {
        if ((passedRows & 1L << row) == 0) {
            return columns;
        }
        int passed = passedColumns[row];
        return columns & (isEmptiestFirst ? (1L << passed) - 1 : -2L << passed);
    }

    private int first(long bits) {
        return isEmptiestFirst ? Long.SIZE - 1 - Long.numberOfLeadingZeros(bits) : Long.numberOfTrailingZeros(bits);
    }
}
