package dev.steppe.state;

import dev.steppe.state.page.Rows;
import dev.steppe.state.table.EvaluationRow;

/** The row of one evaluation, for readers outside the state. */
final class StoredEvaluation extends EvaluationRow implements EvaluationView {
    /** A reader that is at no row yet. */
    StoredEvaluation(Rows<Object> rows) {
        super(rows);
    }

    /** The row at {@code ordinal}, which must exist. */
    StoredEvaluation(Rows<Object> rows, int ordinal) {
        super(rows);
        seek(ordinal);
    }
}
