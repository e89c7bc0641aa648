package dev.steppe.state.page;

import dev.steppe.base.Invariant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the id, the object and the columns of one row of {@link Rows} at a time. A subclass gives the columns their
 * meaning. Used by one thread; on the rows of a running batch it is valid until the next write.
 *
 * @param <T> type of the objects in the rows
 */
public abstract class RowCursor<T> {
    private Rows<T> rows;
    private @Nullable T object;
    private ColumnChunk columns = ColumnChunk.EMPTY;
    private int placeInChunk;
    private long high;
    private long low;

    protected RowCursor(Rows<T> rows) {
        this.rows = rows;
    }

    /** Moves to the row at {@code ordinal} of other rows. */
    public final void seek(Rows<T> otherRows, int ordinal) {
        rows = otherRows;
        seek(ordinal);
    }

    /** Moves to the row at {@code ordinal}, which must exist. */
    public final void seek(int ordinal) {
        RowPage<T> page = rows.pageWith(ordinal);
        int slot = page == null ? -1 : page.slotOf(Page.placeOf(ordinal));
        if (page == null || slot < 0) {
            throw Invariant.broken("no row has this ordinal: ordinal, ordinals", ordinal, rows.ordinalCount());
        }
        object = page.rowIn(slot);
        columns = page.columnsOf(slot);
        placeInChunk = RowPage.placeInChunk(slot);
        high = page.high[slot];
        low = page.low[slot];
    }

    /** Moves to a copy of a row that need not be in any table. */
    protected final void seekCopy(T copiedObject, long idHigh, long idLow, Cells cells) {
        object = copiedObject;
        columns = new ColumnChunk(ColumnChunk.EMPTY, cells);
        placeInChunk = 0;
        columns.write(placeInChunk, cells);
        high = idHigh;
        low = idLow;
    }

    /** Moves to the row that has the id of {@code other}'s row; false if there is none. */
    public final boolean seekIdOf(RowCursor<T> other) {
        int ordinal = rows.find(other.high, other.low);
        if (ordinal != Rows.ABSENT) {
            seek(ordinal);
        }
        return ordinal != Rows.ABSENT;
    }

    /** The ordinal of the row with this id, or {@link Rows#ABSENT}. */
    protected final int ordinalOf(long idHigh, long idLow) {
        return rows.find(idHigh, idLow);
    }

    protected final Rows<T> rows() {
        return rows;
    }

    protected final long high() {
        return high;
    }

    protected final long low() {
        return low;
    }

    protected final T object() {
        return Objects.requireNonNull(object);
    }

    protected final long number(int column) {
        return columns.number(placeInChunk, column);
    }

    /** A number of another row, which must exist. Loads neither its object nor its id from memory. */
    protected final long numberAt(int ordinal, int column) {
        RowPage<T> page = Objects.requireNonNull(rows.pageWith(ordinal));
        int slot = page.slotOf(Page.placeOf(ordinal));
        return page.columnsOf(slot).number(RowPage.placeInChunk(slot), column);
    }

    /** A text that the row has. */
    protected final String text(int column) {
        return Objects.requireNonNull(columns.text(placeInChunk, column));
    }

    /** Copies all columns of the row. */
    protected final void read(Cells into) {
        columns.read(placeInChunk, into);
    }
}
