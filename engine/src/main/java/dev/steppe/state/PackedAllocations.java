package dev.steppe.state;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.AllocationDraft;
import dev.steppe.state.table.AllocationPages;
import dev.steppe.state.table.AllocationShape;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies allocations out of the state as it stores them: the id, the columns that are not 0, and references to the
 * shared shape and to two strings. A copy retains no page, and needs no record until it is read. Copies never leave the
 * process, and have no version. Used by one thread at a time.
 */
public final class PackedAllocations {
    private static final Rows<AllocationShape> NO_ROWS = new AllocationPages().rows();
    /** In the mask of {@link Cells}, the first bit of each column. */
    private static final int COLUMN_BITS = 0x5555_5555;

    private final Cells scratch = new Cells();

    /** Receives the fields of a copy. */
    public interface Sink {
        void number(long value);

        /** Receives a reference. Returns false for null, and if the sink is known to retain {@code value} already. */
        boolean reference(@Nullable Object value);

        /** Notes that the last reference retains about this many bytes. */
        void charge(long heapBytes);
    }

    /** Returns the fields in the order in which a {@link Sink} has received them. */
    public interface Source {
        long number();

        @Nullable
        Object reference();
    }

    /** Copies the current allocation of {@code row}. */
    public void write(AllocationCursor row, Sink out) {
        if (row instanceof StoredCursor stored) {
            write(stored.id(), stored.copyTo(scratch), scratch, out);
        } else {
            AllocationDraft draft = new AllocationDraft().copy(row.record());
            write(row.id(), draft.toShape(), draft.cells(), out);
        }
    }

    private static void write(AllocationId id, AllocationShape shape, Cells cells, Sink out) {
        out.number(id.term());
        out.number(id.sequence());
        if (out.reference(shape)) {
            out.charge(shape.heapBytes());
        }
        int columns = (cells.mask() | cells.mask() >>> 1) & COLUMN_BITS;
        out.number(columns);
        for (int left = columns; left != 0; left &= left - 1) {
            out.number(cells.number(Integer.numberOfTrailingZeros(left) / 2));
        }
        for (int column = 0; column < Cells.TEXTS_MAX; column++) {
            out.reference(cells.text(column));
        }
    }

    /** The record of a copy. Any thread. */
    public static Allocation read(Source in) {
        long term = in.number();
        long sequence = in.number();
        AllocationShape shape = (AllocationShape) Objects.requireNonNull(in.reference());
        Cells cells = new Cells();
        for (int left = (int) in.number(); left != 0; left &= left - 1) {
            cells.putNumber(Integer.numberOfTrailingZeros(left) / 2, in.number());
        }
        for (int column = 0; column < Cells.TEXTS_MAX; column++) {
            cells.putText(column, (String) in.reference());
        }
        return new StoredCursor(NO_ROWS, OrdinalRun.EMPTY).recordOf(shape, term, sequence, cells);
    }
}
