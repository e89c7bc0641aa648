package dev.steppe.rank;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Candidate nodes found for one kind of request and not used yet, and how far the search of each {@link CapacityGrid}
 * has come, so that many allocations of one group share a search. Valid while nodes only drop out ({@link #drop});
 * after any other change the owner calls {@link #forget}. One owner.
 */
final class CandidateCache {
    /** No node is left. */
    static final int NONE = -1;

    /** The index must be searched first. */
    static final int UNKNOWN = -2;

    private static final CellCandidates[] NO_CELLS = {};

    private @Nullable CandidateEvaluator candidates; // null between two owners
    private boolean isEmptiestFirst;
    private CellCandidates[] cells = NO_CELLS; // by grid; longer after a search of a pool with more grids
    private int gridCount;
    private boolean isRequested;
    private int best;
    private int bestFullness;

    /** An empty cache; {@code candidates} evaluates the nodes. */
    CandidateCache(CandidateEvaluator candidates) {
        this.candidates = candidates;
    }

    /** Lets go of the evaluator, which would keep its whole view on the heap. */
    void release() {
        candidates = null;
    }

    /** Empties the cache for another kind of request. */
    void reuse(CandidateEvaluator newCandidates) {
        candidates = newCandidates;
        forget();
    }

    /** Discards everything, because nodes may have changed or become available again. */
    void forget() {
        isRequested = false;
    }

    /** Removes a node that is no longer available; does nothing if it was not a candidate. */
    void drop(int ordinal) {
        for (int i = 0; isRequested && i < gridCount; i++) {
            cells[i].drop(ordinal);
        }
    }

    /** The best node, {@link #NONE} or {@link #UNKNOWN}. */
    int best() {
        if (!isRequested) {
            return UNKNOWN;
        }
        compare();
        for (int i = 0; i < gridCount; i++) {
            if (mayHaveBetter(cells[i])) {
                return UNKNOWN;
            }
        }
        return best;
    }

    /** The fullness of the node that {@link #best} returned last, once the request is placed there. */
    int bestFullness() {
        return bestFullness;
    }

    CandidateEvaluator candidates() {
        return Objects.requireNonNull(candidates);
    }

    /** Whether emptier nodes are better. */
    boolean isEmptiestFirst() {
        return isEmptiestFirst;
    }

    /** Starts or resumes a search over this many grids. */
    void open(int newGridCount) {
        isEmptiestFirst = candidates().isEmptiestFirst();
        if (cells.length < newGridCount) {
            cells = new CellCandidates[newGridCount];
            Arrays.setAll(cells, _ -> new CellCandidates(this));
        } else if (!isRequested || gridCount != newGridCount) {
            for (int i = 0; i < newGridCount; i++) {
                cells[i].forget();
            }
        }
        gridCount = newGridCount;
        isRequested = true;
        compare();
    }

    CellCandidates cell(int grid) {
        return cells[grid];
    }

    /** Whether the grid may hold a better node than those already found. */
    boolean mayHaveBetter(CellCandidates cellCandidates) {
        return cellCandidates.isEmpty() && !cellCandidates.isOver() && mayBeBetter(cellCandidates.fullnessBound());
    }

    /** Whether a node with this fullness would be at least as good as those already found. */
    private boolean mayBeBetter(int fullness) {
        return best == NONE || !isBetter(bestFullness, fullness);
    }

    /** Considers the first candidate of the cell as the best node. */
    void offer(CellCandidates cellCandidates) {
        if (cellCandidates.isEmpty()) {
            return;
        }
        int fullness = cellCandidates.firstFullness();
        boolean isBest = best == NONE
                || isBetter(fullness, bestFullness)
                || (fullness == bestFullness && candidates().isBefore(cellCandidates.first(), best));
        if (isBest) {
            best = cellCandidates.first();
            bestFullness = fullness;
        }
    }

    private void compare() {
        best = NONE;
        for (int i = 0; i < gridCount; i++) {
            offer(cells[i]);
        }
    }

    private boolean isBetter(int left, int right) {
        return isEmptiestFirst ? left < right : left > right;
    }
}
