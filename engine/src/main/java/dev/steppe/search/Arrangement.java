package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import dev.steppe.search.spi.ArrangementCost;
import dev.steppe.search.spi.ArrangementRule;
import java.util.Arrays;

/**
 * The present arrangement with its faults and its cost, and the best one so far. A step is any number of {@link #move}s
 * that ends with {@link #commit} or {@link #rollBack}. Owned by one search.
 *
 * <p><i>Faults</i> are wanted items without a node, misplaced items, overfull nodes and broken rules. Fewer faults are
 * better at any cost. The listeners of the problem learn of a move only when their answer is needed, which spares them
 * most steps.
 */
final class Arrangement {
    /** One fault. An overfull node has one, and parts of another for its excess. */
    static final long FAULT = 1 << 10;

    /** How many orders of a step's moves are tried. */
    private static final int ORDERS_MAX = 6;
    /** A sum of costs is exact to about this part of its largest term. */
    private static final double PRECISION = 1e-12;

    final Problem problem;
    final Layout layout;
    final Costs costs;
    final MoveOrder order;
    final SearchRandom random;

    /** The amount that is added to the cost of each moved item. */
    double surcharge;

    int movesMax;

    private final ArrangementCost[] listeningCosts;
    private final ArrangementRule[] rules;
    private final int[] violationsMax;
    private final boolean[] wasOverfull;
    private Change[] journal = new Change[0];
    private int changeCount;
    private int toldCount;
    private double cost;
    private long faults;
    private double listenedCost;
    private long violationCount;
    private double tolerance;

    private final IndexSet unsaved;
    private final int[] savedNodes;
    private final long[] savedTurns;
    private double savedCost;
    private long savedFaults;
    private int savedMovedCount;

    /** One move of the open step, with the values that it has replaced. */
    private static final class Change {
        int item;
        int from;
        int to;
        long turn;
        long faults;
        double cost;
        double itemCost;
        double sourceCost;
        double targetCost;
    }

    /** An arrangement with each item at its start, unless a rule refuses that. */
    Arrangement(Problem problem, long seed) {
        this.problem = problem;
        random = new SearchRandom(seed);
        layout = new Layout(problem);
        costs = new Costs(layout);
        order = new MoveOrder(layout, random);
        movesMax = problem.movesMax;
        listeningCosts = problem.arrangementCosts.toArray(ArrangementCost[]::new);
        rules = problem.rules.toArray(ArrangementRule[]::new);
        violationsMax =
                Arrays.stream(rules).mapToInt(ArrangementRule::violationCount).toArray();
        wasOverfull = new boolean[problem.nodeCount];
        unsaved = new IndexSet(problem.itemCount);
        savedNodes = layout.nodeOf.clone();
        savedTurns = order.turns.clone();
        for (int node = 0; node < problem.nodeCount; node++) {
            wasOverfull[node] = layout.isOverfull(node);
            faults += excessOn(node);
            tolerance += PRECISION * Math.abs(costs.ofNodes[node]);
        }
        for (int item = 0; item < problem.itemCount; item++) {
            if (problem.roles[item] == Problem.Role.RETIRING) {
                tell(item, problem.homes[item], NO_NODE);
            }
            faults += problem.isVariable(item) ? faultOf(item, layout.nodeOf[item]) : 0;
            tolerance += PRECISION * Math.abs(costs.ofItems[item]);
        }
        listen();
        placeStarts();
        problem.sets.forEach(set -> set.begin(layout.nodeOf[set.members[0]]));
        tolerance += PRECISION * (1 + Math.abs(cost) + listenedCost);
        cost = 0;
        save();
        layout.stepCount = 0;
    }

    private void placeStarts() {
        for (int item : layout.variables) {
            if (problem.roles[item] == Problem.Role.WANTED && problem.starts[item] != NO_NODE) {
                move(item, problem.starts[item]);
                order.makeLast(item);
            }
            boolean endsBundle = item + 1 == problem.itemCount || problem.bundles[item + 1] != problem.bundles[item];
            if (endsBundle && keepsRules()) {
                commit();
            } else if (endsBundle) {
                rollBack(0);
            }
        }
        commit();
    }

    /** The present cost, relative to the start. */
    double cost() {
        tellAll();
        return cost + listenedCost + surcharge * layout.moved.size();
    }

    /** The most that the listeners' costs can fall, between steps. */
    double listenedCost() {
        return listenedCost;
    }

    /** The present number of faults, in units of which only differences have a meaning. */
    long faults() {
        tellAll();
        return faults + (problem.repairsRules ? FAULT * violationCount : 0);
    }

    /** The difference of costs below which a change is a rounding error. */
    double tolerance() {
        return tolerance;
    }

    /** Whether a fault is certain to fall if the item leaves its node. */
    boolean isAtFault(int item) {
        int node = layout.nodeOf[item];
        if (node == NO_NODE || faultOf(item, node) > 0 || (wasOverfull[node] && layout.lacksFor(item))) {
            return true;
        }
        for (SiblingSet set : problem.setsOf[item]) {
            if (set.isFaulty(node)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a move of any item may mend a rule, between steps. */
    boolean hasRulesToRepair() {
        return problem.repairsRules && violationCount > 0;
    }

    private long faultOf(int item, int node) {
        return node == NO_NODE || (problem.isMisplaced[item] && node == problem.homes[item]) ? FAULT : 0;
    }

    private long excessOn(int node) {
        if (node == NO_NODE || !wasOverfull[node]) {
            return 0;
        }
        long sum = 0;
        for (int i = 0; i < layout.dimensionCount; i++) {
            long excess = -layout.free[node][i];
            sum += excess <= 0 ? 0 : 1 + (long) ((double) FAULT * excess / (problem.capacities[node][i] + excess));
        }
        return sum == 0 ? 0 : FAULT + sum;
    }

    /** Adds a move to the open step, and checks nothing. A move to the item's own node only asks for a new turn. */
    void move(int item, int to) {
        int from = layout.nodeOf[item];
        record(item, from, to);
        if (from == to) {
            return;
        }
        cost += costs.ownChange(item, to);
        for (SiblingSet set : problem.setsOf[item]) {
            faults += FAULT * set.faultChange(from, to);
        }
        faults -= faultOf(item, from) + excessOn(from) + excessOn(to);
        layout.move(item, to);
        faults += faultOf(item, to) + excessOn(from) + excessOn(to);
        costs.ofItems[item] = costs.ofItem(item, to);
        updateCostOf(from);
        updateCostOf(to);
    }

    private void record(int item, int from, int to) {
        if (changeCount == journal.length) {
            journal = Arrays.copyOf(journal, 2 * changeCount + 16);
            for (int i = changeCount; i < journal.length; i++) {
                journal[i] = new Change();
            }
        }
        Change change = journal[changeCount++];
        change.item = item;
        change.from = from;
        change.to = to;
        change.turn = order.turns[item];
        change.faults = faults;
        change.cost = cost;
        change.itemCost = costs.ofItems[item];
        change.sourceCost = from == NO_NODE ? 0 : costs.ofNodes[from];
        change.targetCost = to == NO_NODE ? 0 : costs.ofNodes[to];
    }

    private void updateCostOf(int node) {
        if (node != NO_NODE) {
            double current = costs.ofNode(node);
            cost += current - costs.ofNodes[node];
            costs.ofNodes[node] = current;
        }
    }

    /** The number of moves in the open step. */
    int mark() {
        return changeCount;
    }

    /** Takes back all but the first {@code mark} moves of the open step. */
    void rollBack(int mark) {
        boolean wasTold = toldCount > mark;
        while (changeCount > mark) {
            Change change = journal[--changeCount];
            order.turns[change.item] = change.turn;
            if (change.from != change.to) {
                takeBack(change, changeCount < toldCount);
            }
        }
        if (wasTold) {
            toldCount = mark;
            listen();
        }
    }

    private void takeBack(Change change, boolean wasTold) {
        layout.move(change.item, change.from);
        faults = change.faults;
        cost = change.cost;
        costs.ofItems[change.item] = change.itemCost;
        if (change.from != NO_NODE) {
            costs.ofNodes[change.from] = change.sourceCost;
        }
        if (change.to != NO_NODE) {
            costs.ofNodes[change.to] = change.targetCost;
        }
        if (wasTold) {
            tell(change.item, change.to, change.from);
        }
    }

    void commit() {
        tellAll();
        for (int i = 0; i < changeCount; i++) {
            unsaved.add(journal[i].item);
        }
        changeCount = 0;
        toldCount = 0;
    }

    private void tellAll() {
        if (toldCount == changeCount) {
            return;
        }
        for (; toldCount < changeCount; toldCount++) {
            Change change = journal[toldCount];
            if (change.from != change.to) {
                tell(change.item, change.from, change.to);
            }
        }
        listen();
    }

    private void tell(int item, int from, int to) {
        for (ArrangementCost listener : listeningCosts) {
            listener.move(item, from, to);
        }
        for (ArrangementRule listener : rules) {
            listener.move(item, from, to);
        }
        layout.stepCount += listeningCosts.length + rules.length;
    }

    private void listen() {
        listenedCost = 0;
        for (ArrangementCost listener : listeningCosts) {
            listenedCost += listener.cost();
        }
        violationCount = 0;
        for (ArrangementRule rule : rules) {
            violationCount += rule.violationCount();
        }
    }

    long violationCount() {
        tellAll();
        return violationCount;
    }

    /** Whether no rule has more violations than at the start. */
    boolean keepsRules() {
        if (rules.length > 0) {
            tellAll();
        }
        for (int i = 0; i < rules.length; i++) {
            if (rules[i].violationCount() > violationsMax[i]) {
                return false;
            }
        }
        return true;
    }

    /** Seeks turns for the moves of the open step with which all moves are valid. */
    boolean findTurns() {
        for (int attempt = 0; attempt < (problem.isOrdered ? ORDERS_MAX : 1); attempt++) {
            for (int i = 0; i < changeCount; i++) {
                chooseTurn(i, attempt);
            }
            if (isInOrder()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Gives one move of the open step its turn. The later moves of a chain make room for the earlier moves, so the
     * first two attempts reverse the step.
     */
    private void chooseTurn(int position, int attempt) {
        Change change = journal[attempt == 0 ? changeCount - 1 - position : position];
        if (attempt > 2 || change.from == change.to) {
            order.makeAny(change.item);
        } else if (attempt == 1) {
            order.makeFirst(change.item);
        } else if (attempt == 2
                || !problem.isOrdered
                || change.from == NO_NODE
                || change.from == problem.homes[change.item]) {
            order.makeLast(change.item);
        }
    }

    /** Whether all moves are valid with the turns that the items of the open step have now. */
    boolean isInOrder() {
        for (int i = 0; i < changeCount; i++) {
            Change change = journal[i];
            boolean mayBeMissed =
                    problem.nodeCheck != null && change.from != NO_NODE; // A check may demand a neighbour.
            if (!order.isValidAround(change.item) || (mayBeMissed && !order.isValidOn(change.from))) {
                return false;
            }
        }
        return true;
    }

    /** Whether this arrangement is better than the saved one by more than {@code margin}. */
    boolean beatsSaved(double margin) {
        return faults() < savedFaults
                || (faults() == savedFaults && cost() < savedCost + surcharge * savedMovedCount - margin);
    }

    /** Saves this arrangement as the best so far. */
    void save() {
        for (int i = 0; i < unsaved.size(); i++) {
            int item = unsaved.get(i);
            savedNodes[item] = layout.nodeOf[item];
            savedTurns[item] = order.turns[item];
        }
        unsaved.clear();
        savedFaults = faults();
        savedCost = cost + listenedCost;
        savedMovedCount = layout.moved.size();
    }

    /** Returns to the saved arrangement. */
    void revert() {
        for (int i = 0; i < unsaved.size(); i++) {
            int item = unsaved.get(i);
            move(item, savedNodes[item]);
            order.turns[item] = savedTurns[item];
            commit();
        }
        unsaved.clear();
        cost = savedCost - listenedCost; // Drops the rounding errors of the way there and back.
    }
}
