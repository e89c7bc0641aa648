package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import dev.steppe.search.Hindrance.Cause;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Explains what a search has left: for each item that is at fault, would lower the cost elsewhere, or keeps a node from
 * being emptied, the obstacle of the shift that comes closest to being made. Changes nothing. Used once.
 */
final class Diagnosis {
    /** An item is tried on this many nodes: those on which more load costs least. */
    private static final int TARGETS_MAX = 32;

    private static final long STEPS_MAX = 2_000_000;

    private final Arrangement current;
    private final Layout layout;
    private final Problem problem;
    private final Costs costs;
    private final int[] cheapestFirst;
    private final List<Hindrance> found = new ArrayList<>();
    private final boolean[] isExplained;

    Diagnosis(Arrangement current, Candidates candidates) {
        this.current = current;
        layout = current.layout;
        problem = current.problem;
        costs = current.costs;
        cheapestFirst = candidates.cheapestFirst();
        isExplained = new boolean[problem.itemCount];
    }

    List<Hindrance> run() {
        long end = layout.stepCount + STEPS_MAX;
        for (int item = 0; item < problem.itemCount && layout.stepCount < end; item++) {
            if (problem.roles[item] != Problem.Role.RETIRING && current.isAtFault(item)) {
                add(item, isFixed(item) ? Cause.FIXED : ofFault(item));
            }
        }
        addFixedInTheWay();
        end = layout.stepCount + STEPS_MAX;
        for (int item : problem.seeksGains ? onCostliestNodesFirst() : new int[0]) {
            if (layout.stepCount < end) {
                add(item, ofGain(item));
            }
        }
        addUnemptied(layout.stepCount + STEPS_MAX);
        return found;
    }

    private void add(int item, @Nullable Cause cause) {
        if (cause != null && !isExplained[item]) {
            isExplained[item] = true;
            found.add(new Hindrance(item, cause));
        }
    }

    private boolean isFixed(int item) {
        return problem.roles[item] == Problem.Role.FIXED;
    }

    private Cause ofFault(int item) {
        for (int node : cheapestFirst) {
            layout.stepCount++;
            if (node != layout.nodeOf[item] && passesRules(item, node) && !layout.fits(item, node)) {
                return Cause.CAPACITY;
            }
        }
        return Cause.RULE;
    }

    private boolean passesRules(int item, int node) {
        return layout.allows(item, node) && !layout.isCrowdedOut(item, node);
    }

    /** The fixed items of the nodes that would be large enough without them for the first item that lacks a node. */
    private void addFixedInTheWay() {
        int wanted = Arrays.stream(layout.variables)
                .filter(item -> layout.nodeOf[item] == NO_NODE)
                .findFirst()
                .orElse(-1);
        for (int item = 0; wanted >= 0 && item < problem.itemCount; item++) {
            int node = layout.nodeOf[item];
            if (isFixed(item)
                    && layout.allows(wanted, node)
                    && !layout.couldTake(node, wanted)
                    && Layout.covers(problem.capacities[node], problem.needs[wanted])) {
                add(item, Cause.FIXED);
            }
        }
    }

    private int[] onCostliestNodesFirst() {
        int[] ranks = new int[problem.nodeCount];
        for (int i = 0; i < cheapestFirst.length; i++) {
            ranks[cheapestFirst[i]] = cheapestFirst.length - i;
        }
        return IntStream.range(0, problem.itemCount)
                .filter(item -> layout.nodeOf[item] != NO_NODE && problem.isOpen[layout.nodeOf[item]])
                .mapToLong(item -> (long) ranks[layout.nodeOf[item]] << Integer.SIZE | item)
                .sorted()
                .mapToInt(key -> (int) key)
                .toArray();
    }

    /**
     * What prevents the item's gainful shift that comes closest to being made; null if no shift gains, or if a shift
     * lacks nothing but a move.
     */
    private @Nullable Cause ofGain(int item) {
        double departure = costs.departureChange(item);
        Cause closest = null;
        for (int i = 0; i < Math.min(TARGETS_MAX, cheapestFirst.length); i++) {
            int node = cheapestFirst[i];
            if (node == layout.nodeOf[item]) {
                continue;
            }
            int movedChange = layout.movedChange(item, node);
            double price = movedChange * (problem.moveCosts[item] + current.surcharge);
            double ofNodes = departure + costs.arrivalChange(item, node);
            double own = costs.ownChange(item, node) - movedChange * problem.moveCosts[item];
            double gain = -ofNodes - Math.min(0, own);
            boolean isWorthIt = gain > Math.max(0, price) + problem.threshold + current.tolerance();
            Cause cause = isWorthIt ? obstacle(item, node, ofNodes + own + price) : null;
            if (isWorthIt && cause == null) {
                return null;
            } else if (!isWorthIt && ofNodes + own < -current.tolerance() && obstacle(item, node, -1) == null) {
                cause = Cause.THRESHOLD;
            }
            closest = closest == null || (cause != null && cause.compareTo(closest) > 0) ? cause : closest;
        }
        return closest;
    }

    /** What prevents a shift that would change the cost by {@code change}; null if nothing does. */
    private @Nullable Cause obstacle(int item, int node, double change) {
        if (isFixed(item)) {
            return passesRules(item, node) && layout.fits(item, node) && change < 0 ? Cause.FIXED : Cause.RULE;
        } else if (!passesRules(item, node)) {
            return Cause.RULE;
        } else if (!layout.fits(item, node)) {
            return Cause.CAPACITY;
        } else if (change >= 0) {
            return Cause.PREFERENCE;
        }
        current.move(item, node);
        boolean isValid = current.keepsRules() && current.findTurns();
        current.rollBack(0);
        return isValid ? null : Cause.RULE;
    }

    /** Reports for each node with a price, the emptiest first, an item that no other node in use accepts. */
    private void addUnemptied(long endStep) {
        List<Integer> inUse = Arrays.stream(cheapestFirst)
                .filter(node -> layout.counts[node] > 0)
                .boxed()
                .sorted(Comparator.comparingInt(node -> layout.counts[node]))
                .toList();
        for (int node : inUse) {
            if (problem.prices[node] > 0) {
                addUnemptied(node, inUse, endStep);
            }
        }
    }

    /**
     * Reports the item that keeps the node in use. Shifts the items away on trial, since the obstacle of one item may
     * arise only after others have gone.
     */
    private void addUnemptied(int node, List<Integer> inUse, long endStep) {
        int[] items = Arrays.copyOf(layout.contents[node], layout.counts[node]);
        for (int i = 0; i < items.length && layout.stepCount < endStep; i++) {
            Cause cause = ofEmptying(items[i], inUse);
            if (cause != null) {
                add(items[i], cause == Cause.CAPACITY ? null : cause); // Full nodes are the goal, not an obstacle.
                return;
            }
        }
        for (int i = 0; i < items.length && layout.stepCount < endStep; i++) {
            int to = cheapestTarget(items[i], inUse);
            if (to == NO_NODE) {
                break;
            } else if (costs.ownChange(items[i], to) >= problem.prices[node]) {
                add(items[i], Cause.PREFERENCE);
                break;
            }
            current.move(items[i], to);
        }
        current.rollBack(0);
    }

    /** The other node in use on which the item's own cost is lowest, or {@code NO_NODE}. */
    private int cheapestTarget(int item, List<Integer> inUse) {
        int best = NO_NODE;
        double lowest = Double.POSITIVE_INFINITY;
        for (int node : inUse) {
            layout.stepCount++;
            boolean isValid = node != layout.nodeOf[item] && layout.fits(item, node) && passesRules(item, node);
            double change = isValid ? costs.ownChange(item, node) : Double.POSITIVE_INFINITY;
            if (change < lowest) {
                best = node;
                lowest = change;
            }
        }
        return best;
    }

    private @Nullable Cause ofEmptying(int item, List<Integer> inUse) {
        int from = layout.nodeOf[item];
        Cause closest = Cause.CAPACITY;
        for (int node : inUse) {
            layout.stepCount++;
            if (node != from && layout.fits(item, node)) {
                Cause cause = obstacle(item, node, costs.ownChange(item, node) - problem.prices[from]);
                if (cause == null) {
                    return null;
                }
                closest = closest == Cause.PREFERENCE ? closest : cause;
            }
        }
        return closest;
    }
}
