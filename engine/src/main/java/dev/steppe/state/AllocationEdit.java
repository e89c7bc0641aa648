package dev.steppe.state;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.AllocationDraft;
import dev.steppe.state.table.AllocationShape;

/**
 * Changes a stored allocation without creating a record: read it as a cursor, change its {@link #draft}, and
 * {@link #write} that. A transaction has one such object, which is valid until the transaction looks up or writes
 * another allocation.
 */
public final class AllocationEdit extends StoredCursor {
    private final AllocationWriter writer;
    private final AllocationDraft draft = new AllocationDraft();
    private int row = Rows.ABSENT;

    AllocationEdit(AllocationWriter writer, Rows<AllocationShape> rows) {
        super(rows, OrdinalRun.EMPTY);
        this.writer = writer;
    }

    /** Moves to the allocation; false if there is none. */
    boolean find(Rows<AllocationShape> rows, AllocationId id) {
        row = rows.find(id.term(), id.sequence());
        if (row != Rows.ABSENT) {
            seek(rows, row);
        }
        return row != Rows.ABSENT;
    }

    /** Begins a change by entry {@code index}. Status, origin and history may change. */
    public AllocationDraft draft(long index) {
        copyTo(draft);
        return draft.modifyIndex(index);
    }

    /** Stores the draft; the cursor then reads the changed allocation. */
    public void write() {
        writer.change(row, this, draft);
    }

    /** Stores {@code record}, which has the id of this allocation. */
    void write(Allocation record) {
        writer.change(row, this, draft.copy(record));
    }
}
