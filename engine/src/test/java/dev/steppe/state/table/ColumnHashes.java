package dev.steppe.state.table;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.page.Cells;

/** The hashes of single records, for a state whose rows are hashed as shapes and columns. */
public final class ColumnHashes {
    private ColumnHashes() {}

    public static long of(Allocation row) {
        AllocationDraft draft = new AllocationDraft().copy(row);
        return RowHash.of(draft.term, draft.sequence, new AllocationShape(draft), draft.cells);
    }

    public static long of(Evaluation row) {
        Cells columns = new Cells();
        return EvaluationRow.hashOf(row.id(), EvaluationRow.split(row, row.job(), columns), columns);
    }

    public static long of(JobSlot slot) {
        return JobPages.hashAsColumns(slot, new Cells());
    }
}
