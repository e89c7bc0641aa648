package dev.steppe.search;

import java.util.Arrays;
import java.util.function.IntBinaryOperator;

/**
 * Remembers the latest results of a function of a kind and a node. It has a bounded size, where a table of all pairs
 * would grow with their product. Used by one thread.
 */
public final class PairCache {
    private static final int PLACES_MAX = 1 << 20;

    private final IntBinaryOperator function;
    private final int nodeCount;
    private final long[] keys;
    private final int[] results;

    /** A cache for the kinds and nodes from 0 and below these counts. */
    public PairCache(int kindCount, int nodeCount, IntBinaryOperator function) {
        this.function = function;
        this.nodeCount = nodeCount;
        long pairCount = Math.max(1, (long) kindCount * nodeCount);
        keys = new long[(int) Math.min(PLACES_MAX, 2 * Long.highestOneBit(pairCount))];
        results = new int[keys.length];
        Arrays.fill(keys, -1);
    }

    public int get(int kind, int node) {
        long key = (long) kind * nodeCount + node;
        int place = (int) key & (keys.length - 1);
        if (keys[place] != key) {
            results[place] = function.applyAsInt(kind, node);
            keys[place] = key;
        }
        return results[place];
    }
}
