package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Items that are counted by a value of their nodes, such as the rack or the node itself: either with a limit for each
 * value, or with a cost of crowding. Owned by one search.
 *
 * <p>The crowding is half the sum of the squared differences between counts and targets. With equal targets it changes
 * as the number of pairs that share a value: from 2, 1, 0 to 1, 1, 1 it falls by 1.
 */
public final class SiblingSet {
    private static final int NO_LIMIT = Integer.MAX_VALUE;
    /** Crowding is counted in whole hundredths, so that it does not drift. */
    private static final int ONE = 100;

    final int[] members;
    final int limit;
    final boolean isByNode;

    private final int @Nullable [] valueOfNode;
    private final boolean isRepaired;
    private final Weights weights;
    private final IntToLongFunction targets;
    /** Pairs of a value and its count, by open addressing; a count of 0 is a free place. Linear in the members. */
    private final int[] table;

    private long crowdingSinceStart;
    private double costOfOneValue;

    /**
     * The costs of a set.
     *
     * @param crowding the cost of each unit of crowding
     * @param worsening the further cost of each unit above the start
     * @param oneValue the cost of all members sharing a value, unless they do at the start
     */
    public record Weights(double crowding, double worsening, double oneValue) {
        private static final Weights NONE = new Weights(0, 0, 0);
    }

    private SiblingSet(
            int[] members,
            int @Nullable [] valueOfNode,
            int limit,
            boolean isRepaired,
            Weights weights,
            IntToLongFunction targets) {
        this.members = members;
        this.valueOfNode = valueOfNode;
        this.limit = limit;
        this.isRepaired = isRepaired;
        this.weights = weights;
        this.targets = targets;
        isByNode = valueOfNode == null;
        table = new int[8 * Integer.highestOneBit(Math.max(1, members.length))];
    }

    /**
     * A set in which no member may arrive at a value that has {@code limit} members already.
     *
     * @param valueOfNode the number of each node's value, from 0; null = each node is a value
     * @param isRepaired whether each member above the limit is a fault
     */
    public static SiblingSet limited(int[] members, int @Nullable [] valueOfNode, int limit, boolean isRepaired) {
        return new SiblingSet(members, valueOfNode, limit, isRepaired, Weights.NONE, value -> 0);
    }

    /**
     * A set with a cost of crowding; {@code targets} gives the wanted count of each value, in hundredths of a member.
     */
    public static SiblingSet spread(
            int[] members, int @Nullable [] valueOfNode, IntToLongFunction targets, Weights weights) {
        return new SiblingSet(members, valueOfNode, NO_LIMIT, false, weights, targets);
    }

    boolean isLimited() {
        return limit != NO_LIMIT;
    }

    int valueOf(int node) {
        return valueOfNode == null || node == NO_NODE ? node : valueOfNode[node];
    }

    int count(int value) {
        return table[placeOf(value) + 1];
    }

    /** Whether a member that comes from {@code from} would exceed the limit on {@code to}. */
    boolean isFull(int from, int to) {
        return isLimited() && count(valueOf(to)) - (valueOf(from) == valueOf(to) ? 1 : 0) >= limit;
    }

    /** Whether a member that leaves the node's value would mend a fault. */
    boolean isFaulty(int node) {
        return isRepaired && count(valueOf(node)) > limit;
    }

    /** By how much the number of faults changes if a member moves. */
    int faultChange(int from, int to) {
        if (!isRepaired || valueOf(from) == valueOf(to)) {
            return 0;
        }
        return (to != NO_NODE && isFull(from, to) ? 1 : 0) - (from != NO_NODE && isFaulty(from) ? 1 : 0);
    }

    /** By how much the cost changes if a member moves. */
    double costChange(int from, int to) {
        int source = valueOf(from);
        int target = valueOf(to);
        if (isLimited() || source == target) {
            return 0;
        }
        int sourceCount = from == NO_NODE ? 0 : count(source);
        int targetCount = to == NO_NODE ? 0 : count(target) + 1;
        long change = crowdingOfLast(target, targetCount) - crowdingOfLast(source, sourceCount);
        long worsening = Math.max(0, crowdingSinceStart + change) - Math.max(0, crowdingSinceStart);
        return (weights.crowding * change + weights.worsening * worsening) / ONE
                + (targetCount == members.length ? costOfOneValue : 0)
                - (sourceCount == members.length ? costOfOneValue : 0);
    }

    /** What the last of {@code count} members adds to the crowding of the value. */
    private long crowdingOfLast(int value, int count) {
        return count == 0 ? 0 : (count - 1L) * ONE - targets.applyAsLong(value);
    }

    void move(int from, int to) {
        if (from != NO_NODE) {
            int place = placeOf(valueOf(from));
            crowdingSinceStart -= crowdingOfLast(table[place], table[place + 1]);
            if (--table[place + 1] == 0) {
                closeGap(place);
            }
        }
        if (to != NO_NODE) {
            int place = placeOf(valueOf(to));
            table[place] = valueOf(to);
            crowdingSinceStart += crowdingOfLast(table[place], ++table[place + 1]);
        }
    }

    /** Makes the present counts the start; {@code node} is the node of any member. */
    void begin(int node) {
        crowdingSinceStart = 0;
        costOfOneValue = node != NO_NODE && count(valueOf(node)) == members.length ? 0 : weights.oneValue;
    }

    private int firstPlaceOf(int value) {
        return ((value * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(table.length - 1)) & ~1;
    }

    private int placeOf(int value) {
        int place = firstPlaceOf(value);
        while (table[place + 1] != 0 && table[place] != value) {
            place = (place + 2) & (table.length - 1);
        }
        return place;
    }

    /** Moves later entries up, which a look-up would no longer reach across the free place. */
    private void closeGap(int freePlace) {
        int mask = table.length - 1;
        int gap = freePlace;
        for (int place = (gap + 2) & mask; table[place + 1] != 0; place = (place + 2) & mask) {
            if (((place - firstPlaceOf(table[place])) & mask) >= ((place - gap) & mask)) {
                table[gap] = table[place];
                table[gap + 1] = table[place + 1];
                table[place + 1] = 0;
                gap = place;
            }
        }
    }
}
