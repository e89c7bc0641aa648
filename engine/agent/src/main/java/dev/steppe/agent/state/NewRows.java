package dev.steppe.agent.state;

import dev.steppe.state.StateContent;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;

/** Finds the youngest rows of a table by bisection: rows are stored in the order in which they were created. */
public final class NewRows {
    private NewRows() {}

    /** The ordinal of the first allocation that was created after entry {@code index}, or {@code NONE}. */
    static int firstAllocationAfter(StateContent rows, long index) {
        return firstAfter(
                rows::allocationFrom, at -> rows.allocationCursorAt(at).createIndex(), index);
    }

    private static int firstAfter(IntUnaryOperator rowFrom, IntToLongFunction createIndex, long index) {
        int low = 0;
        int high = Integer.MAX_VALUE;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int row = rowFrom.applyAsInt(middle);
            if (row == StateContent.NONE || createIndex.applyAsLong(row) > index) {
                high = middle;
            } else {
                low = row + 1;
            }
        }
        return rowFrom.applyAsInt(low);
    }
}
