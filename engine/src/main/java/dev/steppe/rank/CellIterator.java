package dev.steppe.rank;

/**
 * Iterates over the cells of one grid that may fit a request, the most promising cell first. A cell is ranked by the
 * score of its best corner, see {@link #fullness()}; ties are broken by position in the search direction, so the order
 * does not depend on the history of updates. Reused for one search after another; the grid must not change during a
 * search.
 */
final class CellIterator {
    private static final int STEPS = CapacityScale.STEPS;
    private static final int NO_CELL = -1;

    private final long[] unvisited = new long[STEPS]; // by row: cells not returned yet
    private long unvisitedRows;
    private boolean isEmptiestFirst;
    private int corner;
    private double cpuWeight;
    private double memoryWeight;
    private double leastMemoryCost;
    private double cost;

    /** Starts a search; the next call of {@link #next} returns the most promising cell of the grid. */
    void begin(CapacityGrid grid, int requestedCpuMhz, int requestedMemoryMb, boolean emptiestFirst) {
        isEmptiestFirst = emptiestFirst;
        corner = emptiestFirst ? 1 : 0;
        int sign = emptiestFirst ? -1 : 1;
        cpuWeight = sign * CapacityScale.shrink(requestedCpuMhz, grid.cpuMhz());
        memoryWeight = sign * CapacityScale.shrink(requestedMemoryMb, grid.memoryMb());
        int column = CapacityScale.stepOf(requestedMemoryMb, grid.memoryMb());
        leastMemoryCost = memoryWeight * CapacityScale.power(emptiestFirst ? STEPS : column);
        unvisitedRows = 0;
        for (long rows = grid.filledRows() & (-1L << CapacityScale.stepOf(requestedCpuMhz, grid.cpuMhz()));
                rows != 0;
                rows &= rows - 1) {
            int row = Long.numberOfTrailingZeros(rows);
            setUnvisited(row, grid.filled(row) & (-1L << column));
        }
    }

    /** Skips this cell and all cells before it. */
    void skipThrough(int lastCell, double lastCost) {
        int columnCount = 0; // columns after the cell in the current row; they grow with each row
        for (long rows = unvisitedRows; rows != 0; ) {
            int row = first(rows);
            rows &= ~(1L << row);
            while (columnCount < STEPS
                    && isBehind(row, isEmptiestFirst ? columnCount : STEPS - 1 - columnCount, lastCell, lastCost)) {
                columnCount++;
            }
            long behind = isEmptiestFirst ? -1L >>> (STEPS - columnCount) : -1L << (STEPS - columnCount);
            setUnvisited(row, columnCount == 0 ? 0 : unvisited[row] & behind);
        }
    }

    private boolean isBehind(int row, int column, int lastCell, double lastCost) {
        double itsCost =
                cpuWeight * CapacityScale.power(row + corner) + memoryWeight * CapacityScale.power(column + corner);
        int cell = row * STEPS + column;
        return itsCost > lastCost || (itsCost == lastCost && (isEmptiestFirst ? cell < lastCell : cell > lastCell));
    }

    /** The next cell, or a negative number if there is none. */
    int next() {
        cost = Double.POSITIVE_INFINITY;
        int foundRow = NO_CELL;
        int foundColumn = NO_CELL;
        for (long rows = unvisitedRows; rows != 0; ) {
            int row = first(rows);
            rows &= ~(1L << row);
            double rowCost = cpuWeight * CapacityScale.power(row + corner);
            if (rowCost + leastMemoryCost >= cost) {
                break;
            }
            int column = first(unvisited[row]);
            double itsCost = rowCost + memoryWeight * CapacityScale.power(column + corner);
            if (itsCost < cost) {
                cost = itsCost;
                foundRow = row;
                foundColumn = column;
            }
        }
        if (foundRow == NO_CELL) {
            return NO_CELL;
        }
        setUnvisited(foundRow, unvisited[foundRow] & ~(1L << foundColumn));
        return foundRow * STEPS + foundColumn;
    }

    /** The sort key of the last returned cell; lower is more promising. */
    double cost() {
        return cost;
    }

    /** The score of the best corner of the last returned cell, in millionths, on the scale of {@code FitScore}. */
    int fullness() {
        return (int) ((20 - Math.abs(cost)) * 1_000_000 / 18);
    }

    private void setUnvisited(int row, long cells) {
        unvisited[row] = cells;
        long bit = 1L << row;
        unvisitedRows = cells == 0 ? unvisitedRows & ~bit : unvisitedRows | bit;
    }

    private int first(long bits) {
        return isEmptiestFirst ? Long.SIZE - 1 - Long.numberOfLeadingZeros(bits) : Long.numberOfTrailingZeros(bits);
    }
}
