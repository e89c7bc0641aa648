package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import java.util.Arrays;
import org.agrona.collections.Long2LongHashMap;

/**
 * The open client sessions, each with its last command. A session's id is the index of the entry that opened it, so it
 * is unique. Only the log determines which sessions are evicted: the entry that opens a session contains the maximum
 * number, and the least recently used session, by index, is evicted first.
 *
 * <p>Owned by the apply agent. The list of sessions is always ascending by the index of last use, and these indexes are
 * unique. Only opening a session allocates, when the table grows.
 */
public final class SessionTable {
    /** Greatest maximum number of sessions. */
    public static final int SESSIONS_MAX_COUNT = 1 << 16;

    private static final int NONE = -1;
    private static final long MISSING = -1;

    private final Long2LongHashMap slots = new Long2LongHashMap(MISSING);
    private long[] ids = new long[16];
    private long[] sequences = new long[16];
    private long[] commandIndexes = new long[16];
    private long[] usedIndexes = new long[16];
    private int[] older = new int[16];
    private int[] newer = new int[16];
    private int oldest = NONE;
    private int newest = NONE;
    private int usedSlotCount;
    private int freeSlot = NONE;
    private long hash;
    private long lastCommandIndex;

    /** A table without sessions. */
    public SessionTable() {}

    /** Number of open sessions. */
    int count() {
        return slots.size();
    }

    /**
     * Opens a session for the entry at {@code index}, which is above every earlier index; then evicts sessions until
     * there are at most {@code limitCount}, 1..{@link #SESSIONS_MAX_COUNT}, with the new one.
     *
     * @return the session's id: {@code index}
     */
    public long open(long index, int limitCount) {
        checkIndex(index);
        int boundedCount = Math.min(Math.max(limitCount, 1), SESSIONS_MAX_COUNT);
        while (count() >= boundedCount) {
            evict(oldest);
        }
        put(index, 0, 0, index);
        return index;
    }

    /** Closes a session; false, and nothing changes, if it is not open. */
    public boolean close(long sessionId) {
        boolean isOpen = isOpen(sessionId);
        if (isOpen) {
            evict((int) slots.get(sessionId));
        }
        return isOpen;
    }

    /**
     * Decides whether to apply the command at {@code index}, which is above every earlier index. FRESH and DUPLICATE
     * count as use of the session, EXPIRED changes nothing.
     *
     * @param sequence number of the command in its session, from 1; one that is not above the last counts as a
     *     duplicate
     */
    public SessionVerdict admit(long sessionId, long sequence, long index) {
        checkIndex(index);
        if (!isOpen(sessionId)) {
            return SessionVerdict.EXPIRED;
        }
        int slot = (int) slots.get(sessionId);
        hash -= rowHash(slot);
        boolean isFresh = sequence > sequences[slot];
        if (isFresh) {
            sequences[slot] = sequence;
            commandIndexes[slot] = index;
        }
        lastCommandIndex = commandIndexes[slot];
        usedIndexes[slot] = index;
        unlink(slot);
        linkNewest(slot);
        hash += rowHash(slot);
        return isFresh ? SessionVerdict.FRESH : SessionVerdict.DUPLICATE;
    }

    /**
     * After FRESH the index of that command; after DUPLICATE that of the session's last command: the original if the
     * last command was repeated, otherwise a later entry than the original; 0 if there was none.
     */
    public long lastCommandIndex() {
        return lastCommandIndex;
    }

    /** Hash of all rows; equal for equal tables, however they were built. O(1). */
    public long stateHash() {
        return hash;
    }

    /** Whether session {@code sessionId} is open. */
    boolean isOpen(long sessionId) {
        return slots.get(sessionId) != MISSING;
    }

    int oldest() {
        return oldest;
    }

    int newerThan(int slot) {
        return newer[slot];
    }

    long id(int slot) {
        return ids[slot];
    }

    long sequence(int slot) {
        return sequences[slot];
    }

    long commandIndex(int slot) {
        return commandIndexes[slot];
    }

    long usedIndex(int slot) {
        return usedIndexes[slot];
    }

    /** Adds a row after all others; {@code usedIndex} is above theirs. */
    void put(long id, long sequence, long commandIndex, long usedIndex) {
        int slot = takeSlot();
        ids[slot] = id;
        sequences[slot] = sequence;
        commandIndexes[slot] = commandIndex;
        usedIndexes[slot] = usedIndex;
        slots.put(id, slot);
        linkNewest(slot);
        hash += rowHash(slot);
    }

    private void checkIndex(long index) {
        if (newest != NONE && index <= usedIndexes[newest]) {
            throw Invariant.broken(
                    "the log indexes of the session table must increase: last used, new", usedIndexes[newest], index);
        }
    }

    private void evict(int slot) {
        hash -= rowHash(slot);
        unlink(slot);
        slots.remove(ids[slot]);
        newer[slot] = freeSlot;
        freeSlot = slot;
    }

    private int takeSlot() {
        if (freeSlot != NONE) {
            int slot = freeSlot;
            freeSlot = newer[slot];
            return slot;
        }
        if (usedSlotCount == ids.length) {
            grow();
        }
        return usedSlotCount++;
    }

    private void grow() {
        int grownLength = 2 * ids.length;
        ids = Arrays.copyOf(ids, grownLength);
        sequences = Arrays.copyOf(sequences, grownLength);
        commandIndexes = Arrays.copyOf(commandIndexes, grownLength);
        usedIndexes = Arrays.copyOf(usedIndexes, grownLength);
        older = Arrays.copyOf(older, grownLength);
        newer = Arrays.copyOf(newer, grownLength);
    }

    private void linkNewest(int slot) {
        older[slot] = newest;
        newer[slot] = NONE;
        if (newest == NONE) {
            oldest = slot;
        } else {
            newer[newest] = slot;
        }
        newest = slot;
    }

    private void unlink(int slot) {
        if (older[slot] == NONE) {
            oldest = newer[slot];
        } else {
            newer[older[slot]] = newer[slot];
        }
        if (newer[slot] == NONE) {
            newest = older[slot];
        } else {
            older[newer[slot]] = older[slot];
        }
    }

    private long rowHash(int slot) {
        long folded = fold(fold(0x5E55L, ids[slot]), sequences[slot]);
        return fold(fold(folded, commandIndexes[slot]), usedIndexes[slot]);
    }

    private static long fold(long hash, long value) {
        long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 32);
    }
}
