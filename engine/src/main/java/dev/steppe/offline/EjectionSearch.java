package dev.steppe.offline;

import java.util.Arrays;
import org.agrona.collections.IntArrayList;

/**
 * Finds bins for the items of a pool by ejection: an item goes where it displaces the least weight, and the displaced
 * items join the pool. An item gains weight with each insertion, so the items that are hard to place end up staying in
 * their bins. Owned by a {@link PackingSearch}.
 */
final class EjectionSearch {
    private static final int NONE = -1;
    /** Of a large fleet, one insertion compares so many bins. */
    private static final int BINS_MAX = 512;
    /** Of a bin with many items, so many are tried in pairs. */
    private static final int PAIRED_MAX = 24;
    /** The part of its size by which an item's weight grows. */
    private static final double GROWTH = 0.02;
    /** An inserted item stays for up to so many turns for each item of the pool. */
    private static final int TENURE = 3;

    /** The items without a bin. */
    final IntArrayList pool = new IntArrayList();

    /** The bins that may be used. */
    final IntArrayList open = new IntArrayList();

    private final Packing packing;
    private final long[][] needs;
    private final double[] weights;
    /** The turn until which an item that was inserted is not ejected, which would undo that. */
    private final long[] keptUntil;

    private final long[] lack;
    private long randomState;
    private long turn;
    private double leastWeight;
    private int bestBin;
    private int bestFirst;
    private int bestSecond;

    EjectionSearch(Packing packing, long seed) {
        this.packing = packing;
        randomState = seed;
        needs = packing.needs;
        weights = new double[needs.length];
        keptUntil = new long[needs.length];
        lack = new long[needs.length == 0 ? 0 : needs[0].length];
        resetWeights();
    }

    void resetWeights() {
        Arrays.setAll(weights, item -> packing.items[item].weight());
    }

    /** From 0 and below {@code bound}; a linear congruence, of which only the high bits are used. */
    int random(int bound) {
        randomState = randomState * 6364136223846793005L + 1442695040888963407L;
        return (int) (((randomState >>> Integer.SIZE) * bound) >>> Integer.SIZE);
    }

    /** Inserts one item of the pool, if any bin takes it. */
    void insertOne() {
        turn++;
        int position = random(pool.size());
        int item = pool.getInt(position);
        leastWeight = Double.MAX_VALUE;
        bestBin = NONE;
        packing.stepCount += 10;
        for (int i = 0, at = random(open.size()); i < Math.min(BINS_MAX, open.size()) && leastWeight > 0; i++) {
            compare(item, open.getInt(at));
            at = at + 1 == open.size() ? 0 : at + 1;
        }
        weights[item] += GROWTH * packing.items[item].weight();
        if (bestBin != NONE && exchange(item)) {
            pool.fastUnorderedRemove(position);
            keptUntil[item] = turn + 1 + random(TENURE * (pool.size() + 1));
        }
    }

    private boolean exchange(int item) {
        int[] ejected = bestFirst == NONE
                ? new int[0]
                : bestSecond == NONE ? new int[] {bestFirst} : new int[] {bestFirst, bestSecond};
        for (int other : ejected) {
            packing.remove(other);
        }
        boolean isAdded = packing.add(item, bestBin);
        for (int other : ejected) {
            if (isAdded) {
                pool.addInt(other);
            } else {
                packing.restore(other, bestBin);
                keptUntil[other] = turn + random(needs.length);
            }
        }
        return isAdded;
    }

    /** Notes the lightest items, at most two, whose ejection makes room in the bin, if they are the lightest so far. */
    private void compare(int item, int bin) {
        long[] free = packing.free[bin];
        long[] need = needs[item];
        int worst = 0;
        for (int i = 0; i < lack.length; i++) {
            lack[i] = need[i] - free[i];
            worst = lack[i] > lack[worst] ? i : worst;
        }
        int[] content = packing.contents[bin];
        int count = packing.counts[bin];
        packing.stepCount += count + 2;
        if (lack[worst] <= 0) {
            offer(item, bin, NONE, NONE, 0);
            return;
        }
        for (int i = 0; i < count; i++) {
            int first = content[i];
            if (weights[first] >= leastWeight || keptUntil[first] > turn) {
                continue;
            }
            long rest = lack[worst] - needs[first][worst];
            if (rest <= 0 && covers(needs[first], needs[first], 0)) {
                offer(item, bin, first, NONE, weights[first]);
                continue;
            }
            packing.stepCount += Math.min(i, PAIRED_MAX) / 2;
            for (int k = Math.max(0, i - PAIRED_MAX); k < i; k++) {
                int second = content[k];
                double weight = weights[first] + weights[second];
                if (weight < leastWeight
                        && needs[second][worst] >= rest
                        && keptUntil[second] <= turn
                        && covers(needs[first], needs[second], 1)) {
                    offer(item, bin, first, second, weight);
                }
            }
        }
    }

    private boolean covers(long[] first, long[] second, int secondCount) {
        packing.stepCount++;
        for (int i = 0; i < lack.length; i++) {
            if (first[i] + secondCount * second[i] < lack[i]) {
                return false;
            }
        }
        return true;
    }

    private void offer(int item, int bin, int first, int second, double weight) {
        if (bin == bestBin || packing.admits(item, bin)) {
            leastWeight = weight;
            bestBin = bin;
            bestFirst = first;
            bestSecond = second;
        }
    }
}
