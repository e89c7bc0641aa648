package dev.steppe.server;

import dev.steppe.api.Placements;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.JobState;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads the {@link Placements} and the state of one job for an embedder. */
final class JobPlacements {
    private static final Comparator<Allocation> BY_SLOT = Comparator.<Allocation, String>comparing(
                    allocation -> allocation.slot().group())
            .thenComparingInt(allocation -> allocation.slot().ordinal());

    private final JobKey job;
    private final EngineSender sender;
    private final RegionServer server;

    JobPlacements(JobKey job, EngineSender sender, RegionServer server) {
        this.job = job;
        this.sender = sender;
        this.server = server;
    }

    CompletableFuture<Placements> settled(LeaderClient leader) {
        return sender.hasToken()
                ? leader.current().thenApply(this::readable).thenCompose(allowed -> leader.settled(job, this::of))
                : leader.settled(job, this::of);
    }

    Optional<JobState> state(StateView view) {
        return Optional.ofNullable(server.stateOf(job, readable(view)));
    }

    private StateView readable(StateView view) {
        return sender.require(rights -> rights.allows(Capability.READ_JOB, job.namespace()), view);
    }

    private Placements of(StateView view) {
        List<Allocation> running = view.cursorOfJob(job).records(allocation -> !allocation.isTerminal());
        running.sort(BY_SLOT);
        JobState state = Objects.requireNonNullElse(server.stateOf(job, view), JobState.CONVERGED);
        return new Placements(running, failures(view.evaluationsOfJob(job)), state);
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
