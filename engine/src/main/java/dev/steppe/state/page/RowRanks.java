package dev.steppe.state.page;

/** Number of rows before each row of a table: its ordinal if none had ever been removed. Immutable. */
public final class RowRanks {
    private final Rows<?> rows;
    /** For each position in the list of pages, the number of rows in the earlier pages. */
    private final int[] before;

    /** Computes the ranks for {@code rows} of a completed batch. Costs O(pages). */
    public RowRanks(Rows<?> rows) {
        this.rows = rows;
        before = new int[rows.pages().rowCount()];
        for (int i = 1; i < before.length; i++) {
            before[i] = before[i - 1] + rows.page(i - 1).rowCount();
        }
    }

    /** Rank of the row at {@code ordinal}, which must exist. */
    public int of(int ordinal) {
        int place = rows.pages().placeFrom(Page.pageOf(ordinal));
        return before[place] + rows.page(place).rankOf(Page.placeOf(ordinal));
    }
}
