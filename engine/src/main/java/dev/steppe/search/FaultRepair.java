package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Mends one fault after another: the item at fault goes into an {@link EjectionPool}, and the result is kept if all
 * items find a node. Every item first gets a short attempt, so that a hopeless one cannot use up the steps of the
 * others. Owned by one search.
 */
final class FaultRepair {
    /** The insertions of a short attempt, for each item that it begins with. */
    private static final int SHORT_ROUNDS = 40;

    /**
     * The steps of a successful attempt are added to the budget, up to this many, so that a long plan needs no more
     * effort.
     */
    private static final int EARNED_STEPS = 500_000;

    private final Arrangement current;
    private final Layout layout;
    private final Problem problem;
    private final EjectionPool pool;
    /** By dimension, what the open nodes have free together. */
    private final long[] slack;

    FaultRepair(Arrangement current, EjectionPool pool) {
        this.current = current;
        this.pool = pool;
        layout = current.layout;
        problem = current.problem;
        slack = new long[layout.dimensionCount];
    }

    /** Ends at the best arrangement. Returns whether a fault is left that is not plainly hopeless. */
    boolean run(long endStep) {
        List<Integer> left = new ArrayList<>();
        long shortEnd = endStep;
        for (int item : begin()) {
            long before = layout.stepCount;
            if (before >= shortEnd) {
                pool.hasLackedSteps |= current.isAtFault(item);
            } else if (isWorthTrying(item)) {
                if (attempt(item, SHORT_ROUNDS, shortEnd + EARNED_STEPS)) {
                    keep();
                    shortEnd += Math.min(layout.stepCount - before, EARNED_STEPS);
                } else {
                    left.add(item);
                }
            }
        }
        for (int item : left) {
            long end = layout.stepCount + (endStep - layout.stepCount) / 2;
            if (layout.stepCount < end && isWorthTrying(item) && attempt(item, Integer.MAX_VALUE, end)) {
                keep();
            }
        }
        return left.stream().anyMatch(current::isAtFault);
    }

    /** Whether any fault can be mended. Changes nothing. */
    boolean probe(long endStep) {
        for (int item : begin()) {
            if (layout.stepCount < endStep && isWorthTrying(item) && attempt(item, SHORT_ROUNDS, endStep)) {
                current.revert();
                return true;
            }
        }
        return false;
    }

    /** The items at fault: the most important, then the smallest, then the youngest first. */
    private List<Integer> begin() {
        pool.open.clear();
        for (int node = 0; node < problem.nodeCount; node++) {
            if (problem.isOpen[node]) {
                pool.open.add(node);
            }
        }
        Arrays.fill(slack, -1);
        return Arrays.stream(layout.variables)
                .filter(item ->
                        current.isAtFault(item) && (layout.nodeOf[item] != NO_NODE || problem.bundles[item] == item))
                .boxed()
                .sorted(Comparator.comparingInt((Integer item) -> -problem.priorities[item])
                        .thenComparingDouble(item -> isOnOverfullNode(item) ? -layout.sizes[item] : layout.sizes[item])
                        .thenComparing(Comparator.reverseOrder()))
                .toList();
    }

    /**
     * Whether the item's node is overfull in a dimension that the item needs. There the largest item is tried first,
     * since it relieves most.
     */
    private boolean isOnOverfullNode(int item) {
        return layout.nodeOf[item] != NO_NODE && layout.lacksFor(item);
    }

    private void keep() {
        current.save();
        Arrays.fill(slack, -1);
    }

    private boolean isWorthTrying(int item) {
        if (!current.isAtFault(item)) {
            return false;
        } else if (layout.movedChange(item, NO_NODE) + layout.moved.size() > current.movesMax) {
            pool.hasLackedMoves = true;
            return false;
        }
        for (int i = 0; i < pool.open.size(); i++) {
            layout.stepCount++;
            int node = pool.open.get(i);
            if (node != layout.nodeOf[item] && layout.couldTake(node, item)) {
                return layout.fits(item, node) || layout.nodeOf[item] != NO_NODE || hasSlackFor(item);
            }
        }
        return false;
    }

    private boolean hasSlackFor(int item) {
        if (slack[0] < 0) {
            Arrays.fill(slack, 0);
            for (int i = 0; i < pool.open.size(); i++) {
                for (int k = 0; k < slack.length; k++) {
                    slack[k] += Math.max(0, layout.free[pool.open.get(i)][k]);
                }
            }
            layout.stepCount += pool.open.size();
        }
        return Layout.covers(slack, problem.needs[item]);
    }

    /**
     * Tries to place the item with its bundle, and returns whether the arrangement is better. Leaves a better
     * arrangement unsaved, and reverts any other.
     */
    private boolean attempt(int first, int roundsPerItem, long endStep) {
        int end = first + 1;
        while (layout.nodeOf[first] == NO_NODE && end < problem.itemCount && problem.bundles[end] == first) {
            end++;
        }
        for (int item = first; item < end; item++) {
            pool.add(item);
        }
        boolean isBetter = pool.empty(Double.MAX_VALUE, (long) roundsPerItem * (end - first), endStep)
                && current.keepsRules()
                && current.beatsSaved(current.tolerance());
        if (!isBetter) {
            current.revert();
            pool.resetWeights();
        }
        return isBetter;
    }
}
