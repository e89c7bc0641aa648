package dev.steppe.state.table;

import dev.steppe.model.job.JobKey;
import dev.steppe.state.page.Rows;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Finds the row of a job by its key: a hash table with linear probing, of which a look-up mostly reads one cache line.
 * Look-up only: there is no iteration whose order could affect a result.
 *
 * <p>The transaction and its views share one table, to which only the transaction adds. An entry is never changed or
 * removed, and counts only for a reader whose rows have its ordinal, with that key. So a reader does not notice entries
 * that are younger than its view, and a removed job needs no change. A table that is half full is replaced.
 *
 * <p>Access modes: entries are written and read opaquely, so that none is seen in part. The entries that count for a
 * view are published with it, and so are all entries that a search passes on its way to them.
 */
public final class JobIndex {
    private static final int CAPACITY_MIN = 16;
    /**
     * The most entries of removed jobs that an insertion may pass before it replaces the table; one key may be added
     * many times.
     */
    private static final int STALE_MAX = 64;
    // 2^32 / golden ratio: spreads keys that differ only in the last character
    private static final int GOLDEN = 0x9E3779B9;

    /** The hash of a key in the upper half, and the ordinal plus 1 in the lower; 0 = free. */
    private final AtomicLongArray entries;
    /** The number of entries in use. Only the transaction uses it. */
    private int usedCount;

    /** Keeps the compiler from dropping the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private long prefetched;

    /** An empty index. */
    public JobIndex() {
        this(CAPACITY_MIN);
    }

    private JobIndex(int capacity) {
        entries = new AtomicLongArray(capacity);
    }

    /** The ordinal of the job in {@code rows}, or {@link Rows#ABSENT}. Any thread that may read these rows. */
    public int find(JobKey key, Rows<Object> rows) {
        int hash = key.hashCode();
        for (int position = firstOf(hash); ; position = after(position)) {
            long entry = entries.getOpaque(position);
            if (entry == 0) {
                return Rows.ABSENT;
            }
            Object row = hashOf(entry) == hash ? rows.orNull(ordinalOf(entry)) : null;
            if (row != null && JobRow.keyOf(row).equals(key)) {
                return ordinalOf(entry);
            }
        }
    }

    /**
     * Brings the entry of {@code key} into the processor's cache; only for the transaction. The cache misses of
     * consecutive calls overlap, unlike the misses of searches amid other work.
     */
    void prefetch(JobKey key) {
        prefetched += entries.getPlain(firstOf(key.hashCode()));
    }

    /** Adds a job that was just appended to {@code rows}; returns the index to use from now on. Amortised O(1). */
    public JobIndex add(JobKey key, int ordinal, Rows<Object> rows) {
        int hash = key.hashCode();
        boolean isWorn = 2 * usedCount >= entries.length() || (!hasAll(rows) && staleCount(hash, rows) > STALE_MAX);
        JobIndex index = isWorn ? rebuilt(rows) : this;
        index.put((long) hash << Integer.SIZE | (ordinal + 1L));
        return index;
    }

    private static boolean hasAll(Rows<Object> rows) {
        return rows.rowCount() == rows.ordinalCount();
    }

    private int staleCount(int hash, Rows<Object> rows) {
        int count = 0;
        for (int position = firstOf(hash); entries.getPlain(position) != 0; position = after(position)) {
            long entry = entries.getPlain(position);
            count += hashOf(entry) == hash && !rows.has(ordinalOf(entry)) ? 1 : 0;
        }
        return count;
    }

    private JobIndex rebuilt(Rows<Object> rows) {
        JobIndex fresh = new JobIndex(Math.max(CAPACITY_MIN, Integer.highestOneBit(3 * rows.rowCount()) * 2));
        for (int position = 0; position < entries.length(); position++) {
            long entry = entries.getPlain(position);
            if (entry != 0 && (hasAll(rows) || rows.has(ordinalOf(entry)))) {
                fresh.put(entry);
            }
        }
        return fresh;
    }

    private void put(long entry) {
        int position = firstOf(hashOf(entry));
        while (entries.getPlain(position) != 0) {
            position = after(position);
        }
        entries.setOpaque(position, entry);
        usedCount++;
    }

    private int firstOf(int hash) {
        return (hash * GOLDEN) >>> Integer.numberOfLeadingZeros(entries.length() - 1);
    }

    private int after(int position) {
        return (position + 1) & (entries.length() - 1);
    }

    private static int hashOf(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private static int ordinalOf(long entry) {
        return (int) entry - 1;
    }
}
