package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import java.util.Arrays;
import org.agrona.collections.IntArrayList;

/**
 * Finds nodes for a pool of items by an ejection chain with a tabu list. An item goes where it displaces the least
 * weight, and the displaced items join the pool. An inserted item is <em>tabu</em> for some rounds: ejecting it would
 * undo the insertion. An item also gains weight with each insertion, so the items that are hard to place end up keeping
 * their nodes. Owned by one search.
 *
 * <p>Example: two nodes of 10 hold {4, 4} and {3, 3, 3}, and the pool has a 3. At first a 3 is the lightest victim,
 * which gains nothing. But the 3s become tabu and heavier, until one displaces a 4. The chain ends with {4, 3, 3} on
 * both nodes.
 */
final class EjectionPool {
    private static final int NONE = -1;
    /** The most nodes that one insertion compares. */
    private static final int NODES_MAX = 512;
    /** After this many steps, an insertion takes the best node that it has found. */
    private static final int COMPARISON_STEPS = 10_000;
    /** If two victims suffice on no node, each further node to compare is the emptiest of up to this many. */
    private static final int EMPTIEST_OF = 32;
    /** An insertion ends once it has compared the costs of this many nodes that need no victim. */
    private static final int FITTING_MAX = 16;
    /** A victim is tried in a pair with at most this many other items of its node. */
    private static final int PAIRED_MAX = 24;
    /** The part of its first weight by which an item's weight grows. */
    private static final double GROWTH = 0.02;
    /** An inserted item is tabu for a random number of rounds: up to this many for each item of the pool. */
    private static final int TABU_ROUNDS = 3;
    /** Displacing an item that has a home takes a move, so it weighs this many mean items more. */
    private static final double MOVE_WEIGHT = 2;

    /** The nodes that may be used. */
    final IndexSet open;

    /** Whether an insertion has failed because it would exceed the limit of moves. */
    boolean hasLackedMoves;

    /** Whether the steps have run out before each fault or node had one attempt. */
    boolean hasLackedSteps;

    private final Arrangement current;
    private final Layout layout;
    private final Problem problem;
    private final SearchRandom random;
    private final Candidates candidates;
    private final IntArrayList pool = new IntArrayList();
    private final double moveWeight;
    private final double[] weights;
    private final IndexSet reweighted;
    /** The tabu list: by item, the round from which it may be ejected again. */
    private final long[] tabuUntilRound;
    /** By item of the pool, the change of its own cost when it left its node. */
    private final double[] departureChanges;

    private final long[] lack;
    private final IntArrayList victims = new IntArrayList();
    private final IntArrayList bestVictims = new IntArrayList();
    private long round;
    private double stake;
    private double leastWeight;
    private double leastChange;
    private int bestNode;
    private int fittingCount;
    /** The item whose latest insertions the {@link #refusedNodes} have refused. */
    private int refusedItem = NONE;

    private final IndexSet refusedNodes;

    EjectionPool(Arrangement current, Candidates candidates) {
        this.current = current;
        this.candidates = candidates;
        layout = current.layout;
        problem = current.problem;
        random = current.random;
        open = new IndexSet(problem.nodeCount);
        refusedNodes = new IndexSet(problem.nodeCount);
        reweighted = new IndexSet(problem.itemCount);
        moveWeight = MOVE_WEIGHT
                * Arrays.stream(layout.variables)
                        .mapToDouble(item -> layout.sizes[item])
                        .average()
                        .orElse(0);
        weights = new double[problem.itemCount];
        Arrays.setAll(weights, this::firstWeightOf);
        tabuUntilRound = new long[problem.itemCount];
        departureChanges = new double[problem.itemCount];
        lack = new long[layout.dimensionCount];
    }

    private double firstWeightOf(int item) {
        return Double.MIN_NORMAL + layout.sizes[item] + (problem.homes[item] == NO_NODE ? 0 : moveWeight);
    }

    /** Adds the item to the pool, and removes it from its node if it has one. */
    void add(int item) {
        departureChanges[item] = current.costs.ownChange(item, NO_NODE);
        current.move(item, NO_NODE);
        current.commit();
        pool.addInt(item);
    }

    /**
     * Tries to find nodes for all items, and forgets the rest. Returns whether none is left.
     *
     * @param gain the gain if the pool is emptied; no insertion may raise the own cost of an item by more
     */
    boolean empty(double gain, long roundsMax, long endStep) {
        stake = gain;
        for (long end = round + roundsMax; !pool.isEmpty() && round < end && layout.stepCount < endStep; ) {
            insertOne();
        }
        boolean isEmptied = pool.isEmpty();
        pool.clear();
        refusedItem = NONE;
        round += TABU_ROUNDS * (problem.itemCount + 1L);
        return isEmptied;
    }

    void resetWeights() {
        for (int i = 0; i < reweighted.size(); i++) {
            weights[reweighted.get(i)] = firstWeightOf(reweighted.get(i));
        }
        reweighted.clear();
    }

    private void insertOne() {
        round++;
        int position = random.below(pool.size());
        int item = pool.getInt(position);
        if (item != refusedItem) {
            refusedNodes.clear();
        }
        choose(item);
        weights[item] += GROWTH * firstWeightOf(item);
        reweighted.add(item);
        if (bestNode == NO_NODE) {
            refusedItem = NONE;
            candidates.targetFor(item); // Lists the nodes of a kind that has few.
        } else if (exchange(item)) {
            pool.fastUnorderedRemove(position);
            tabuUntilRound[item] = round + 1 + random.below(TABU_ROUNDS * (pool.size() + 1));
            refusedItem = NONE;
        } else {
            refusedItem = item;
            refusedNodes.add(bestNode);
        }
    }

    private void choose(int item) {
        leastWeight = Double.MAX_VALUE;
        leastChange = Double.MAX_VALUE;
        bestNode = NO_NODE;
        fittingCount = 0;
        layout.stepCount += 10;
        int[] few = candidates.nodesFor(item);
        boolean isFew = few.length < open.size();
        int count = isFew ? few.length : open.size();
        int home = problem.homes[item];
        if (home != NO_NODE && !problem.isMisplaced[item] && layout.fits(item, home)) {
            compare(item, home, false);
        }
        long end = layout.stepCount + COMPARISON_STEPS;
        for (int i = 0, at = random.below(count); i < Math.min(NODES_MAX, count) && !hasEnough(end); i++) {
            compare(item, isFew ? few[at] : open.get(at), false);
            at = at + 1 == count ? 0 : at + 1;
        }
        if (bestNode != NO_NODE) {
            return;
        }
        end = layout.stepCount + COMPARISON_STEPS;
        for (int i = 0, at = random.below(count); i < Math.min(NODES_MAX, count) && !hasEnough(end); i++) {
            int emptiest = isFew ? few[at] : open.get(at);
            for (int k = Math.min(count / EMPTIEST_OF, EMPTIEST_OF); k > 0; k--) {
                int node = isFew ? few[random.below(count)] : open.get(random.below(count));
                emptiest = lackOf(item, node) < lackOf(item, emptiest) ? node : emptiest;
            }
            compare(item, emptiest, true);
            at = at + 1 == count ? 0 : at + 1;
        }
    }

    private boolean hasEnough(long endStep) {
        return fittingCount >= FITTING_MAX || (bestNode != NO_NODE && layout.stepCount > endStep);
    }

    /** The sum of the parts of the item's needs that are not free on the node. */
    private double lackOf(int item, int node) {
        long[] need = problem.needs[item];
        double sum = 0;
        for (int i = 0; i < need.length; i++) {
            sum += need[i] > Math.max(0, layout.free[node][i]) ? 1 - (double) layout.free[node][i] / need[i] : 0;
        }
        layout.stepCount++;
        return sum;
    }

    private boolean exchange(int item) {
        for (int i = 0; i < bestVictims.size(); i++) {
            int victim = bestVictims.getInt(i);
            departureChanges[victim] = current.costs.ownChange(victim, NO_NODE);
            current.move(victim, NO_NODE);
        }
        long violationCount = current.violationCount();
        current.move(item, bestNode);
        boolean hasMoves = layout.moved.size() <= current.movesMax;
        hasLackedMoves |= !hasMoves;
        if (!hasMoves || (current.violationCount() > violationCount && !current.keepsRules()) || !current.findTurns()) {
            current.rollBack(0);
            return false;
        }
        current.commit();
        for (int i = 0; i < bestVictims.size(); i++) {
            pool.addInt(bestVictims.getInt(i));
        }
        return true;
    }

    /** Notes the lightest items whose ejection makes room on the node, if they are the lightest so far. */
    private void compare(int item, int node, boolean ejectsMany) {
        if (!open.contains(node)) {
            return;
        }
        long[] free = layout.free[node];
        long[] need = problem.needsOn(item, node);
        layout.stepCount += 2;
        victims.clear();
        for (int i = 0; i < lack.length; i++) {
            lack[i] = need[i] == 0 ? 0 : need[i] - free[i];
        }
        double weight = problem.setsOf[item].length == 0 ? 0 : ejectRivals(item, node);
        if (weight >= leastWeight && weight > 0) {
            return;
        }
        int worst = 0;
        for (int i = 1; i < lack.length; i++) {
            worst = lack[i] > lack[worst] ? i : worst;
        }
        if (lack[worst] <= 0 && !refusedNodes.contains(node)) {
            offer(item, node, NONE, NONE, weight);
            return;
        } else if (leastWeight == 0) {
            return;
        }
        if (refusedNodes.contains(node)) {
            compareAtRandom(item, node, weight, ejectsMany);
        } else if (ejectsMany) {
            compareMany(item, node, weight);
        } else {
            comparePairs(item, node, weight, worst);
        }
    }

    /** Adds the siblings that are in the way to the victims, and returns their weight. */
    private double ejectRivals(int item, int node) {
        double weight = 0;
        for (SiblingSet set : problem.setsOf[item]) {
            if (set.isFull(NO_NODE, node)) {
                int rival = layout.rivalOf(item, set, node, random);
                if (rival == NONE || tabuUntilRound[rival] > round) {
                    return Double.MAX_VALUE;
                }
                weight += victims.containsInt(rival) ? 0 : eject(rival, node);
            }
        }
        return weight;
    }

    private double eject(int victim, int node) {
        victims.addInt(victim);
        if (layout.nodeOf[victim] == node) {
            Layout.add(lack, layout.taken[victim], -1);
        }
        return weights[victim];
    }

    /**
     * Whether the item may eject the victim. A wanted item gains nothing by displacing its own replica, although that
     * is often the lightest victim.
     */
    @SuppressWarnings("ReferenceEquality") // Replicas share one array.
    private boolean mayEject(int victim, int item) {
        boolean isReplica = problem.needs[victim] == problem.needs[item]
                && problem.homes[victim] == NO_NODE
                && problem.kinds[victim] == problem.kinds[item];
        return tabuUntilRound[victim] <= round && !isReplica && (victims.isEmpty() || !victims.containsInt(victim));
    }

    private void comparePairs(int item, int node, double weightSoFar, int worst) {
        long[][] taken = layout.taken;
        int[] content = layout.contents[node];
        int count = layout.counts[node];
        layout.stepCount += count;
        long largest = 0;
        for (int i = 0; i < count; i++) {
            int first = content[i];
            double weight = weightSoFar + weights[first];
            long rest = lack[worst] - taken[first][worst];
            boolean mayCover = rest <= largest;
            largest = Math.max(largest, taken[first][worst]);
            if (!mayCover || weight >= leastWeight || !mayEject(first, item)) {
                continue;
            }
            if (rest <= 0 && covers(taken[first], current.costs.nothing)) {
                offer(item, node, first, NONE, weight);
                continue;
            }
            layout.stepCount += Math.min(i, PAIRED_MAX) / 2;
            for (int k = Math.max(0, i - PAIRED_MAX); k < i; k++) {
                int second = content[k];
                if (weight + weights[second] < leastWeight
                        && taken[second][worst] >= rest
                        && mayEject(second, item)
                        && covers(taken[first], taken[second])) {
                    offer(item, node, first, second, weight + weights[second]);
                }
            }
        }
    }

    private boolean covers(long[] first, long[] second) {
        layout.stepCount++;
        for (int i = 0; i < lack.length; i++) {
            if (first[i] + second[i] < lack[i]) {
                return false;
            }
        }
        return true;
    }

    /** Ejects the item that frees most for its weight, and so on. */
    private void compareMany(int item, int node, double weightSoFar) {
        double weight = weightSoFar;
        boolean isOption = layout.couldTake(node, item);
        while (isOption && !covers(current.costs.nothing, current.costs.nothing)) {
            int best = NONE;
            double bestRelief = 0;
            for (int i = 0; i < layout.counts[node]; i++) {
                int other = layout.contents[node][i];
                double relief = reliefBy(other) / weights[other];
                if (relief > bestRelief && mayEject(other, item)) {
                    best = other;
                    bestRelief = relief;
                }
            }
            layout.stepCount += layout.counts[node];
            weight += best == NONE ? 0 : eject(best, node);
            isOption = best != NONE && weight < leastWeight;
        }
        if (isOption) {
            offer(item, node, NONE, NONE, weight);
        }
    }

    private double reliefBy(int item) {
        double relief = 0;
        for (int i = 0; i < lack.length; i++) {
            relief += lack[i] <= 0 ? 0 : Math.min(1, (double) layout.taken[item][i] / lack[i]);
        }
        return relief;
    }

    /**
     * Ejects a random item first. The amounts do not show why the node has refused the item, so any other item may be
     * the cause.
     */
    private void compareAtRandom(int item, int node, double weightSoFar, boolean isLastResort) {
        int other = isLastResort && layout.counts[node] > 0 ? candidates.itemOn(node) : NONE;
        if (other != NONE && mayEject(other, item)) {
            double weight = weightSoFar + eject(other, node);
            if (weight < leastWeight) {
                compareMany(item, node, weight);
            }
        }
    }

    private void offer(int item, int node, int first, int second, double weight) {
        layout.stepCount++;
        if (!layout.allows(item, node) || (problem.isMisplaced[item] && node == problem.homes[item])) {
            return;
        }
        double ownChange = current.costs.ownChange(item, node);
        double change = weight > 0 ? 0 : ownChange + current.costs.arrivalChange(item, node);
        fittingCount += weight > 0 ? 0 : 1;
        if (ownChange + departureChanges[item] > stake || (weight == 0 && change >= leastChange)) {
            return;
        }
        leastWeight = weight;
        leastChange = weight > 0 ? Double.MAX_VALUE : change;
        bestNode = node;
        bestVictims.clear();
        for (int i = 0; i < victims.size(); i++) {
            bestVictims.addInt(victims.getInt(i));
        }
        if (first != NONE) {
            bestVictims.addInt(first);
        }
        if (second != NONE) {
            bestVictims.addInt(second);
        }
    }
}
