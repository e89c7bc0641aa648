package dev.steppe.reconcile;

import java.util.BitSet;
import org.agrona.collections.Int2IntCounterMap;

/**
 * The name ordinals of one group and their number of holders; see {@code engine/docs/internals/reconciliation.md},
 * Names. A canary may have the same name as the allocation that it will replace.
 *
 * <p>If two allocations of a service still run under one name, the younger is replaced under a free name. This is a
 * destructive update by the group's {@code update} block, but without canaries. It waits while a deployment is paused,
 * has failed or awaits promotion, and while unreplaced {@code unknown} allocations hold all other names. With manual
 * health or several regions, it waits for the next deployment.
 */
final class AllocationSlots {
    private final int count;
    private final BitSet canaries = new BitSet();
    private final BitSet held;
    private final Int2IntCounterMap furtherHolders = new Int2IntCounterMap(0); // never iterated
    private int lowestFree;

    /** The group wants {@code count} ordinals, of which ended allocations keep those in {@code kept}. */
    AllocationSlots(int count, BitSet kept) {
        this.count = count;
        held = new BitSet(count);
        held.or(kept);
    }

    /** Adds a holder, and returns {@code ordinal}. */
    int take(int ordinal) {
        if (held.get(ordinal)) {
            furtherHolders.incrementAndGet(ordinal);
        }
        held.set(ordinal);
        return ordinal;
    }

    /** Takes the free ordinals that directly follow {@code ordinal} and are below {@code end}; returns their number. */
    int takeAfter(int ordinal, int end) {
        int from = ordinal + 1;
        int to = firstOf(canaries, from, firstOf(held, from, Math.max(from, Math.min(end, count))));
        held.set(from, to);
        return to - from;
    }

    private static int firstOf(BitSet ordinals, int from, int end) {
        int first = ordinals.nextSetBit(from);
        return first < 0 ? end : Math.min(first, end);
    }

    /** Adds a canary as a holder. */
    void takeForCanary(int ordinal) {
        canaries.set(ordinal);
    }

    /** Removes a holder, if there is any. */
    void release(int ordinal) {
        if (isShared(ordinal)) {
            furtherHolders.decrementAndGet(ordinal);
        } else {
            held.clear(ordinal);
            lowestFree = Math.min(lowestFree, ordinal);
        }
    }

    /** Whether the ordinal has a holder, not counting a canary. */
    boolean isTaken(int ordinal) {
        return held.get(ordinal);
    }

    /** Whether the ordinal has several holders, not counting a canary. */
    boolean isShared(int ordinal) {
        return furtherHolders.get(ordinal) > 0;
    }

    /** Whether any ordinal {@link #isShared}. */
    boolean hasShared() {
        return !furtherHolders.isEmpty();
    }

    /** The number of free ordinals below the count. */
    int freeCount() {
        BitSet taken = held.get(0, count);
        taken.or(canaries.get(0, count));
        return count - taken.cardinality();
    }

    /** Takes the lowest free ordinal below the count; if there is none, the lowest ordinal with the fewest holders. */
    int next() {
        int free = nextFree();
        return take(free < 0 ? fewest() : free);
    }

    /**
     * Takes the lowest free ordinal that only another version, with {@code otherCount}, wants; otherwise like
     * {@link #next}.
     */
    int nextBeyond(int otherCount) {
        for (int ordinal = count; ordinal < otherCount; ordinal++) {
            if (!held.get(ordinal) && !canaries.get(ordinal)) {
                return take(ordinal);
            }
        }
        int shared = held.nextClearBit(0); // A canary has this name, and may share it.
        return nextFree() < 0 && shared < otherCount ? take(shared) : next();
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
        return take(free);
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
            ordinal = canaries.nextClearBit(count);
        }
        canaries.set(ordinal);
        return ordinal;
    }

    /** The lowest free ordinal below the count; -1 if there is none. */
    private int nextFree() {
        lowestFree = held.nextClearBit(lowestFree);
        while (canaries.get(lowestFree)) {
            lowestFree = held.nextClearBit(lowestFree + 1);
        }
        return lowestFree < count ? lowestFree : -1;
    }

    private int fewest() {
        if (held.nextClearBit(0) < count) {
            return held.nextClearBit(0);
        }
        int best = 0;
        for (int ordinal = 1; ordinal < count; ordinal++) {
            best = furtherHolders.get(ordinal) < furtherHolders.get(best) ? ordinal : best;
        }
        return best;
    }
}
