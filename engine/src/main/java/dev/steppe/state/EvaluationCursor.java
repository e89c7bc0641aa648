package dev.steppe.state;

import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;

/** Reads the evaluations of one job by their position in the order of ids, without records. Used by one thread. */
public final class EvaluationCursor {
    private final StoredEvaluation row;
    private final OrdinalRun ordinals;

    EvaluationCursor(Rows<Object> rows, OrdinalRun ordinals) {
        row = new StoredEvaluation(rows);
        this.ordinals = ordinals;
    }

    public int count() {
        return ordinals.rowCount();
    }

    /** The evaluation at {@code position}, from 0 and below {@link #count()}; valid until the next call. */
    public EvaluationView at(int position) {
        row.seek(ordinals.at(position));
        return row;
    }
}
