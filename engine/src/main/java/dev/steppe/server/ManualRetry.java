package dev.steppe.server;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.reconcile.Losses;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides whether an embedder may have one allocation replaced, whatever its attempts, and with which command. */
final class ManualRetry {
    private static final History.Transition RESCHEDULE = new History.Transition(false, true, false, false);
    private static final History.Transition FORCE_RESCHEDULE = new History.Transition(false, true, true, false);

    private ManualRetry() {}

    /** Why the allocation cannot be retried; null if it can. */
    static @Nullable String obstacle(Allocation row, StateView view) {
        JobVersion job = view.job(row.slot().job());
        if (job == null || job.stopped()) {
            return "its job is stopped; submit the job again";
        } else if (Losses.isGivenUp(job, row)) {
            return null;
        } else if (row.status().overdue()) {
            return "it has timed out, but still runs; end its task, or restart its worker";
        } else if (job.spec().type().isOnEveryNode()) {
            return "its job runs on every node; evaluate the job instead";
        } else if (row.history().next() != null
                || (job.spec().type().runsToCompletion() && !row.origin().isOf(job))) {
            return "it was replaced already";
        }
        boolean hasFailed = !row.isServerTerminal() && row.status().client() == Allocation.ClientStatus.FAILED;
        return hasFailed || Objects.requireNonNull(view.cursorAt(row.id())).isLeftStopped()
                ? null
                : "it has not failed, and no drain has ended it";
    }

    /** The command that retries an allocation without an {@link #obstacle}. */
    static Command command(Allocation row, StateView view) {
        JobVersion job = view.job(row.slot().job());
        boolean isDrained = row.isServerTerminal() && (job == null || !Losses.isGivenUp(job, row));
        return new Command.MarkAllocations(
                List.of(row.id()), isDrained ? RESCHEDULE : FORCE_RESCHEDULE, Evaluation.Trigger.ALLOC_STOP);
    }
}
