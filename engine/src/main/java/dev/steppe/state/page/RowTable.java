package dev.steppe.state.page;

import dev.steppe.base.Invariant;
import java.util.Arrays;

/**
 * The writer of {@link Rows}; maintains the sum of the hashes of all rows. Owned by the thread of the transaction.
 * Ordinals are never reused; pages shrink as their rows are removed.
 *
 * @param <T> type of the rows, which are immutable
 */
public final class RowTable<T> {
    private final PageWriter<RowPage<T>> pages = new PageWriter<>(RowPage::new);
    private FirstIds firstIds = FirstIds.EMPTY;
    private Rows<T> rows = new Rows<>(pages.tree(), 0, 0, OrdinalRun.EMPTY, firstIds);
    private long[] sharedHigh = {};
    private long lastHigh;
    private long lastLow;
    private long hashSum;
    /** Whether a row was removed in this batch, so that the written rows may include removed ones. */
    private boolean hasRemoved;

    /** The current rows. Immutable once their batch has ended. */
    public Rows<T> rows() {
        return rows;
    }

    /** Sum of the hashes of all rows, modulo 2^64; does not depend on their order. */
    public long hashSum() {
        return hashSum;
    }

    /** Cost of copies so far. */
    public PageCopies copies() {
        return pages.copies();
    }

    /** Adds a row, whose id must be above all previous ones, and returns its ordinal. */
    public int append(long high, long low, T row, long hash, boolean isOpen) {
        int ordinal = rows.ordinalCount();
        if (ordinal > 0 && Rows.compare(lastHigh, lastLow, high, low) >= 0) {
            throw Invariant.broken("an id is not above the last one: high, low", high, low);
        }
        lastHigh = high;
        lastLow = low;
        int place = Page.placeOf(ordinal);
        OrdinalRun kept = rows.pages();
        if (place == 0) {
            kept = ordinal == 0 ? kept : settled(kept, Page.pageOf(ordinal - 1));
            kept = kept.with(Page.pageOf(ordinal));
            firstIds = firstIds.with(high, low);
        }
        RowPage<T> page = pages.writable(ordinal);
        putHigh(page, place, high);
        page.low[place] = low;
        page.put(place, row, hash, isOpen);
        hashSum += hash;
        rows = new Rows<>(pages.tree(), ordinal + 1, rows.rowCount() + 1, kept, firstIds);
        return ordinal;
    }

    /** The high part changes rarely, with the term: a page gets a column of its own only if it does so there. */
    private void putHigh(RowPage<T> page, int place, long high) {
        if (place == 0) {
            if (sharedHigh.length == 0 || sharedHigh[0] != high) {
                sharedHigh = new long[Page.ROWS];
                Arrays.fill(sharedHigh, high);
            }
            page.high = sharedHigh;
        } else if (page.high[place] != high) {
            page.high = page.high.clone();
            Arrays.fill(page.high, place, Page.ROWS, high);
        }
    }

    /** Replaces the row at {@code ordinal}; the id stays. */
    public void replace(int ordinal, T row, long hash, boolean isOpen) {
        if (!rows.has(ordinal)) {
            throw Invariant.broken("no row to replace: ordinal, rows", ordinal, rows.ordinalCount());
        }
        hashSum += hash - rows.hashAt(ordinal);
        PageTree<RowPage<T>> before = pages.tree();
        pages.writable(ordinal).put(Page.placeOf(ordinal), row, hash, isOpen);
        if (pages.tree() != before) {
            rows = new Rows<>(pages.tree(), rows.ordinalCount(), rows.rowCount(), rows.pages(), firstIds);
        }
    }

    /**
     * Removes the row at {@code ordinal}, which must exist. The ordinal is never reused, and the row does not appear in
     * a journal.
     */
    public void remove(int ordinal) {
        if (!rows.has(ordinal)) {
            throw Invariant.broken("no row to remove: ordinal, rows", ordinal, rows.ordinalCount());
        }
        hashSum -= rows.hashAt(ordinal);
        hasRemoved = true;
        int pageIndex = Page.pageOf(ordinal);
        pages.writable(ordinal).remove(Page.placeOf(ordinal));
        // The page that receives the next row must not be packed.
        boolean isGrowing = pageIndex == Page.pageOf(rows.ordinalCount());
        OrdinalRun kept = isGrowing ? rows.pages() : settled(rows.pages(), pageIndex);
        rows = new Rows<>(pages.tree(), rows.ordinalCount(), rows.rowCount() - 1, kept, firstIds);
    }

    /** Ends the batch and returns the ordinals of the written rows that still exist, ascending, each once. */
    public int[] endBatch() {
        int[] written = pages.endBatch();
        if (!hasRemoved) {
            return written;
        }
        hasRemoved = false;
        int count = 0;
        for (int ordinal : written) {
            if (rows.has(ordinal)) {
                written[count++] = ordinal;
            }
        }
        return count == written.length ? written : Arrays.copyOf(written, count);
    }

    /** Packs or drops a page that will not grow any more; returns the remaining pages. */
    private OrdinalRun settled(OrdinalRun kept, int pageIndex) {
        RowPage<T> page = pages.tree().find(pageIndex);
        if (page == null) {
            return kept;
        }
        if (page.rowCount() == 0) {
            pages.drop(pageIndex);
            OrdinalRun rest = kept.without(pageIndex);
            return rest == null ? kept : rest;
        }
        if (page.isSparse()) {
            pages.own(pageIndex).pack();
        }
        return kept;
    }
}
