package dev.steppe.state.page;

import java.util.Arrays;

/**
 * The id with which each page of a table began, side by side, so that a search for an id reads no page but the last.
 * Pages that were dropped keep their entries. Immutable to its readers, and appended to like {@link OrdinalRun}.
 */
final class FirstIds {
    static final FirstIds EMPTY = new FirstIds(new long[0], 0);

    /** High and low part of each id, in turn. */
    private final long[] ids;

    private final int pageCount;

    private FirstIds(long[] ids, int pageCount) {
        this.ids = ids;
        this.pageCount = pageCount;
    }

    /** These ids plus the first id of the next page. Amortised O(1). */
    FirstIds with(long high, long low) {
        int end = 2 * pageCount;
        long[] capacity = end < ids.length ? ids : Arrays.copyOf(ids, Math.max(4, 2 * end));
        capacity[end] = high;
        capacity[end + 1] = low;
        return new FirstIds(capacity, pageCount + 1);
    }

    /**
     * The last page whose first id is not above the id, or {@link Rows#ABSENT}. Gallops backwards from the end, because
     * most look-ups are for young rows.
     */
    int pageOf(long high, long low) {
        int to = pageCount;
        int from = to - 1;
        for (int step = 1; from >= 0 && startsAbove(from, high, low); step *= 2) {
            to = from;
            from -= step;
        }
        from = Math.max(0, from);
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (startsAbove(middle, high, low)) {
                to = middle;
            } else {
                from = middle + 1;
            }
        }
        return from == 0 ? Rows.ABSENT : from - 1;
    }

    private boolean startsAbove(int pageIndex, long high, long low) {
        return Rows.compare(ids[2 * pageIndex], ids[2 * pageIndex + 1], high, low) > 0;
    }
}
