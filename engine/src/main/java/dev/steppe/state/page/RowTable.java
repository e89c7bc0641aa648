package dev.steppe.state.page;

import dev.steppe.base.Invariant;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The writer of {@link Rows}. A table stores its rows either with columns or with their hashes, whose sum it then
 * maintains. Owned by the thread of the transaction. Ordinals are never reused; pages shrink as their rows are removed.
 *
 * @param <T> type of the objects in the rows, which are immutable
 */
public final class RowTable<T> {
    private final PageWriter<RowPage<T>> pages = new PageWriter<>(RowPage::new);
    private final Cells hashCells = new Cells();
    private final Cells scratch = new Cells();
    private FirstIds firstIds = FirstIds.EMPTY;

    /** Numbers of the pages that were not dropped. */
    private OrdinalRun keptPages = OrdinalRun.EMPTY;

    private int ordinalCount;
    private int rowCount;

    /** The current rows; null after a write, until they are read again. */
    private @Nullable Rows<T> rows;

    private long[] sharedHigh = {};
    private long lastHigh;
    private long lastLow;
    private long hashSum;
    /** Whether a row was removed in this batch, so that the written rows may include removed ones. */
    private boolean hasRemoved;

    /** The current rows. Immutable once their batch has ended. */
    public Rows<T> rows() {
        Rows<T> current = rows;
        if (current == null) {
            current = new Rows<>(pages.tree(), ordinalCount, rowCount, keptPages, firstIds);
            rows = current;
        }
        return current;
    }

    /** Sum of the hashes of all rows, modulo 2^64; does not depend on their order. Only for rows with hashes. */
    public long hashSum() {
        return hashSum;
    }

    /** Cost of copies so far. */
    public PageCopies copies() {
        return pages.copies();
    }

    /** Adds a row with its hash; the id must be above all previous ones. Returns its ordinal. */
    public int append(long high, long low, T row, long hash, boolean isOpen) {
        hashCells.putNumber(Rows.HASH_COLUMN, hash);
        int ordinal = append(high, low, row, hashCells, isOpen);
        hashSum += hash;
        return ordinal;
    }

    /** Adds a row with columns; the id must be above all previous ids. Returns its ordinal. */
    public int append(long high, long low, T row, Cells cells, boolean isOpen) {
        int ordinal = ordinalCount;
        if (ordinal > 0 && Rows.compare(lastHigh, lastLow, high, low) >= 0) {
            throw Invariant.broken("the id of an appended row is not above the last id: high, low", high, low);
        }
        lastHigh = high;
        lastLow = low;
        if (Page.placeOf(ordinal) == 0) {
            beginPage(ordinal, high, low);
        }
        pages.writable(ordinal).append(high, low, row, cells, isOpen);
        ordinalCount++;
        rowCount++;
        rows = null;
        return ordinal;
    }

    /** Begins a page. The high part of ids changes rarely, with the term, so pages share that column. */
    private void beginPage(int ordinal, long high, long low) {
        if (ordinal > 0) {
            settle(Page.pageOf(ordinal - 1));
        }
        keptPages = keptPages.with(Page.pageOf(ordinal));
        firstIds = firstIds.with(high, low);
        if (sharedHigh.length == 0 || sharedHigh[0] != high) {
            sharedHigh = new long[Page.ROWS];
            Arrays.fill(sharedHigh, high);
        }
        pages.own(Page.pageOf(ordinal)).high = sharedHigh;
    }

    /** Replaces the row at {@code ordinal} and its hash; the id stays. */
    public void replace(int ordinal, T row, long hash, boolean isOpen) {
        long hashBefore = rows().hashAt(ordinal);
        hashCells.putNumber(Rows.HASH_COLUMN, hash);
        replace(ordinal, row, hashCells, isOpen);
        hashSum += hash - hashBefore;
    }

    /** Replaces the row at {@code ordinal} and its columns; the id stays. */
    public void replace(int ordinal, T row, Cells cells, boolean isOpen) {
        if (!rows().has(ordinal)) {
            throw Invariant.broken("the row to replace does not exist: ordinal, rows", ordinal, ordinalCount);
        }
        PageTree<RowPage<T>> before = pages.tree();
        pages.writable(ordinal).replace(Page.placeOf(ordinal), row, cells, isOpen);
        if (pages.tree() != before) {
            rows = null;
        }
    }

    /**
     * Removes the row at {@code ordinal}, which must exist. The ordinal is never reused, and the row does not appear in
     * a journal.
     */
    public void remove(int ordinal) {
        if (!rows().has(ordinal)) {
            throw Invariant.broken("the row to remove does not exist: ordinal, rows", ordinal, ordinalCount);
        }
        hashSum -= rows().hashAt(ordinal);
        hasRemoved = true;
        int pageIndex = Page.pageOf(ordinal);
        pages.writable(ordinal).remove(Page.placeOf(ordinal), scratch);
        if (pageIndex != Page.pageOf(ordinalCount)) { // The page that receives the next row must not be packed.
            settle(pageIndex);
        }
        rowCount--;
        rows = null;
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
            if (rows().has(ordinal)) {
                written[count++] = ordinal;
            }
        }
        return count == written.length ? written : Arrays.copyOf(written, count);
    }

    /** Packs or drops a page that will not grow any more. */
    private void settle(int pageIndex) {
        RowPage<T> page = pages.tree().find(pageIndex);
        if (page != null && page.rowCount() == 0) {
            pages.drop(pageIndex);
            keptPages = Objects.requireNonNullElse(keptPages.without(pageIndex), keptPages);
        } else if (page != null && page.isSparse()) {
            pages.own(pageIndex).pack(scratch);
        }
    }
}
