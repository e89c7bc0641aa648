package dev.steppe.search;

import dev.steppe.search.spi.ArrangementCost;
import dev.steppe.search.spi.ArrangementRule;
import dev.steppe.search.spi.Inventory;
import dev.steppe.search.spi.LoadCost;
import dev.steppe.search.spi.PlacementCost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Items with vectors of needs, nodes with capacities, and what an arrangement of them costs. Items and nodes are
 * numbered from 0. An item's <i>home</i> is the node on which it runs; elsewhere it is a <i>visitor</i>. One thread
 * fills it in, and then hands it to one {@link Search}.
 */
public final class Problem {
    public static final int NO_NODE = Inventory.NO_NODE;

    /** The turn of an item that the search may order freely. */
    static final int ANY_TURN = -1;

    private static final SiblingSet[] NO_SETS = {};

    final int nodeCount;
    final int itemCount;
    final long[][] capacities;
    final boolean[] isOpen;
    final double[] prices;

    final long[][] needs;
    final long[][] needsAtHome;
    final int[] homes;
    final int[] kinds;
    final Role[] roles;
    final double[] moveCosts;
    final boolean[] isMisplaced;
    final boolean[] isChecked;
    final int[] starts;
    final int[] priorities;
    final int[] bundles;
    final int[] lateTurns;
    final SiblingSet[][] setsOf;

    final List<SiblingSet> sets = new ArrayList<>();
    final List<LoadCost> loadCosts = new ArrayList<>();
    final List<PlacementCost> placementCosts = new ArrayList<>();
    final List<ArrangementCost> arrangementCosts = new ArrayList<>();
    final List<ArrangementRule> rules = new ArrayList<>();
    final Eligibility eligibility;

    @Nullable
    NodeCheck nodeCheck;

    boolean isOrdered;
    boolean repairsRules;
    boolean seeksGains;
    int movesMax = Integer.MAX_VALUE;
    double threshold;

    enum Role {
        /** Stays at home. */
        FIXED,
        MOVABLE,
        /** Has no home, and needs a node. */
        WANTED,
        /** Leaves its home for good, after all moves. */
        RETIRING
    }

    /** Decides whether a node accepts a kind of item, whatever else is on the node. Results are cached. */
    @FunctionalInterface
    public interface Eligibility {
        boolean allows(int kind, int node);
    }

    /** A check that needs a replay of a node's changes. It is slow, and so runs last. */
    @FunctionalInterface
    public interface NodeCheck {
        /** Whether the node takes each visitor among the first {@code count} items; the others leave, in this order. */
        boolean admits(int node, int[] items, int count);
    }

    /** Nodes that are closed and free of charge, and items that are yet to be described. */
    public Problem(long[][] capacities, int itemCount, Eligibility eligibility) {
        this.capacities = capacities;
        this.itemCount = itemCount;
        this.eligibility = eligibility;
        nodeCount = capacities.length;
        isOpen = new boolean[nodeCount];
        prices = new double[nodeCount];
        needs = new long[itemCount][];
        needsAtHome = new long[itemCount][];
        homes = new int[itemCount];
        kinds = new int[itemCount];
        roles = new Role[itemCount];
        moveCosts = new double[itemCount];
        isMisplaced = new boolean[itemCount];
        isChecked = new boolean[itemCount];
        starts = new int[itemCount];
        priorities = new int[itemCount];
        bundles = new int[itemCount];
        lateTurns = new int[itemCount];
        setsOf = new SiblingSet[itemCount][];
        Arrays.setAll(bundles, item -> item);
        Arrays.fill(roles, Role.FIXED);
        Arrays.fill(lateTurns, ANY_TURN);
        Arrays.fill(setsOf, NO_SETS);
    }

    /** Lets the node accept visitors. */
    public void open(int node) {
        isOpen[node] = true;
    }

    /** Sets what the node costs while it has an item that is movable or wanted. */
    public void price(int node, double price) {
        prices[node] = price;
    }

    /**
     * Describes a fixed item. Items may share arrays.
     *
     * @param kind equal for items that are eligible for the same nodes
     * @param atHome differs from {@code away} in the dimensions that count only visitors
     */
    public void describe(int item, int kind, long[] away, long[] atHome, int home) {
        kinds[item] = kind;
        needs[item] = away;
        needsAtHome[item] = atHome;
        homes[item] = home;
        starts[item] = home;
    }

    /** The item may leave its home, at this cost. */
    public void letMove(int item, double cost) {
        roles[item] = Role.MOVABLE;
        moveCosts[item] = cost;
    }

    /** Counts a fault while the item is at home. */
    public void markMisplaced(int item) {
        isMisplaced[item] = true;
    }

    /**
     * Marks the item as wanted, which counts a fault while the item has no node.
     *
     * @param start a valid node to begin with, or {@link #NO_NODE}
     * @param bundle the first of the successive items that are placed all or not at all
     */
    public void want(int item, int start, int priority, int bundle) {
        roles[item] = Role.WANTED;
        starts[item] = start;
        priorities[item] = priority;
        bundles[item] = bundle;
    }

    /** The wanted item arrives, or the fixed item leaves for good, after all moves; {@code turn} orders such items. */
    public void changeLate(int item, int turn) {
        lateTurns[item] = turn;
        roles[item] = roles[item] == Role.FIXED ? Role.RETIRING : roles[item];
    }

    /** Where the item is a visitor, {@code check} decides too. All items have the same check. */
    public void check(int item, NodeCheck check) {
        isChecked[item] = true;
        nodeCheck = check;
    }

    public void addSet(SiblingSet set) {
        sets.add(set);
        SiblingSet[] before = null;
        SiblingSet[] after = NO_SETS;
        for (int item : set.members) {
            if (!Arrays.equals(setsOf[item], before)) { // Replicas share one array.
                before = setsOf[item];
                after = Arrays.copyOf(before, before.length + 1);
                after[before.length] = set;
            }
            setsOf[item] = after;
        }
    }

    public void addLoadCost(LoadCost cost) {
        loadCosts.add(cost);
    }

    public void addPlacementCost(PlacementCost cost) {
        placementCosts.add(cost);
    }

    public void addArrangementCost(ArrangementCost cost) {
        arrangementCosts.add(cost);
    }

    public void addRule(ArrangementRule rule) {
        rules.add(rule);
    }

    /** Counts the violations of the rules at the start as faults. */
    public void repairRules() {
        repairsRules = true;
    }

    /** Declares that some cost other than a price can fall below its value at the start. */
    public void seekGains() {
        seeksGains = true;
    }

    /** Items move one at a time, and each must fit at its turn. Otherwise all leave before any arrives. */
    public void moveInOrder() {
        isOrdered = true;
    }

    /**
     * Allows at most {@code countMax} moves. Moves begin only for a gain above {@code gainMin} for each, and go on down
     * to half of that gain.
     */
    public void limitMoves(int countMax, double gainMin) {
        movesMax = countMax;
        threshold = gainMin;
    }

    long[] needsOn(int item, int node) {
        return node == homes[item] ? needsAtHome[item] : needs[item];
    }

    /** Whether the search chooses the item's node. */
    boolean isVariable(int item) {
        return roles[item] == Role.MOVABLE || roles[item] == Role.WANTED;
    }
}
