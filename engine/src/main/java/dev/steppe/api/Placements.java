package dev.steppe.api;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Restriction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a job runs.
 *
 * @param running allocations that should run and have not ended, ordered by group and ordinal; includes allocations
 *     that no client has reported as running yet
 * @param failures groups that found no node for some allocations, with the reasons
 * @param state whether the job is converged, and what it waits for otherwise; a job that does not exist is converged
 */
public record Placements(List<Allocation> running, List<GroupFailure> failures, JobState state) {
    /** The placements of a job that waits for nothing but its {@code failures}. */
    public Placements(List<Allocation> running, List<GroupFailure> failures) {
        this(running, failures, stateOf(failures));
    }

    /** Takes ordered copies. */
    public Placements {
        running = List.copyOf(running);
        failures = List.copyOf(failures);
        state = state == null ? stateOf(failures) : state; // JSON that an earlier release wrote lacks it.
    }

    /** Ignores the {@link #state}, whose times move while a region is down although nothing is placed differently. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Placements that && running.equals(that.running) && failures.equals(that.failures);
    }

    @Override
    public int hashCode() {
        return 31 * running.hashCode() + failures.hashCode();
    }

    private static JobState stateOf(List<GroupFailure> failures) {
        return JobState.waitingFor(failures.stream().map(Placements::waitOf).toList());
    }

    private static JobState.Wait waitOf(GroupFailure failure) {
        JobState.Reason reason = JobState.Reason.CAPACITY;
        if (failure.quotaShortage() != null) {
            reason = JobState.Reason.QUOTA;
        } else if (failure.restrictions().stream().anyMatch(Restriction.Limit.class::isInstance)) {
            reason = JobState.Reason.LIMIT;
        }
        return JobState.Wait.of(reason).withGroup(failure.group(), failure.unplacedCount());
    }
}
