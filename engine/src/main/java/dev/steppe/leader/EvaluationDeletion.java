package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates an operator's deletion of evaluations into commands for the log. Reads a view, and has no state. */
final class EvaluationDeletion {
    /** The most evaluations in one request: the entry that cancels them must not become too large. */
    static final int ROWS_MAX = 8_192;

    private static final Cutoffs ANY_AGE =
            new Cutoffs(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    private EvaluationDeletion() {}

    /** Why the deletion is refused as a whole; null if all evaluations can be deleted. */
    static @Nullable Refusal refusal(List<Long> ids, StateView view) {
        if (!view.config().pausesPlanning()) {
            return Refusal.of(RefusalCode.PLANNING_NOT_PAUSED);
        }
        if (ids.size() > ROWS_MAX) {
            return Refusal.of(RefusalCode.TOO_MANY_EVALUATIONS, ids.size(), ROWS_MAX);
        }
        for (long id : ids) {
            Evaluation row = view.evaluation(id);
            if (row == null) {
                return Refusal.of(RefusalCode.EVALUATION_NOT_FOUND, id);
            }
            if (view.hasAllocationsOf(row)) {
                return Refusal.of(RefusalCode.EVALUATION_IN_USE, id);
            }
        }
        return null;
    }

    /** The command with which the leader of {@code term} cancels the open evaluations; null if none is open. */
    static @Nullable Command cancellation(List<Long> ids, long term, StateView view) {
        List<Conclusion> cancelled = new ArrayList<>();
        for (long id : ids) {
            Evaluation row = view.evaluation(id);
            if (row != null && !row.status().isTerminal()) {
                cancelled.add(new Conclusion(id, Evaluation.Status.CANCELED, view.index(), List.of()));
            }
        }
        return cancelled.isEmpty() ? null : new Command.ConcludeEvaluations(term, cancelled);
    }

    /** The command that removes the evaluations, once {@code view} shows that they have ended. */
    static Command removal(List<Long> ids, StateView view) {
        Command all = new Command.Collect(ANY_AGE, List.of(), List.of(), ids, List.of(), List.of());
        return Decisions.of(all, view, view.index(), view.logTimeMs());
    }
}
