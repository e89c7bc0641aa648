package dev.steppe.state;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.AllocationRow;
import dev.steppe.state.table.AllocationShape;

/** A cursor over the stored allocations that a run of ordinals names. */
class StoredCursor extends AllocationRow implements AllocationCursor {

    private final OrdinalRun ordinals;
    private int position = -1;

    StoredCursor(Rows<AllocationShape> rows, OrdinalRun ordinals) {
        super(rows);
        this.ordinals = ordinals;
    }

    /**
     * The ordinal of the current row in {@code others}, or {@link Rows#ABSENT}; fast if those rows are from a nearby
     * view.
     */
    final int ordinalIn(Rows<AllocationShape> others) {
        return others.find(high(), low(), position < 0 ? Rows.ABSENT : ordinals.at(position));
    }

    /** Copies the columns of the current row, and returns its shape. */
    final AllocationShape copyTo(Cells cells) {
        read(cells);
        return object();
    }

    /** The record of a row that was {@linkplain #copyTo(Cells) copied}. Moves to that row. */
    final Allocation recordOf(AllocationShape shape, long term, long sequence, Cells cells) {
        seekCopy(shape, term, sequence, cells);
        return record();
    }

    @Override
    public int count() {
        return ordinals.rowCount();
    }

    @Override
    public boolean next() {
        if (position + 1 >= ordinals.rowCount()) {
            return false;
        }
        moveTo(position + 1);
        return true;
    }

    @Override
    public boolean nextLive(int from) {
        int found = rows().nextOpenPlace(ordinals, from);
        if (found != Rows.ABSENT) {
            moveTo(found);
        }
        return found != Rows.ABSENT;
    }

    @Override
    public boolean nextWithPort(int number, int other) {
        for (int next = position + 1; next < ordinals.rowCount(); next++) {
            if (mayHoldPortAt(ordinals.at(next), number, other)) {
                moveTo(next);
                if (holdsPort(number) || holdsPort(other)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void moveTo(int newPosition) {
        position = newPosition;
        seek(ordinals.at(newPosition));
    }

    @Override
    public boolean hasId(AllocationId id) {
        return low() == id.sequence() && high() == id.term();
    }

    @Override
    public int positionOf(AllocationId id) {
        return ordinals.placeOf(ordinalOf(id.term(), id.sequence()));
    }

    @Override
    public int position() {
        return position;
    }
}
