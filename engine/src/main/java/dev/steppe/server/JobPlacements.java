package dev.steppe.server;

import dev.steppe.api.Placements;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;

/** Reads the {@link Placements} of a job from a view. */
final class JobPlacements {
    private static final Comparator<Allocation> BY_SLOT = Comparator.<Allocation, String>comparing(
                    allocation -> allocation.slot().group())
            .thenComparingInt(allocation -> allocation.slot().ordinal());

    private JobPlacements() {}

    static Placements of(JobKey job, StateView view) {
        List<Allocation> running = view.cursorOfJob(job).records(allocation -> !allocation.isTerminal());
        running.sort(BY_SLOT);
        return new Placements(running, failures(view.evaluationsOfJob(job)));
    }

    /** The failures of the newest evaluation; later evaluations may still be open. */
    private static List<GroupFailure> failures(List<Evaluation> evaluations) {
        Evaluation newest = null;
        for (Evaluation evaluation : evaluations) {
            boolean isAnswer = evaluation.status() == Evaluation.Status.COMPLETE
                    || evaluation.status() == Evaluation.Status.BLOCKED;
            if (isAnswer && (newest == null || evaluation.snapshotIndex() >= newest.snapshotIndex())) {
                newest = evaluation;
            }
        }
        return newest == null ? List.of() : newest.failures();
    }
}
