package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.agrona.collections.LongHashSet;

/** Which item is on which node, and what follows from that for capacity and siblings. Owned by one search. */
final class Layout {
    final Problem problem;
    final int dimensionCount;
    final int[] nodeOf;
    /** The free capacity by node and dimension; negative where the node is overfull. */
    final long[][] free;
    /** The free capacity by node and dimension without the variable items. */
    final long[][] room;
    /** By item, the needs that count on its present node. */
    final long[][] taken;
    /** By node, its first {@link #counts} variable items. */
    final int[][] contents;

    final int[] counts;
    /** By node, the items of that home that are not fixed. */
    final int[][] residents;
    /** By node, how many of its residents are not there. */
    final int[] absentCounts;

    final int[] variables;
    /** The movable items that are not at home. */
    final IndexSet moved;
    /** By item, one number by which needs are compared. */
    final double[] sizes;
    /** By node, one number by which its room is compared. */
    final double[] nodeSizes;

    /** The work so far; a step takes about as long as a look at one item. */
    long stepCount;

    private final int[] positions;
    private final PairCache eligibility;
    private final LongHashSet forbidden = new LongHashSet(); // look-up only

    /** A layout in which each item is at home, and the wanted and retiring items have no node. */
    Layout(Problem problem) {
        this.problem = problem;
        int itemCount = problem.itemCount;
        dimensionCount = problem.nodeCount == 0 ? 0 : problem.capacities[0].length;
        nodeOf = new int[itemCount];
        Arrays.fill(nodeOf, NO_NODE);
        positions = new int[itemCount];
        taken = problem.needs.clone();
        free = Arrays.stream(problem.capacities).map(long[]::clone).toArray(long[][]::new);
        contents = new int[problem.nodeCount][0];
        counts = new int[problem.nodeCount];
        absentCounts = new int[problem.nodeCount];
        residents = residents();
        moved = new IndexSet(itemCount);
        variables = IntStream.range(0, itemCount).filter(problem::isVariable).toArray();
        eligibility = new PairCache(
                Arrays.stream(problem.kinds).max().orElse(0) + 1,
                problem.nodeCount,
                (kind, node) -> problem.eligibility.allows(kind, node) ? 1 : 0);
        sendHome(Problem.Role.FIXED);
        room = Arrays.stream(free).map(long[]::clone).toArray(long[][]::new);
        sendHome(Problem.Role.MOVABLE);
        double[] scarcity = scarcity();
        sizes = Arrays.stream(problem.needs)
                .mapToDouble(need -> sizeOf(need, scarcity))
                .toArray();
        nodeSizes = Arrays.stream(room)
                .mapToDouble(amounts -> sizeOf(amounts, scarcity))
                .toArray();
    }

    /** By node, the items of that home that are not fixed. Also counts them all as absent. */
    private int[][] residents() {
        int[] all = IntStream.range(0, problem.itemCount)
                .filter(item -> problem.roles[item] != Problem.Role.FIXED && problem.homes[item] != NO_NODE)
                .toArray();
        for (int item : all) {
            absentCounts[problem.homes[item]]++;
        }
        int[][] byNode = Arrays.stream(absentCounts).mapToObj(int[]::new).toArray(int[][]::new);
        int[] filled = new int[problem.nodeCount];
        for (int item : all) {
            byNode[problem.homes[item]][filled[problem.homes[item]]++] = item;
        }
        return byNode;
    }

    private void sendHome(Problem.Role role) {
        for (int item = 0; item < problem.itemCount; item++) {
            if (problem.roles[item] == role) {
                move(item, problem.homes[item]);
            }
        }
    }

    /** What a unit of each dimension adds to a size: its part of the supply, times demand over supply. */
    private double[] scarcity() {
        double[] demand = new double[dimensionCount];
        double[] supply = new double[dimensionCount];
        for (int i = 0; i < dimensionCount; i++) {
            for (int item : variables) {
                demand[i] += (double) problem.needsAtHome[item][i];
            }
            for (long[] amounts : room) {
                supply[i] += (double) Math.max(0, amounts[i]);
            }
        }
        return IntStream.range(0, dimensionCount)
                .mapToDouble(i -> demand[i] / Math.max(1, supply[i] * supply[i]))
                .toArray();
    }

    private static double sizeOf(long[] amounts, double[] scarcity) {
        double sum = 0;
        for (int i = 0; i < scarcity.length; i++) {
            sum += scarcity[i] * (double) Math.max(0, amounts[i]);
        }
        return sum;
    }

    /** Moves the item, and checks nothing. */
    void move(int item, int to) {
        int from = nodeOf[item];
        boolean isVariable = problem.isVariable(item);
        if (from != NO_NODE) {
            add(free[from], taken[item], 1);
            int last = contents[from][--counts[from]];
            contents[from][positions[item]] = last;
            positions[last] = positions[item];
        }
        nodeOf[item] = to;
        if (to != NO_NODE) {
            taken[item] = problem.needsOn(item, to);
            add(free[to], taken[item], -1);
            if (isVariable) {
                append(item, to);
            }
        }
        for (SiblingSet set : problem.setsOf[item]) {
            set.move(from, to);
        }
        int home = problem.homes[item];
        if (isVariable && home != NO_NODE) {
            absentCounts[home] += (from == home ? 1 : 0) - (to == home ? 1 : 0);
            if (to == home) {
                moved.remove(item);
            } else {
                moved.add(item);
            }
        }
        stepCount += 2 + dimensionCount / 4 + problem.setsOf[item].length;
    }

    private void append(int item, int node) {
        if (counts[node] == contents[node].length) {
            contents[node] = Arrays.copyOf(contents[node], 2 * counts[node] + 4);
        }
        positions[item] = counts[node];
        contents[node][counts[node]++] = item;
    }

    static void add(long[] sum, long[] amounts, int sign) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] += sign * amounts[i];
        }
    }

    /** Whether {@code supply} has enough in each dimension that is needed. */
    static boolean covers(long[] supply, long[] need) {
        for (int i = 0; i < need.length; i++) {
            if (need[i] > supply[i] && need[i] > 0) {
                return false;
            }
        }
        return true;
    }

    boolean fits(int item, int node) {
        return covers(free[node], problem.needsOn(item, node));
    }

    /** Whether the item fits on the node of {@code other} once that has left. */
    boolean fitsInstead(int item, int other) {
        long[] supply = free[nodeOf[other]];
        long[] freed = taken[other];
        long[] need = problem.needsOn(item, nodeOf[other]);
        for (int i = 0; i < need.length; i++) {
            if (need[i] > supply[i] + freed[i] && need[i] > 0) {
                return false;
            }
        }
        return true;
    }

    /** Whether the item's node is overfull in a dimension that the item needs. */
    boolean lacksFor(int item) {
        long[] supply = free[nodeOf[item]];
        for (int i = 0; i < supply.length; i++) {
            if (supply[i] < 0 && taken[item][i] > 0) {
                return true;
            }
        }
        return false;
    }

    boolean isOverfull(int node) {
        for (long amount : free[node]) {
            if (amount < 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether the item may be on the node, apart from the other items. */
    boolean allows(int item, int node) {
        return node == problem.homes[item]
                || (isEligible(item, node) && (forbidden.isEmpty() || !forbidden.contains(pair(item, node))));
    }

    /** Whether the node accepts any visitor of the item's kind, apart from the other items. */
    boolean isEligible(int item, int node) {
        return problem.isOpen[node] && eligibility.get(problem.kinds[item], node) != 0;
    }

    /** Whether the node could take the item if it had no other variable items. */
    boolean couldTake(int node, int item) {
        return covers(room[node], problem.needsOn(item, node)) && allows(item, node);
    }

    void forbid(int item, int node) {
        forbidden.add(pair(item, node));
    }

    private long pair(int item, int node) {
        return (long) item * problem.nodeCount + node;
    }

    /** Whether the item would exceed a limit of its siblings on the node. */
    boolean isCrowdedOut(int item, int node) {
        for (SiblingSet set : problem.setsOf[item]) {
            if (set.isFull(nodeOf[item], node)) {
                return true;
            }
        }
        return false;
    }

    boolean isMember(int item, SiblingSet set) {
        for (SiblingSet own : problem.setsOf[item]) {
            if (own.equals(set)) {
                return true;
            }
        }
        return false;
    }

    /**
     * A variable member of the set, other than {@code item}, that shares the value of the node; if possible one on the
     * node itself. -1 if there is none.
     */
    int rivalOf(int item, SiblingSet set, int node, SearchRandom random) {
        int count = counts[node];
        stepCount += count;
        for (int i = 0, first = random.below(count); i < count; i++) {
            int other = contents[node][(first + i) % count];
            if (other != item && isMember(other, set)) {
                return other;
            }
        }
        count = set.isByNode ? 0 : set.members.length;
        stepCount += count;
        for (int i = 0, first = random.below(count); i < count; i++) {
            int other = set.members[(first + i) % count];
            if (other != item && problem.isVariable(other) && set.valueOf(nodeOf[other]) == set.valueOf(node)) {
                return other;
            }
        }
        return -1;
    }

    /** By how much the number of moved items changes if this one goes to the node. */
    int movedChange(int item, int to) {
        int home = problem.homes[item];
        return home == NO_NODE ? 0 : (nodeOf[item] == home ? 1 : 0) - (to == home ? 1 : 0);
    }
}
