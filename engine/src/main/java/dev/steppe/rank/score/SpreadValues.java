package dev.steppe.rank.score;

import dev.steppe.model.condition.Spread;
import dev.steppe.state.NodePartition;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * One spread: the attribute value of each node, the number of allocations for each value, and the boost for one more
 * allocation, which is computed once for each value between two changes.
 *
 * <p>With targets, all values that no target names share the entry {@link #REST}. Without targets, each value has its
 * own entry, created when a node with it is first seen. A value counts as used while the view or the plan has an
 * allocation there, even if the plan stops it.
 */
final class SpreadValues {
    private static final String REST = "*";
    private static final int NO_VALUE = -1;
    private static final int UNUSED = -2;
    private static final int NOT_WANTED = -1;
    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final Spread spread;
    private final int weights;
    private final int count;
    private final NodeValueCache valueOfNode;
    private final NodePartition partition;
    private final boolean hasOnePartPerValue;
    private final boolean isEven;
    private final Map<String, Integer> places = new HashMap<>(); // never iterated
    private final BitSet onNodes = new BitSet();
    private int[] percent = new int[8];
    private int[] live = new int[8];
    private int[] existing = new int[8];
    private int[] boosts = new int[8];
    private int[] changeCount = new int[8]; // by value
    private int commonChangeCount; // changes that affect all values
    private boolean isStale = true;
    private int least;
    private int most;
    private boolean isUnused;

    /**
     * The values of one spread, without allocations.
     *
     * @param weights the sum of the weights of all spreads of the group, above 0
     * @param count the count of the group
     */
    SpreadValues(Spread spread, int weights, int count, NodeReader reader, NodePartition partition, StateView view) {
        this.spread = spread;
        this.weights = weights;
        this.count = Math.max(1, count);
        NodeReader.Value value = reader.target(spread.attribute());
        this.partition = partition;
        hasOnePartPerValue = partition.targetCount() == 1 && spread.attribute().startsWith("${");
        valueOfNode = new NodeValueCache(view, partition, node -> {
            String text = value.on(node);
            return text == null ? NO_VALUE : placeOf(text);
        });
        isEven = spread.shares().isEmpty();
        if (!isEven) {
            wantShares();
        }
        if (!isEven && spread.shares().stream().anyMatch(share -> share.percent() == 0)) {
            recordNodes(view);
        }
    }

    /** Records the values of the ready nodes; only their boosts count for a value that should get no allocations. */
    private void recordNodes(StateView view) {
        NodeColumns nodes = view.nodes();
        for (int i = 0; i < nodes.nodeCount(); i++) {
            NodeColumns.Page page = nodes.page(i >>> NodeColumns.PAGE_SHIFT);
            int row = i & (NodeColumns.PAGE_ROWS - 1);
            int place = page.eligible()[row] == 0 ? NO_VALUE : valueOfNode.on(i);
            if (place != NO_VALUE) {
                onNodes.set(place);
            }
        }
    }

    private void wantShares() {
        place(REST, NOT_WANTED);
        int sum = 0;
        for (Spread.Share share : spread.shares()) {
            percent[place(share.value(), share.percent())] = share.percent();
            sum += share.percent();
        }
        if (sum > 0 && sum < 100) {
            percent[place(REST, NOT_WANTED)] = 100 - sum; // Values that no target names share the remaining percentage.
        }
    }

    private int placeOf(String value) {
        Integer known = places.get(value);
        if (known != null) {
            return known;
        }
        return isEven ? place(value, NOT_WANTED) : place(REST, NOT_WANTED);
    }

    private int place(String value, int wanted) {
        Integer known = places.get(value);
        if (known != null) {
            return known;
        }
        int place = places.size();
        if (place == live.length) {
            percent = Arrays.copyOf(percent, place * 2);
            live = Arrays.copyOf(live, place * 2);
            existing = Arrays.copyOf(existing, place * 2);
            boosts = Arrays.copyOf(boosts, place * 2);
            changeCount = Arrays.copyOf(changeCount, place * 2);
        }
        places.put(value, place);
        percent[place] = wanted;
        boosts[place] = UNKNOWN;
        return place;
    }

    /** Adds to the number of allocations on this node in the view, and under the current plan. */
    void change(int ordinal, int existingMore, int liveMore) {
        int place = valueOfNode.on(ordinal);
        if (place != NO_VALUE) {
            existing[place] += existingMore;
            live[place] += liveMore;
            boosts[place] = UNKNOWN;
            changeCount[place]++;
            isStale = true;
        }
    }

    /** The number of the node's value; negative if it has none, and for all unused values of an even spread. */
    int describe(int ordinal) {
        if (isEven && hasOnePartPerValue && !valueOfNode.isKnown(ordinal)) {
            // Most values stay unused, and so need no entry.
            return partition.lacksValue(partition.partOfNode(ordinal)) ? NO_VALUE : UNUSED;
        }
        int place = valueOfNode.on(ordinal);
        return place != NO_VALUE && isEven && existing[place] == 0 && live[place] == 0 ? UNUSED : place;
    }

    /** The boost for one more allocation on this node, in millionths. */
    int on(int ordinal) {
        int place = valueOfNode.on(ordinal);
        if (place == NO_VALUE) {
            return -Millionths.ONE;
        }
        if (isStale) {
            refresh();
        }
        if (boosts[place] == UNKNOWN) {
            boosts[place] = isEven ? even(place) : targeted(place);
        }
        return boosts[place];
    }

    /** A stamp that changes whenever the boost for this result of {@link #describe} may change. */
    int stampOf(int place) {
        if (isStale) {
            refresh();
        }
        return place == NO_VALUE ? 0 : (place == UNUSED ? 0 : changeCount[place]) + commonChangeCount;
    }

    /** Updates what all values are compared with; if it changed, all boosts are recomputed. */
    private void refresh() {
        int values = places.size();
        int leastBefore = least;
        int mostBefore = most;
        boolean wasUnused = isUnused;
        isStale = false;
        if (isEven) {
            measure(values);
        } else {
            findLeast(values);
        }
        if (least != leastBefore || most != mostBefore || isUnused != wasUnused) {
            Arrays.fill(boosts, 0, values, UNKNOWN);
            commonChangeCount++;
        }
    }

    private void findLeast(int values) {
        least = -Millionths.ONE;
        for (int place = 0; place < values; place++) {
            least = percent[place] > 0 && onNodes.get(place) ? Math.min(least, boost(place)) : least;
        }
    }

    private void measure(int values) {
        least = Integer.MAX_VALUE;
        most = 0;
        isUnused = true;
        for (int place = 0; place < values; place++) {
            if (existing[place] > 0 || live[place] > 0) {
                least = Math.min(least, live[place]);
                most = Math.max(most, live[place]);
                isUnused = false;
            }
        }
    }

    /** The boost with targets. A value that should get no allocations has the lowest boost of any node, at most -1. */
    private int targeted(int place) {
        if (percent[place] == NOT_WANTED) {
            return -Millionths.ONE;
        }
        return percent[place] == 0 ? least : boost(place);
    }

    /** The missing part of the desired count, including one more allocation, weighted by this spread. */
    private int boost(int place) {
        long wanted = (long) percent[place] * count; // in hundredths of an allocation
        return Millionths.of((wanted - 100L * (live[place] + 1)) * spread.weight(), wanted * weights);
    }

    /** The boost without targets, which is not weighted. */
    private int even(int place) {
        int there = live[place];
        if (isUnused) {
            return 0;
        }
        if (there != least) {
            return least == 0 ? -Millionths.ONE : Millionths.of(least - there, least);
        }
        if (least == most) {
            return -Millionths.ONE;
        }
        return least == 0 ? Millionths.ONE : Millionths.of(most - least, least);
    }
}
