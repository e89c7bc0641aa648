package dev.steppe.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Saves the prices of nodes. A price falls only with a node's last item, which single steps cannot foresee, so this
 * empties whole nodes into an {@link EjectionPool}: one node into the others in use, or several in exchange for unused
 * ones that cost less. The result is kept if all items find a node and the cost falls. Owned by one search.
 */
final class NodeClosing {
    /** The insertions of a short attempt, for each item that it begins with. */
    private static final int SHORT_ROUNDS = 6;
    /** The steps of a successful attempt are added to the budget, up to this many for each item. */
    private static final int EARNED_STEPS = 50_000;
    /** The most nodes that a random exchange closes; it opens fewer than twice as many. */
    private static final int EXCHANGED_MAX = 4;
    /** Each node to open is the largest for its price among up to this many. */
    private static final int COMPARED_MAX = 8;
    /** Random exchanges end after this many failures in a row for each node. */
    private static final int FAILURES_PER_NODE = 300;

    private final Arrangement current;
    private final Layout layout;
    private final Problem problem;
    private final EjectionPool pool;
    private final SearchRandom random;
    /** The nodes in use that have a price, the most promising first. */
    private List<Integer> closable = List.of();
    /** The unused nodes that have a price. */
    private List<Integer> unused = List.of();
    /** By dimension, what the open nodes have free together. */
    private final long[] slack;

    NodeClosing(Arrangement current, EjectionPool pool) {
        this.current = current;
        this.pool = pool;
        layout = current.layout;
        problem = current.problem;
        random = current.random;
        slack = new long[layout.dimensionCount];
    }

    /** Closes nodes until {@code endStep}, and ends at the best arrangement. */
    void run(long endStep) {
        survey();
        if (Arrays.stream(problem.roles).anyMatch(role -> role == Problem.Role.MOVABLE)) {
            closeEasyNodes(endStep);
        }
        if (Arrays.stream(problem.prices).filter(price -> price > 0).distinct().count() > 1) {
            exchangeManyForOne(layout.stepCount + (endStep - layout.stepCount) / 2);
            exchangeAtRandom(layout.stepCount + (endStep - layout.stepCount) * 3 / 4);
        }
        closeHardNodes(endStep);
    }

    /** Gives the most promising node half of the steps, and then the next. */
    private void closeHardNodes(long endStep) {
        long attemptSteps = (endStep - layout.stepCount) / 2;
        boolean mayExchange = true;
        for (int position = 0; layout.stepCount < endStep && position < closable.size(); ) {
            List<Integer> larger = mayExchange ? largerNode() : List.of();
            List<Integer> closed = larger.isEmpty() ? List.of(closable.get(position)) : smallestTwo();
            long end = Math.min(endStep, layout.stepCount + (larger.isEmpty() ? attemptSteps : attemptSteps / 8));
            mayExchange = isPromising(closed, larger) && attempt(closed, larger, Integer.MAX_VALUE, end);
            if (mayExchange) {
                current.save();
                survey();
            }
            position = mayExchange ? 0 : position + (larger.isEmpty() ? 1 : 0);
        }
    }

    /** Whether any node can be emptied. Changes nothing. */
    boolean probe(long endStep) {
        survey();
        for (int node : closable) {
            if (layout.stepCount < endStep && closes(node, endStep)) {
                current.revert();
                return true;
            }
        }
        return false;
    }

    /** Gives each node a short attempt, so that a node which rules keep in use cannot take the steps of the others. */
    private void closeEasyNodes(long endStep) {
        long end = endStep;
        for (int node : closable) {
            long before = layout.stepCount;
            long earned = (long) layout.counts[node] * EARNED_STEPS;
            pool.hasLackedSteps |= before >= end && layout.counts[node] > 0;
            if (before < end && layout.counts[node] > 0 && closes(node, end + earned)) {
                current.save();
                sumSlack();
                end += Math.min(layout.stepCount - before, earned);
            }
        }
        survey();
    }

    private boolean closes(int node, long endStep) {
        return isPromising(List.of(node), List.of()) && attempt(List.of(node), List.of(), SHORT_ROUNDS, endStep);
    }

    private void survey() {
        pool.open.clear();
        List<Integer> inUse = new ArrayList<>();
        List<Integer> others = new ArrayList<>();
        double[] burdens = new double[problem.nodeCount];
        for (int node = 0; node < problem.nodeCount; node++) {
            boolean isPaid = layout.counts[node] > 0 || problem.prices[node] == 0;
            if (isPaid && problem.isOpen[node]) {
                pool.open.add(node);
            }
            if (problem.prices[node] > 0 && (isPaid || problem.isOpen[node])) {
                (isPaid ? inUse : others).add(node);
                burdens[node] = burdenOf(node);
            }
        }
        inUse.sort(Comparator.comparingDouble(node -> burdens[node]));
        closable = inUse;
        unused = others;
        layout.stepCount += 10L * problem.nodeCount + layout.variables.length;
        sumSlack();
    }

    /** The effort to save one unit of price on the node: the moves, and then the size of the items. */
    private double burdenOf(int node) {
        double sum = 0;
        for (int i = 0; i < layout.counts[node]; i++) {
            int item = layout.contents[node][i];
            sum += layout.sizes[item] + (problem.homes[item] == node ? layout.nodeSizes[node] : 0);
        }
        return sum / problem.prices[node];
    }

    private void sumSlack() {
        Arrays.fill(slack, 0);
        for (int i = 0; i < pool.open.size(); i++) {
            addFree(slack, pool.open.get(i), 1);
        }
        layout.stepCount += pool.open.size();
    }

    private void addFree(long[] sum, int node, int sign) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] += sign * Math.max(0, layout.free[node][i]);
        }
    }

    private List<Integer> smallestTwo() {
        return closable.stream()
                .sorted(Comparator.comparingDouble(node -> layout.nodeSizes[node]))
                .limit(2)
                .toList();
    }

    /** The largest unused node, if it is larger than the smallest in use and could replace the two smallest. */
    private List<Integer> largerNode() {
        List<Integer> smallest = smallestTwo();
        Optional<Integer> larger = unused.stream()
                .filter(node -> smallest.size() == 2
                        && layout.nodeSizes[node] > layout.nodeSizes[smallest.get(0)]
                        && problem.prices[node] < priceOf(smallest)
                        && layout.couldTake(node, layout.contents[smallest.get(0)][0]))
                .max(Comparator.comparingDouble(node -> layout.nodeSizes[node]));
        return larger.stream().toList();
    }

    /**
     * Opens one node, the best bargain first, in exchange for all nodes whose items fit on it. Random exchanges are too
     * small to find a node that pays only in place of eight others.
     */
    private void exchangeManyForOne(long endStep) {
        Set<List<Double>> refused = new HashSet<>(); // look-up only
        List<Integer> bargains = unused.stream()
                .sorted(Comparator.comparingDouble(node -> problem.prices[node] / layout.nodeSizes[node]))
                .toList();
        for (int node : bargains) {
            List<Double> offer = List.of(problem.prices[node], layout.nodeSizes[node]);
            if (layout.stepCount >= endStep || refused.contains(offer)) {
                continue;
            }
            List<Integer> closed = replaceableBy(node);
            List<Integer> opened = List.of(node);
            if (priceOf(closed) > problem.prices[node]
                    && isPromising(closed, opened)
                    && attempt(closed, opened, SHORT_ROUNDS, endStep)) {
                current.save();
                survey();
            } else if (!closed.isEmpty()) { // If none was replaceable, a constraint may bar just this node.
                refused.add(offer);
            }
        }
    }

    /** The most promising nodes in use whose items fit on the unused node together. */
    private List<Integer> replaceableBy(int unusedNode) {
        long[] room = layout.free[unusedNode].clone();
        List<Integer> replaceable = new ArrayList<>();
        for (int node : closable) {
            long[] load = new long[room.length];
            for (int i = 0; i < layout.counts[node]; i++) {
                Layout.add(load, problem.needs[layout.contents[node][i]], 1);
            }
            layout.stepCount += 1 + layout.counts[node];
            if (Layout.covers(room, load) && itemsOn(node).allMatch(item -> layout.allows(item, unusedNode))) {
                Layout.add(room, load, -1);
                replaceable.add(node);
            }
        }
        return replaceable;
    }

    /** Exchanges nodes that carry little for their price for unused nodes that offer much for theirs. */
    private void exchangeAtRandom(long endStep) {
        long failuresMax = (long) FAILURES_PER_NODE * problem.nodeCount;
        for (long failureCount = 0;
                failureCount < failuresMax && !closable.isEmpty() && layout.stepCount < endStep;
                failureCount++) {
            List<Integer> closed = IntStream.rangeClosed(0, random.lowBelow(EXCHANGED_MAX))
                    .mapToObj(i -> closable.get(random.lowBelow(closable.size())))
                    .distinct()
                    .toList();
            List<Integer> opened = new ArrayList<>();
            for (int i = unused.isEmpty() ? 0 : random.below(2 * EXCHANGED_MAX); i > 0; i--) {
                int node = bargain();
                if (!opened.contains(node) && priceOf(opened) + problem.prices[node] < priceOf(closed)) {
                    opened.add(node);
                }
            }
            layout.stepCount += 30;
            if (isPromising(closed, opened) && attempt(closed, opened, SHORT_ROUNDS, endStep)) {
                current.save();
                survey();
                failureCount = 0;
            }
        }
    }

    private int bargain() {
        int best = unused.get(random.below(unused.size()));
        for (int i = random.lowBelow(COMPARED_MAX); i > 0; i--) {
            int node = unused.get(random.below(unused.size()));
            boolean isBetter =
                    layout.nodeSizes[node] * problem.prices[best] > layout.nodeSizes[best] * problem.prices[node];
            best = isBetter ? node : best;
        }
        return best;
    }

    private double priceOf(List<Integer> nodes) {
        double sum = 0;
        for (int node : nodes) {
            sum += problem.prices[node];
        }
        return sum;
    }

    /** False if it is plain that the other nodes cannot take the items, or that the moves are too many. */
    private boolean isPromising(List<Integer> closed, List<Integer> opened) {
        long[] left = slack.clone();
        opened.forEach(node -> addFree(left, node, 1));
        int moveCount = layout.moved.size();
        for (int node : closed) {
            addFree(left, node, pool.open.contains(node) ? -1 : 0);
            for (int i = 0; i < layout.counts[node]; i++) {
                Layout.add(left, problem.needsAtHome[layout.contents[node][i]], -1);
                moveCount += layout.movedChange(layout.contents[node][i], Problem.NO_NODE);
            }
            layout.stepCount += 10 + layout.counts[node];
        }
        if (Arrays.stream(left).anyMatch(amount -> amount < 0)) {
            return false;
        }
        pool.hasLackedMoves |= moveCount > current.movesMax;
        return moveCount <= current.movesMax
                && closed.stream().flatMapToInt(this::itemsOn).allMatch(item -> hasOtherNode(item, closed, opened));
    }

    private IntStream itemsOn(int node) {
        return Arrays.stream(Arrays.copyOf(layout.contents[node], layout.counts[node]));
    }

    private boolean hasOtherNode(int item, List<Integer> closed, List<Integer> opened) {
        for (int i = 0; i < pool.open.size(); i++) {
            layout.stepCount++;
            if (layout.couldTake(pool.open.get(i), item) && !closed.contains(pool.open.get(i))) {
                return true;
            }
        }
        return opened.stream().anyMatch(node -> layout.couldTake(node, item));
    }

    /**
     * Tries to exchange the {@code closed} nodes for the {@code opened} nodes, and returns whether the arrangement is
     * better. Leaves a better arrangement unsaved, and reverts any other.
     */
    private boolean attempt(List<Integer> closed, List<Integer> opened, int roundsPerItem, long endStep) {
        int[] items = closed.stream().flatMapToInt(this::itemsOn).toArray();
        closed.forEach(pool.open::remove);
        opened.forEach(pool.open::add);
        for (int item : items) {
            pool.add(item);
        }
        boolean isBetter =
                pool.empty(priceOf(closed) - priceOf(opened), (long) roundsPerItem * (items.length + 2), endStep)
                        && current.keepsRules()
                        && current.beatsSaved(current.tolerance());
        if (!isBetter) {
            current.revert();
            pool.resetWeights();
            opened.forEach(pool.open::remove);
            for (int node : closed) {
                if (problem.isOpen[node]) {
                    pool.open.add(node);
                }
            }
        }
        return isBetter;
    }
}
