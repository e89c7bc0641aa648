package dev.steppe.state;

import dev.steppe.model.field.Fields;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.ReportMessages;
import dev.steppe.state.page.SparseColumn;
import dev.steppe.state.table.RowHash;
import dev.steppe.state.table.RowSize;

/**
 * Writes the column of {@link AllocationFields} by the ordinals of their allocations, and keeps its hash and size.
 * Owned by {@link StateTx}.
 */
final class AllocationFieldWriter {
    /** One object for all allocations whose messages were dropped, so that a full state can store that note. */
    private static final Fields DROPPED = Fields.NONE.with(AllocationFields.MESSAGE, ReportMessages.DROPPED);

    final SparseColumn.Writer<Fields> rows = new SparseColumn.Writer<>();
    int rowCount;
    long hashSum;
    long sizeBytes;

    /** Replaces the fields of the allocation at {@code ordinal}. */
    void put(int ordinal, AllocationId id, Fields fields) {
        Fields before = rows.column().at(ordinal);
        if (before != null) {
            count(id, before, -1);
        }
        if (!fields.isEmpty()) {
            count(id, fields, 1);
            rows.put(ordinal, fields.equals(DROPPED) ? DROPPED : fields);
        } else if (before != null) {
            rows.put(ordinal, null);
        }
    }

    private void count(AllocationId id, Fields fields, int sign) {
        rowCount += sign;
        hashSum += sign * RowHash.of(id, fields);
        sizeBytes += sign * RowSize.of(fields.equals(DROPPED) ? Fields.NONE : fields);
    }
}
