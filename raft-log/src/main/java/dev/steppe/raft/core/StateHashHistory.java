package dev.steppe.raft.core;

import dev.steppe.base.Invariant;

/**
 * Hashes of one member's state at the last {@value #KEPT_COUNT} marks: indexes that are multiples of a power of two,
 * the same on all members. Owned by one thread; allocates nothing after construction.
 */
public final class StateHashHistory {
    /** Distance between two marks in entries. */
    static final int STRIDE_COUNT = 1 << 10;

    private static final int KEPT_COUNT = 64;

    private final long[] indexes = new long[KEPT_COUNT];
    private final long[] hashes = new long[KEPT_COUNT];
    private long newestIndex;

    public StateHashHistory() {}

    /** Whether {@code index}, 1 or more, is a mark. */
    public static boolean isMark(long index) {
        return (index & (STRIDE_COUNT - 1)) == 0;
    }

    /** Records the hash at a mark; marks must increase. */
    public void note(long index, long hash) {
        if (!isMark(index) || index <= newestIndex) {
            throw Invariant.broken(
                    "a state hash was recorded at an index that is not a later mark: newest, recorded",
                    newestIndex,
                    index);
        }
        int slot = slotOf(index);
        indexes[slot] = index;
        hashes[slot] = hash;
        newestIndex = index;
    }

    /** Whether the hash at {@code index} is available. */
    public boolean has(long index) {
        return index > 0 && isMark(index) && indexes[slotOf(index)] == index;
    }

    /** The hash at {@code index}, which must be available. */
    public long hashAt(long index) {
        if (!has(index)) {
            throw Invariant.broken("no hash is kept for this index: index, newest", index, newestIndex);
        }
        return hashes[slotOf(index)];
    }

    private static int slotOf(long index) {
        return (int) (index / STRIDE_COUNT % KEPT_COUNT);
    }
}
