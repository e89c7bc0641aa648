package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Draws the items and nodes that a step tries. In a large fleet a blind draw rarely meets the few that matter, so a
 * part of the draws prefers items at fault, moved items, large items, the nodes on which more load costs most as
 * sources, and those on which it costs least as targets. Owned by one search.
 */
final class Candidates {
    /**
     * The nodes are ranked again after this many steps for each node, which keeps ranking below a tenth of the work.
     */
    private static final int STEPS_PER_RANKED_NODE = 100;
    /** After this many ineligible nodes in a row, the eligible nodes of the item's kind are listed and cached. */
    private static final int MISSES_MAX = 8;
    /** The most entries of all those lists together: 16 MiB. */
    private static final int LISTED_MAX = 1 << 22;

    private final Arrangement current;
    private final Layout layout;
    private final Problem problem;
    private final SearchRandom random;
    private final int[] largestFirst;
    private final int[] openNodes;
    private final int[][] nodesOfKind;
    private final long[] meanNeed;
    /** The slope of a node's cost in the high half, and the node in the low half; ascending. */
    private final long[] ranking;

    private final IndexSet urgent;
    private int listedCount;
    private long nextRankingStep;

    Candidates(Arrangement current) {
        this.current = current;
        layout = current.layout;
        problem = current.problem;
        random = current.random;
        largestFirst = largestFirst();
        openNodes = IntStream.range(0, problem.nodeCount)
                .filter(node -> problem.isOpen[node])
                .toArray();
        nodesOfKind = new int[Arrays.stream(problem.kinds).max().orElse(0) + 1][];
        Arrays.fill(nodesOfKind, openNodes);
        meanNeed = new long[layout.dimensionCount];
        for (int item : layout.variables) {
            Layout.add(meanNeed, problem.needsAtHome[item], 1);
        }
        Arrays.setAll(meanNeed, i -> meanNeed[i] / Math.max(1, layout.variables.length));
        ranking = new long[problem.loadCosts.isEmpty() ? 0 : openNodes.length];
        urgent = new IndexSet(problem.itemCount);
    }

    private int[] largestFirst() {
        long[] keys = Arrays.stream(layout.variables)
                .mapToLong(item -> keyOf(-layout.sizes[item], item))
                .toArray();
        Arrays.sort(keys);
        return Arrays.stream(keys).mapToInt(key -> (int) key).toArray();
    }

    /** A number that sorts by {@code value}, and has {@code index} as its low half. */
    private static long keyOf(double value, int index) {
        int bits = Float.floatToIntBits((float) value);
        return (long) (bits < 0 ? bits ^ Integer.MAX_VALUE : bits) << Integer.SIZE | index;
    }

    /** Notes the items at fault, and the wanted ones if moves serve them. Reads every item. */
    void findUrgent() {
        urgent.clear();
        for (int item : layout.variables) {
            boolean isWanted = problem.isOrdered && problem.roles[item] == Problem.Role.WANTED;
            if (layout.nodeOf[item] != NO_NODE && (isWanted || current.isAtFault(item))) {
                urgent.add(item);
            }
        }
        nextRankingStep = 0;
    }

    /** How many items a search has to work on if it seeks no gains. */
    int focusCount() {
        return urgent.size() + layout.moved.size();
    }

    /** A variable item, perhaps without a node. */
    int item() {
        if (layout.stepCount >= nextRankingStep) {
            rank();
        }
        // In sixteenths: 3 moved, 1 urgent, 5 from a costly node, 6 large and 1 any. An empty choice goes to the next.
        int choice = random.below(problem.seeksGains ? 16 : 5);
        if (choice < 3 && !layout.moved.isEmpty()) {
            return layout.moved.draw(random);
        } else if (choice < 4 && !urgent.isEmpty()) {
            return urgent.draw(random);
        } else if (choice < 9 && ranking.length > 0) {
            int node = (int) ranking[ranking.length - 1 - random.lowBelow(random.below(ranking.length) + 1)];
            if (layout.counts[node] > 0) {
                return itemOn(node);
            }
        }
        return choice < 15 ? largestFirst[random.lowBelow(largestFirst.length)] : anyItem();
    }

    int anyItem() {
        return largestFirst[random.below(largestFirst.length)];
    }

    /** A random variable item of the node, which must have one. */
    int itemOn(int node) {
        return layout.contents[node][random.below(layout.counts[node])];
    }

    /** Another node that allows the item, or {@link Problem#NO_NODE}. */
    int targetFor(int item) {
        int from = layout.nodeOf[item];
        int home = problem.homes[item];
        int choice = random.below(8); // In eighths: 2 home, 3 cheap and 3 any.
        if (choice < 2 && home != from && home != NO_NODE) {
            return home;
        }
        int node = choice < 5 && ranking.length > 0 ? (int) ranking[random.lowBelow(ranking.length)] : anyNodeFor(item);
        for (int missCount = 0; node != NO_NODE && !layout.allows(item, node); missCount++) {
            layout.stepCount++;
            if (missCount == MISSES_MAX) {
                list(item);
                return NO_NODE;
            }
            node = anyNodeFor(item);
        }
        return node == from ? NO_NODE : node;
    }

    private int anyNodeFor(int item) {
        int[] nodes = nodesFor(item);
        return nodes.length == 0 ? NO_NODE : nodes[random.below(nodes.length)];
    }

    /** All nodes that allow the item as a visitor, and perhaps more. Not to be changed. */
    int[] nodesFor(int item) {
        return nodesOfKind[problem.kinds[item]];
    }

    @SuppressWarnings("ReferenceEquality") // The shared array stands for a kind without a list.
    private void list(int item) {
        if (nodesFor(item) == openNodes && listedCount < LISTED_MAX) {
            int[] nodes = Arrays.stream(openNodes)
                    .filter(node -> layout.isEligible(item, node))
                    .toArray();
            nodesOfKind[problem.kinds[item]] = nodes;
            listedCount += nodes.length;
            layout.stepCount += openNodes.length;
        }
    }

    /** The open nodes, in ascending order of what more load costs on them. */
    int[] cheapestFirst() {
        rank();
        return ranking.length == 0
                ? openNodes.clone()
                : Arrays.stream(ranking).mapToInt(key -> (int) key).toArray();
    }

    private void rank() {
        Costs costs = current.costs;
        for (int i = 0; i < ranking.length; i++) {
            int node = openNodes[i];
            double slope =
                    costs.ofLoad(node, meanNeed, costs.nothing) - costs.ofLoad(node, costs.nothing, costs.nothing);
            ranking[i] = keyOf(slope, node);
        }
        Arrays.sort(ranking);
        layout.stepCount += 3L * ranking.length;
        nextRankingStep = layout.stepCount + (long) STEPS_PER_RANKED_NODE * (ranking.length + 1);
    }
}
