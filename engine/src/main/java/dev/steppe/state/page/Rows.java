package dev.steppe.state.page;

import dev.steppe.base.Invariant;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Rows by ordinal, in ascending order of their ids: the order of ordinals is the order of ids, so an id is found by
 * binary search and nothing needs sorting. An id is a pair of numbers (high, low), compared in that order. Ordinals of
 * removed rows are never reused. A row has an object, and columns that a {@link RowCursor} reads. Immutable once its
 * batch has ended; then any thread may read it.
 *
 * @param <T> type of the objects in the rows, which are immutable
 */
public final class Rows<T> {
    /** No such row. */
    public static final int ABSENT = -1;

    /** The only column of a row that was stored with its hash. */
    static final int HASH_COLUMN = 0;

    private final PageTree<RowPage<T>> tree;
    private final int ordinalCount;
    private final int rowCount;
    /** Numbers of the pages that were not dropped. */
    private final OrdinalRun pages;

    private final FirstIds firstIds;

    Rows(PageTree<RowPage<T>> tree, int ordinalCount, int rowCount, OrdinalRun pages, FirstIds firstIds) {
        this.firstIds = firstIds;
        this.tree = tree;
        this.ordinalCount = ordinalCount;
        this.rowCount = rowCount;
        this.pages = pages;
    }

    /** Number of ordinals assigned, from 0; equals the number of rows until one is removed. */
    public int ordinalCount() {
        return ordinalCount;
    }

    public int rowCount() {
        return rowCount;
    }

    /** Whether that many ordinals were assigned and most of their rows are gone. */
    public boolean hasMostlyGaps(int ordinalsMax) {
        return ordinalCount >= ordinalsMax && rowCount < ordinalCount / 2;
    }

    OrdinalRun pages() {
        return pages;
    }

    /** The page at a position of {@link #pages()}. */
    RowPage<T> page(int place) {
        return tree.page(pages.at(place));
    }

    /** The page that has the place of {@code ordinal}, or null. */
    @Nullable
    RowPage<T> pageWith(int ordinal) {
        return ordinal < 0 || ordinal >= ordinalCount ? null : tree.find(Page.pageOf(ordinal));
    }

    /** Whether there is a row at {@code ordinal}. */
    public boolean has(int ordinal) {
        RowPage<T> page = pageWith(ordinal);
        return page != null && page.slotOf(Page.placeOf(ordinal)) >= 0;
    }

    /** Whether there is an open row at {@code ordinal}. */
    public boolean isOpen(int ordinal) {
        RowPage<T> page = pageWith(ordinal);
        int place = Page.placeOf(ordinal);
        return page != null && (page.open[place >> 6] & (1L << place)) != 0;
    }

    /**
     * The first position of {@code run} from {@code from} on whose row is open, or {@link #ABSENT}. Skips a page
     * without open rows after four reads.
     */
    public int nextOpenPlace(OrdinalRun run, int from) {
        int place = from;
        while (place < run.rowCount()) {
            int ordinal = run.at(place);
            int open = tree.page(Page.pageOf(ordinal)).nextOpen(Page.placeOf(ordinal));
            int gap = open - Page.placeOf(ordinal);
            if (gap == 0) {
                return place;
            }
            boolean isNextBeyond = place + 1 == run.rowCount() || run.at(place + 1) >= ordinal + gap;
            place = isNextBeyond ? place + 1 : run.placeFrom(ordinal + gap);
        }
        return ABSENT;
    }

    /** A token whose identity changes as soon as a row is written in the page of {@code ordinal}, which must exist. */
    public Object pageMarkAt(int ordinal) {
        return tree.page(Page.pageOf(ordinal)).mark();
    }

    /** The row at {@code ordinal}, which must exist. */
    public T at(int ordinal) {
        T row = orNull(ordinal);
        if (row == null) {
            throw Invariant.broken("no row has this ordinal: ordinal, ordinals", ordinal, ordinalCount);
        }
        return row;
    }

    /** The row at {@code ordinal}; null if there is none. */
    public @Nullable T orNull(int ordinal) {
        RowPage<T> page = pageWith(ordinal);
        int slot = page == null ? -1 : page.slotOf(Page.placeOf(ordinal));
        return page == null || slot < 0 ? null : page.rowIn(slot);
    }

    /** The low part of the id of the row at {@code ordinal}, which must exist. */
    public long lowAt(int ordinal) {
        RowPage<T> page = tree.page(Page.pageOf(ordinal));
        return page.low[page.slotOf(Page.placeOf(ordinal))];
    }

    /** Hash that the row at {@code ordinal} was stored with; 0 if there is no row. */
    public long hashAt(int ordinal) {
        RowPage<T> page = pageWith(ordinal);
        int slot = page == null ? -1 : page.slotOf(Page.placeOf(ordinal));
        return page == null || slot < 0 ? 0 : page.columnsOf(slot).number(RowPage.placeInChunk(slot), HASH_COLUMN);
    }

    /**
     * Whether this table and {@code other} have rows at the same ordinals of [{@code from}, {@code to}), and
     * {@code isAlike} accepts each. A page that both share costs one comparison.
     */
    public boolean areAlike(Rows<T> other, int from, int to, IntPredicate isAlike) {
        int ordinal = from;
        while (ordinal < to) {
            int pageIndex = Page.pageOf(ordinal);
            int end = Math.min(to, (pageIndex + 1) << Page.SHIFT);
            boolean isShared = tree.find(pageIndex) == other.tree.find(pageIndex);
            for (; !isShared && ordinal < end; ordinal++) {
                if (has(ordinal) ? !other.has(ordinal) || !isAlike.test(ordinal) : other.has(ordinal)) {
                    return false;
                }
            }
            ordinal = end;
        }
        return true;
    }

    /** Ordinal of the id, or {@link #ABSENT}. At most two binary searches, allocates nothing. */
    public int find(long high, long low) {
        int pageIndex = firstIds.pageOf(high, low);
        RowPage<T> page = pageIndex == ABSENT ? null : tree.find(pageIndex);
        if (page == null) {
            return ABSENT;
        }
        int slotCount = Math.min(page.slotCount(), ordinalCount - (pageIndex << Page.SHIFT));
        int slot = slotFrom(page, slotCount, high, low);
        boolean isThere = slot < slotCount && page.high[slot] == high && page.low[slot] == low;
        int place = isThere ? page.placeOfSlot(slot) : ABSENT;
        return place == ABSENT ? ABSENT : (pageIndex << Page.SHIFT) + place;
    }

    /**
     * Ordinal of the id, or {@link #ABSENT}. Needs no search if the id is at {@code likelyOrdinal}, which may be any
     * number.
     */
    public int find(long high, long low, int likelyOrdinal) {
        RowPage<T> page = pageWith(likelyOrdinal);
        int slot = page == null ? -1 : page.slotOf(Page.placeOf(likelyOrdinal));
        boolean isThere = page != null && slot >= 0 && page.low[slot] == low && page.high[slot] == high;
        return isThere ? likelyOrdinal : find(high, low);
    }

    /** The first ordinal from {@code from} on with a row, or {@link #ABSENT}. */
    public int next(int from) {
        int ordinal = from;
        while (ordinal < ordinalCount) {
            int pageIndex = Page.pageOf(ordinal);
            RowPage<T> page = tree.find(pageIndex);
            if (page == null) {
                int place = pages.placeFrom(pageIndex);
                if (place == pages.rowCount()) {
                    return ABSENT;
                }
                ordinal = pages.at(place) << Page.SHIFT;
            } else if (page.slotOf(Page.placeOf(ordinal)) >= 0) {
                return ordinal;
            } else {
                ordinal++;
            }
        }
        return ABSENT;
    }

    /**
     * Ordinal of the row with {@code rank} rows before it; {@link #ordinalCount()} if {@code rank} is the number of
     * rows.
     */
    public int ordinalOf(int rank) {
        if (rowCount == ordinalCount || rank >= rowCount) {
            return rank >= rowCount ? ordinalCount : rank;
        }
        int left = rowCount - rank; // mostly called for the youngest rows
        int place = pages.rowCount() - 1;
        for (; left > page(place).rowCount(); place--) {
            left -= page(place).rowCount();
        }
        RowPage<T> page = page(place);
        return (pages.at(place) << Page.SHIFT) + page.placeOfRow(page.rowCount() - left);
    }

    /** Visits every open row in order of ids. Skips a page without open rows after four reads. */
    public void forEachOpen(Consumer<T> visitor) {
        forEachOpenOrdinal(ordinal -> visitor.accept(at(ordinal)));
    }

    /** Whether any row is open. */
    public boolean hasOpen() {
        return pages.rowCount() > 0;
    }

    /** Visits the ordinal of every open row, in order of ids. */
    public void forEachOpenOrdinal(IntConsumer visitor) {
        for (int i = 0; i < pages.rowCount(); i++) {
            int firstOrdinal = pages.at(i) << Page.SHIFT;
            Page.forEachBit(tree.page(pages.at(i)).open, place -> visitor.accept(firstOrdinal + place));
        }
    }

    /** Visits the ordinal of every row, ascending. */
    public void forEachOrdinal(IntConsumer visitor) {
        for (int ordinal = next(0); ordinal != ABSENT; ordinal = next(ordinal + 1)) {
            visitor.accept(ordinal);
        }
    }

    /** The first of the {@code slotCount} slots of a page whose id is not below the given id. */
    private static int slotFrom(RowPage<?> page, int slotCount, long high, long low) {
        int last = slotCount - 1;
        if (last < 0 || compare(page.high[last], page.low[last], high, low) < 0) {
            return slotCount; // The common case of a new id.
        }
        // The ids of one plan follow each other without gaps: count from either end of the page.
        long behindFirst = low - page.low[0];
        long guess = behindFirst >= 0 && behindFirst <= last ? behindFirst : last - (page.low[last] - low);
        if (guess >= 0 && guess <= last && page.low[(int) guess] == low && page.high[(int) guess] == high) {
            return (int) guess;
        }
        int from = 0;
        int to = slotCount;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compare(page.high[middle], page.low[middle], high, low) < 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    static int compare(long leftHigh, long leftLow, long rightHigh, long rightLow) {
        return leftHigh == rightHigh ? Long.compare(leftLow, rightLow) : Long.compare(leftHigh, rightHigh);
    }
}
