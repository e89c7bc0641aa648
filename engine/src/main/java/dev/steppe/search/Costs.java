package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import dev.steppe.search.spi.LoadCost;
import dev.steppe.search.spi.PlacementCost;
import java.util.Arrays;

/** What each node and each item of a {@link Layout} costs, and what a change would cost. Owned by one search. */
final class Costs {
    /** By node, its present cost. */
    final double[] ofNodes;
    /** By item, its present cost. */
    final double[] ofItems;

    final long[] nothing;

    private final Layout layout;
    private final Problem problem;
    private final LoadCost[] loadCosts;
    private final PlacementCost[] placementCosts;
    private final long[] load;
    private final int loadSteps;

    Costs(Layout layout) {
        this.layout = layout;
        problem = layout.problem;
        loadCosts = problem.loadCosts.toArray(LoadCost[]::new);
        placementCosts = problem.placementCosts.toArray(PlacementCost[]::new);
        load = new long[layout.dimensionCount];
        nothing = new long[layout.dimensionCount];
        loadSteps = loadCosts.length + layout.dimensionCount / 8;
        ofNodes = new double[problem.nodeCount];
        ofItems = new double[problem.itemCount];
        Arrays.setAll(ofNodes, this::ofNode);
        Arrays.setAll(ofItems, item -> ofItem(item, layout.nodeOf[item]));
    }

    double ofNode(int node) {
        return ofLoad(node, nothing, nothing) + (layout.counts[node] > 0 ? problem.prices[node] : 0);
    }

    /** The cost of the node's load after these needs have come and gone, without its price. */
    double ofLoad(int node, long[] coming, long[] going) {
        if (loadCosts.length == 0) {
            return 0;
        }
        long[] capacity = problem.capacities[node];
        long[] free = layout.free[node];
        for (int i = 0; i < load.length; i++) {
            load[i] = capacity[i] - free[i] + coming[i] - going[i];
        }
        double sum = 0;
        for (LoadCost cost : loadCosts) {
            sum += cost.of(node, load);
        }
        layout.stepCount += loadSteps;
        return sum;
    }

    double ofItem(int item, int node) {
        if (node == NO_NODE) {
            return 0;
        }
        double sum = node == problem.homes[item] ? 0 : problem.moveCosts[item];
        for (PlacementCost cost : placementCosts) {
            sum += cost.of(item, node);
        }
        return sum;
    }

    /** The change of the item's own cost and that of its siblings. */
    double ownChange(int item, int to) {
        double change = ofItem(item, to) - ofItems[item];
        for (SiblingSet set : problem.setsOf[item]) {
            change += set.costChange(layout.nodeOf[item], to);
        }
        layout.stepCount += 1 + problem.setsOf[item].length / 2;
        return change;
    }

    /** The change of the cost of the item's node if it leaves. */
    double departureChange(int item) {
        int node = layout.nodeOf[item];
        boolean staysInUse = layout.counts[node] > (problem.isVariable(item) ? 1 : 0);
        return ofLoad(node, nothing, layout.taken[item]) + (staysInUse ? problem.prices[node] : 0) - ofNodes[node];
    }

    /** The change of the cost of the node if the item arrives. */
    double arrivalChange(int item, int node) {
        return ofLoad(node, problem.needsOn(item, node), nothing) + problem.prices[node] - ofNodes[node];
    }

    double shiftChange(int item, int to) {
        return departureChange(item) + arrivalChange(item, to) + ownChange(item, to);
    }

    /** The change if two items exchange their nodes. */
    double swapChange(int first, int second) {
        return halfOfSwap(first, second) + halfOfSwap(second, first);
    }

    private double halfOfSwap(int item, int other) {
        int to = layout.nodeOf[other];
        double change = ofLoad(to, problem.needsOn(item, to), layout.taken[other]) + problem.prices[to] - ofNodes[to];
        for (SiblingSet set : problem.setsOf[item]) {
            change += set.isLimited() || layout.isMember(other, set) ? 0 : set.costChange(layout.nodeOf[item], to);
        }
        layout.stepCount += 1 + problem.setsOf[item].length / 2;
        return change + ofItem(item, to) - ofItems[item];
    }
}
