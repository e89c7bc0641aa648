package dev.steppe.state;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.state.page.SparseColumn;
import dev.steppe.state.table.RowHash;
import dev.steppe.state.table.RowSize;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the column of task states by the ordinals of their allocations, and keeps its hash, size and journal. Owned by
 * {@link StateTx}.
 */
final class TaskStateWriter {
    private static final int[] NONE = {};

    final SparseColumn.Writer<TaskStatesRow> rows = new SparseColumn.Writer<>();
    int rowCount;
    /** The rows of the key-value table that have the prefix of task states. */
    int keyCount;

    long hashSum;
    long sizeBytes;

    private int[] changed = new int[16]; // with duplicates
    private int changedCount;

    /** Stores the states of the allocation at {@code ordinal}, or removes them for null; journals nothing. */
    void put(int ordinal, AllocationId id, @Nullable TaskStatesRow row) {
        TaskStatesRow before = rows.column().at(ordinal);
        if (before != null) {
            count(id, before, -1);
        }
        if (row != null) {
            count(id, row, 1);
        }
        if (before != null || row != null) {
            rows.put(ordinal, row);
        }
    }

    private void count(AllocationId id, TaskStatesRow row, int sign) {
        rowCount += sign;
        hashSum += sign * RowHash.of(id, row);
        sizeBytes += sign * RowSize.of(row.states());
    }

    void noteChange(int ordinal) {
        if (changedCount == changed.length) {
            changed = Arrays.copyOf(changed, 2 * changedCount);
        }
        changed[changedCount++] = ordinal;
    }

    /** Ends the batch and returns the noted ordinals that {@code state} still has, ascending, each once. */
    int[] endBatch(StateReads state) {
        rows.endBatch();
        Arrays.sort(changed, 0, changedCount);
        int count = 0;
        for (int i = 0; i < changedCount; i++) {
            if ((count == 0 || changed[count - 1] != changed[i])
                    && state.allocations().has(changed[i])) {
                changed[count++] = changed[i];
            }
        }
        changedCount = 0;
        return count == 0 ? NONE : Arrays.copyOf(changed, count);
    }
}
