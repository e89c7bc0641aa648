package dev.steppe.reconcile;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The name ordinals of one group and their number of holders; see {@code engine/docs/internals/reconciliation.md},
 * Names. A canary may have the same name as the allocation that it will replace.
 */
final class AllocationSlots {
    private final int count;
    private final BitSet canaries = new BitSet();
    private int[] holders;
    private int lowestFree;

    /** All ordinals are free; the group wants {@code count} of them. */
    AllocationSlots(int count) {
        this.count = count;
        holders = new int[count + 1];
    }

    /** Adds a holder. */
    void take(int ordinal) {
        if (ordinal >= holders.length) {
            holders = Arrays.copyOf(holders, Math.max(ordinal + 1, holders.length * 2));
        }
        holders[ordinal]++;
    }

    /** Adds a canary as a holder. */
    void takeForCanary(int ordinal) {
        canaries.set(ordinal);
    }

    /** Removes a holder, if there is any. */
    void release(int ordinal) {
        if (ordinal < holders.length && holders[ordinal] > 0) {
            holders[ordinal]--;
            lowestFree = Math.min(lowestFree, ordinal);
        }
    }

    /** Whether it has no holder. */
    boolean isFree(int ordinal) {
        return !canaries.get(ordinal) && (ordinal >= holders.length || holders[ordinal] == 0);
    }

    /** Whether it has several holders, not counting a canary. */
    boolean isShared(int ordinal) {
        return ordinal < holders.length && holders[ordinal] > 1;
    }

    /** The number of free ordinals below the count. */
    int freeCount() {
        int freeCount = 0;
        for (int ordinal = lowestFree; ordinal < count; ordinal++) {
            freeCount += isFree(ordinal) ? 1 : 0;
        }
        return freeCount;
    }

    /** Takes the lowest free ordinal below the count; if there is none, the lowest ordinal with the fewest holders. */
    int next() {
        int ordinal = nextFree();
        if (ordinal < 0) {
            ordinal = fewest();
        }
        take(ordinal);
        return ordinal;
    }

    /**
     * Takes the lowest free ordinal that only another version, with {@code otherCount}, wants; otherwise like
     * {@link #next}.
     */
    int nextBeyond(int otherCount) {
        for (int ordinal = count; ordinal < otherCount; ordinal++) {
            if (isFree(ordinal)) {
                take(ordinal);
                return ordinal;
            }
        }
        for (int ordinal = 0; nextFree() < 0 && ordinal < otherCount; ordinal++) {
            if (ordinal >= holders.length || holders[ordinal] == 0) {
                take(ordinal); // A canary has this name, and may share it.
                return ordinal;
            }
        }
        return next();
    }

    /**
     * The ordinal for the replacement of an allocation with {@code ordinal}: the same, unless it has other holders and
     * another one is free.
     */
    int forReplacement(int ordinal) {
        int free = isShared(ordinal) ? nextFree() : -1;
        if (free < 0) {
            return ordinal;
        }
        release(ordinal);
        take(free);
        return free;
    }

    /**
     * Takes an ordinal for a new canary: that of an allocation that it will replace, else that of a lost allocation,
     * else a free one, else one beyond the count.
     *
     * @param replaced ordinals of the allocations to be replaced; those that get a canary are removed
     * @param lost ordinals of the lost allocations; those that get a canary are removed
     */
    int nextForCanary(BitSet replaced, BitSet lost) {
        replaced.andNot(canaries);
        int ordinal = replaced.nextSetBit(0);
        if (ordinal < 0 || ordinal >= count) {
            lost.andNot(canaries);
            ordinal = lost.nextSetBit(0);
        }
        if (ordinal < 0 || ordinal >= count) {
            ordinal = nextFree();
        }
        if (ordinal < 0) {
            ordinal = count;
            while (canaries.get(ordinal)) {
                ordinal++;
            }
        }
        canaries.set(ordinal);
        return ordinal;
    }

    /** The lowest free ordinal below the count; -1 if there is none. */
    private int nextFree() {
        while (lowestFree < count && !isFree(lowestFree)) {
            lowestFree++;
        }
        return lowestFree < count ? lowestFree : -1;
    }

    private int fewest() {
        int best = 0;
        for (int ordinal = 1; ordinal < count; ordinal++) {
            best = holders[ordinal] < holders[best] ? ordinal : best;
        }
        return best;
    }
}
