package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import java.util.Objects;

/** A part of the reconciliation of one group, with what all parts read and the draft that they add to. Used once. */
abstract class GroupStep {
    final ReconcileInput input;
    final AllocationColumns allocations;
    final JobVersion job;
    final TaskGroup group;
    final DeploymentContext context;
    final ReconcileDraft draft;

    GroupStep(ReconcileInput input, TaskGroup group, DeploymentContext context, ReconcileDraft draft) {
        this.input = input;
        this.group = group;
        this.context = context;
        this.draft = draft;
        job = Objects.requireNonNull(input.job());
        allocations = input.allocations();
    }

    /** A part of {@code whole}. */
    GroupStep(GroupStep whole) {
        this(whole.input, whole.group, whole.context, whole.draft);
    }

    final boolean runsToCompletion() {
        return job.spec().type().runsToCompletion();
    }

    /** Whether a loss of the live allocation would reach {@code max_losses}, so that it gets no replacement. */
    final boolean isGivenUpIfLost(Allocation live) {
        return group.maxLosses() > 0
                && input.rules().test(ApplyRule.LOSSES_ARE_BOUNDED)
                && Losses.isGivenUpIfLost(job, live);
    }

    final void count(Change change, int amount) {
        draft.count(group.name(), change, amount);
    }
}
