package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

/**
 * Tries shifts, swaps and chains, and commits each that is valid and raises the cost by less than its allowance. A step
 * that mends a fault is committed at any cost, and one that adds a fault never. Owned by one search.
 *
 * <p>A shift or a swap is judged first by capacity and then by the change of its cost, both without making it; few get
 * further. A chain puts an item on a node whether or not it fits, moves others from there to their best nodes until it
 * does, and brings items home to the node that it has left. That exchanges a large item for several small ones.
 */
final class LocalMoves {
    private static final int NONE = -1;
    /** The most items that a chain moves away from its target. */
    private static final int EJECTIONS_MAX = 8;
    /** A chain ends after this many victims for which it finds no node, or no gain. */
    private static final int MISSES_MAX = 3;
    /** Each victim is the best of this many random items. */
    private static final int VICTIMS_COMPARED = 3;
    /** The most nodes that are compared for a victim, besides its home and the node that the chain has vacated. */
    private static final int TARGETS_MAX = 32;

    /** Counts as a cost of each moved item in the decision about a step, but not in the result. */
    double toll;

    private final Arrangement current;
    private final Layout layout;
    private final Problem problem;
    private final Costs costs;
    private final Candidates candidates;
    private final SearchRandom random;
    private double costBefore;
    private long faultsBefore;
    private int movedBefore;
    private double targetChange;
    /** The moved item that gains least, as far as known. */
    private int weakest = NONE;

    LocalMoves(Arrangement current, Candidates candidates) {
        this.current = current;
        this.candidates = candidates;
        layout = current.layout;
        problem = current.problem;
        costs = current.costs;
        random = current.random;
    }

    /** The change of the cost by a shift; NaN if the item does not fit. */
    double shiftChange(int item, int to) {
        return layout.fits(item, to) ? costs.shiftChange(item, to) : Double.NaN;
    }

    /**
     * The change of the cost by a swap; NaN if an item does not fit, or {@code other} is not allowed on its new node.
     */
    double swapChange(int item, int other) {
        return layout.fitsInstead(item, other)
                        && layout.fitsInstead(other, item)
                        && layout.allows(other, layout.nodeOf[item])
                ? costs.swapChange(item, other)
                : Double.NaN;
    }

    boolean shift(int item, int to, double allowance) {
        int movedChange = layout.movedChange(item, to);
        double slack = slack(shiftChange(item, to), movedChange, allowance);
        if (Double.isNaN(slack) || (slack <= 0 && !mayRepair(item)) || layout.isCrowdedOut(item, to)) {
            return false;
        }
        boolean needsMove = layout.moved.size() + movedChange > current.movesMax;
        if (needsMove && !(lossOfWeakest() < (mayRepair(item) ? Double.MAX_VALUE : slack + toll + current.surcharge))) {
            return false;
        }
        begin();
        current.move(item, to);
        if (needsMove) {
            current.move(weakest, problem.homes[weakest]);
            weakest = NONE;
        }
        return conclude(allowance);
    }

    /**
     * What it costs to take back the move that gains least; NaN if none is known. Each call compares one more random
     * move.
     */
    private double lossOfWeakest() {
        if (layout.moved.isEmpty()) {
            return Double.NaN;
        }
        int other = layout.moved.draw(random);
        double loss = lossOf(other);
        double known = weakest == NONE || !layout.moved.contains(weakest) ? Double.NaN : lossOf(weakest);
        weakest = known <= loss || Double.isNaN(loss) ? weakest : other;
        return known <= loss || Double.isNaN(loss) ? known : loss;
    }

    private double lossOf(int item) {
        int home = problem.homes[item];
        return problem.isMisplaced[item] || !layout.fits(item, home) || layout.isCrowdedOut(item, home)
                ? Double.NaN
                : costs.shiftChange(item, home);
    }

    boolean swap(int item, int other, double allowance) {
        int from = layout.nodeOf[item];
        int to = layout.nodeOf[other];
        int movedChange = layout.movedChange(item, to) + layout.movedChange(other, from);
        if (layout.moved.size() + movedChange > current.movesMax) {
            return false;
        }
        double slack = slack(swapChange(item, other), movedChange, allowance);
        if (Double.isNaN(slack) || (slack <= 0 && !mayRepair(item))) {
            return false;
        }
        begin();
        current.move(item, to);
        current.move(other, from);
        return conclude(allowance);
    }

    /** How much of the allowance a change leaves at best. */
    private double slack(double change, int movedChange, double allowance) {
        return allowance + current.listenedCost() - change - (toll + current.surcharge) * movedChange;
    }

    private boolean mayRepair(int item) {
        return current.hasRulesToRepair() || current.isAtFault(item);
    }

    /** Gives a moved item another turn, which may free the way for later steps. */
    void reorder(int item) {
        begin();
        current.move(item, layout.nodeOf[item]);
        conclude(Double.MAX_VALUE);
    }

    boolean chain(int item, int to, double allowance) {
        if (!layout.couldTake(to, item)) {
            return false;
        }
        int from = layout.nodeOf[item];
        begin();
        current.move(item, to);
        if (!ejectRivals(item, from) || !current.keepsRules() || !relieve(item, from)) {
            current.rollBack(0);
            return false;
        }
        bringHome(from);
        return conclude(allowance);
    }

    private boolean ejectRivals(int item, int vacated) {
        int node = layout.nodeOf[item];
        for (SiblingSet set : problem.setsOf[item]) {
            if (set.isLimited() && set.count(set.valueOf(node)) > set.limit) {
                int rival = layout.rivalOf(item, set, node, random);
                int target = rival == NONE ? NO_NODE : bestTarget(rival, vacated);
                if (target == NO_NODE) {
                    return false;
                }
                current.move(rival, target);
            }
        }
        return true;
    }

    /** Moves others from the item's node as long as it is overfull or that gains; returns whether the item fits. */
    private boolean relieve(int item, int vacated) {
        int node = layout.nodeOf[item];
        boolean lacksRoom = layout.lacksFor(item);
        for (int count = 0, missCount = 0; count < EJECTIONS_MAX && missCount < MISSES_MAX; ) {
            int other = lacksRoom ? mostRelieving(item) : candidates.itemOn(node);
            int target = other == item ? NO_NODE : bestTarget(other, vacated);
            if (target != NO_NODE
                    && (lacksRoom || targetChange + costs.departureChange(other) < 0)
                    && moveWithinRules(other, target)) {
                lacksRoom = layout.lacksFor(item);
                count++;
            } else {
                missCount++;
            }
        }
        return !lacksRoom;
    }

    /** Among a few others on the item's node, the one that frees most of what is lacking; else the item itself. */
    private int mostRelieving(int item) {
        int node = layout.nodeOf[item];
        long[] free = layout.free[node];
        int best = item;
        double bestRelief = 0;
        for (int i = 0; i < VICTIMS_COMPARED || (best == item && i < layout.counts[node]); i++) {
            int other = candidates.itemOn(node);
            double relief = 0;
            for (int k = 0; other != item && k < free.length; k++) {
                relief += free[k] >= 0 ? 0 : Math.min(1, (double) layout.taken[other][k] / -free[k]);
            }
            best = relief > bestRelief ? other : best;
            bestRelief = Math.max(relief, bestRelief);
            layout.stepCount++;
        }
        return best;
    }

    /** The cheapest of some nodes with room; sets {@link #targetChange}, which leaves out the item's present node. */
    private int bestTarget(int item, int vacated) {
        int[] nodes = candidates.nodesFor(item);
        int count = Math.min(TARGETS_MAX, nodes.length);
        int best = NO_NODE;
        targetChange = Double.MAX_VALUE;
        layout.stepCount += 2 + count / 3;
        for (int i = -2, at = random.below(nodes.length); i < count; i++) {
            int node = i == -2 ? vacated : i == -1 ? problem.homes[item] : nodes[at];
            at = i < 0 ? at : at + 1 == nodes.length ? 0 : at + 1;
            if (node != NO_NODE
                    && layout.fits(item, node)
                    && node != layout.nodeOf[item]
                    && layout.allows(item, node)
                    && !(problem.isMisplaced[item] && node == problem.homes[item])) {
                double change = costs.arrivalChange(item, node)
                        + costs.ownChange(item, node)
                        + (toll + current.surcharge) * layout.movedChange(item, node);
                if (change < targetChange && !layout.isCrowdedOut(item, node)) {
                    best = node;
                    targetChange = change;
                }
            }
        }
        return best;
    }

    private void bringHome(int node) {
        for (int i = 0; layout.absentCounts[node] > 0 && i < layout.residents[node].length; i++) {
            int item = layout.residents[node][i];
            int at = layout.nodeOf[item];
            if (at != node && at != NO_NODE && lossOf(item) < toll + current.surcharge) {
                moveWithinRules(item, node);
            }
        }
        layout.stepCount += layout.residents[node].length / 4;
    }

    private boolean moveWithinRules(int item, int to) {
        int mark = current.mark();
        current.move(item, to);
        boolean isKept = current.keepsRules();
        if (!isKept) {
            current.rollBack(mark);
        }
        return isKept;
    }

    /** Opens a step. */
    void begin() {
        costBefore = current.cost();
        faultsBefore = current.faults();
        movedBefore = layout.moved.size();
    }

    /** Commits the open step or takes it back; returns whether it was committed. */
    boolean conclude(double allowance) {
        double costMax = costBefore + allowance - toll * (layout.moved.size() - movedBefore);
        boolean isTaken = layout.moved.size() <= current.movesMax
                && (current.faults() < faultsBefore || (current.faults() == faultsBefore && current.cost() < costMax))
                && current.keepsRules()
                && current.findTurns();
        if (isTaken) {
            current.commit();
        } else {
            current.rollBack(0);
        }
        return isTaken;
    }
}
