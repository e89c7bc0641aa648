package dev.steppe.offline;

import dev.steppe.planner.NodeAmounts;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Items in bins, none of which is ever overfull, and the best such arrangement so far. Items and bins are numbered from
 * 0. Owned by a {@link PackingSearch}.
 */
final class Packing {
    static final int NO_BIN = -1;

    /** Asking the {@link Rules} about an item that has any takes about so many steps. */
    private static final int RULE_STEPS = 200;

    final Item[] items;
    final Bin[] bins;
    /** By item and dimension: its {@link Item#needs}, flat for the loops of the search. */
    final long[][] needs;

    /** By bin and dimension. */
    final long[][] free;

    /** By bin, its first {@link #counts} items. */
    final int[][] contents;

    final int[] counts;
    /** The work so far; a step takes about as long as a look at one item of a bin. */
    long stepCount;

    private final Rules rules;
    private final int[] binOf;
    private final int[] saved;
    private final BitSet unsaved = new BitSet();

    /** {@code hasRules}: more than amounts decides which items may share a bin with it. */
    record Item(NodeAmounts needs, double weight, int priority, boolean hasRules) {}

    /** {@code isUsed}: it has other work, so that emptying it saves nothing. */
    record Bin(NodeAmounts room, double weight, boolean isReady, boolean isUsed) {}

    /** What decides besides amounts. Only {@link #isFeasible} is called for items without rules. */
    interface Rules {
        /** Whether the bin can ever take the item. */
        boolean isFeasible(int item, int bin);

        /** Whether it may, given where the other items are. */
        boolean admits(int item, int bin);

        /** Returns false if the bin refuses the item after all. */
        boolean add(int item, int bin);

        void remove(int item);
    }

    /** No item has a bin. {@code dimensions}: all those of {@link NodeAmounts} that an item needs. */
    Packing(List<Item> items, List<Bin> bins, List<String> dimensions, Rules rules) {
        this.items = items.toArray(Item[]::new);
        this.bins = bins.toArray(Bin[]::new);
        this.rules = rules;
        needs = items.stream().map(item -> item.needs.toArray(dimensions)).toArray(long[][]::new);
        free = bins.stream().map(bin -> bin.room.toArray(dimensions)).toArray(long[][]::new);
        contents = new int[bins.size()][0];
        counts = new int[bins.size()];
        binOf = new int[items.size()];
        Arrays.fill(binOf, NO_BIN);
        saved = binOf.clone();
    }

    /** Whether the bin could take the item if it had no others. */
    boolean couldTake(int bin, int item) {
        stepCount += needs[item].length;
        return rules.isFeasible(item, bin) && bins[bin].room.covers(items[item].needs);
    }

    boolean admits(int item, int bin) {
        if (!rules.isFeasible(item, bin)) {
            return false;
        }
        stepCount += items[item].hasRules ? RULE_STEPS / 4 : 1;
        return !items[item].hasRules || rules.admits(item, bin);
    }

    /** Adds an item whose amounts fit; false if the rules refuse it. */
    boolean add(int item, int bin) {
        boolean isAdmitted = !items[item].hasRules || rules.add(item, bin);
        if (isAdmitted) {
            put(item, bin);
        }
        return isAdmitted;
    }

    /** Puts an item back into an arrangement that was valid, although the rules may refuse this order. */
    void restore(int item, int bin) {
        if (bin != NO_BIN && !add(item, bin)) {
            put(item, bin);
        }
    }

    private void put(int item, int bin) {
        if (counts[bin] == contents[bin].length) {
            contents[bin] = Arrays.copyOf(contents[bin], 2 * counts[bin] + 4);
        }
        contents[bin][counts[bin]++] = item;
        binOf[item] = bin;
        change(item, bin, -1);
    }

    /** Takes the item out of its bin, if it has one. */
    void remove(int item) {
        int bin = binOf[item];
        if (bin == NO_BIN) {
            return;
        } else if (items[item].hasRules) {
            rules.remove(item);
        }
        int position = 0;
        while (contents[bin][position] != item) {
            position++;
        }
        contents[bin][position] = contents[bin][--counts[bin]];
        binOf[item] = NO_BIN;
        change(item, bin, 1);
    }

    private void change(int item, int bin, int sign) {
        long[] need = needs[item];
        for (int i = 0; i < need.length; i++) {
            free[bin][i] += sign * need[i];
        }
        unsaved.set(item);
        stepCount += need.length + (items[item].hasRules ? RULE_STEPS + items.length / 2 : 0);
    }

    /** The sum of the sizes of the bin's items. */
    double loadOf(int bin) {
        double sum = 0;
        for (int i = 0; i < counts[bin]; i++) {
            sum += items[contents[bin][i]].weight;
        }
        return sum;
    }

    /** This arrangement is the best so far. */
    void save() {
        unsaved.stream().forEach(item -> saved[item] = binOf[item]);
        unsaved.clear();
    }

    /** Returns to the best arrangement. */
    void revert() {
        int[] moved =
                unsaved.stream().filter(item -> binOf[item] != saved[item]).toArray();
        IntStream.of(moved).forEach(this::remove);
        IntStream.of(moved).forEach(item -> restore(item, saved[item]));
        unsaved.clear();
    }

    /** The bin of each item in the best arrangement. */
    int[] best() {
        return saved.clone();
    }
}
