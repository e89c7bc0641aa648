package dev.steppe.rank;

import java.util.Arrays;

/**
 * The candidates that a {@link CandidateCache} has from one grid: those of the first cell that has any, the best last,
 * and the position at which the search of the grid goes on.
 */
final class CellCandidates {
    private static final int[] EMPTY = {};

    private final CandidateCache owner;
    private final CellIterator order = new CellIterator();
    private int[] ordinals = EMPTY;
    private int[] fullness = EMPTY;
    private int count;
    private boolean isBegun;
    private long nextKey;
    private int fullnessBound;
    private boolean isOver;

    /** Candidates of a grid that has not been searched. */
    CellCandidates(CandidateCache owner) {
        this.owner = owner;
        forget();
    }

    /** Restarts the search of the grid at its first cell. */
    void forget() {
        count = 0;
        isBegun = false;
        nextKey = 0;
        fullnessBound = owner.isEmptiestFirst() ? Integer.MIN_VALUE : Integer.MAX_VALUE;
        isOver = false;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Whether the grid has no further cells. */
    boolean isOver() {
        return isOver;
    }

    /** The best candidate; there must be one. */
    int first() {
        return ordinals[count - 1];
    }

    /** The fullness of the best candidate once the request is placed there. */
    int firstFullness() {
        return fullness[count - 1];
    }

    /** An upper bound for the remaining nodes: none is better than a node with this fullness. */
    int fullnessBound() {
        return fullnessBound;
    }

    /** Begins the search of the grid, unless it is under way. */
    void begin(CapacityGrid grid, int requestedCpuMhz, int requestedMemoryMb) {
        if (!isBegun) {
            isBegun = true;
            order.begin(grid, requestedCpuMhz, requestedMemoryMb, owner.isEmptiestFirst());
        }
    }

    /** No node of the grid can fit. */
    void end() {
        isOver = true;
    }

    /** The cell in which the search goes on, or {@link CellIterator#NO_CELL}; updates the bound. */
    int cell(CapacityGrid grid) {
        int cell = order.cell(grid);
        isOver = cell == CellIterator.NO_CELL;
        fullnessBound = order.fullness();
        return cell;
    }

    /** The {@link NodeTreaps#key} at which the search of the cell goes on. */
    long nextKey() {
        return nextKey;
    }

    /** Suspends the search of the cell before this key. */
    void suspend(long key) {
        nextKey = key;
    }

    /** The cell has no further candidates. */
    void passCell() {
        order.pass();
        nextKey = 0;
    }

    /** Adds a candidate. */
    void add(int ordinal, int itsFullness) {
        if (count == ordinals.length) {
            int capacity = Math.max(4, count * 2);
            ordinals = Arrays.copyOf(ordinals, capacity);
            fullness = Arrays.copyOf(fullness, capacity);
        }
        int place = count++;
        for (; place > 0 && !isBefore(ordinal, itsFullness, place - 1); place--) {
            ordinals[place] = ordinals[place - 1];
            fullness[place] = fullness[place - 1];
        }
        ordinals[place] = ordinal;
        fullness[place] = itsFullness;
    }

    private boolean isBefore(int ordinal, int itsFullness, int place) {
        int other = fullness[place];
        return itsFullness == other
                ? owner.candidates().isBefore(ordinal, ordinals[place])
                : itsFullness < other == owner.isEmptiestFirst();
    }

    /** Removes a candidate; does nothing if the node is not one. */
    void drop(int ordinal) {
        int place = count - 1;
        while (place >= 0 && ordinals[place] != ordinal) {
            place--;
        }
        if (place >= 0) {
            for (count--; place < count; place++) {
                ordinals[place] = ordinals[place + 1];
                fullness[place] = fullness[place + 1];
            }
        }
    }
}
