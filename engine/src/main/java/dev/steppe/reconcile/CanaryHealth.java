package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.state.StateReads;

/** Counts the canaries that allow a promotion ({@code engine/docs/jobs/deployments.md#promotion}). */
public final class CanaryHealth {
    private CanaryHealth() {}

    /** The canaries of the group that were found healthy, and still are. */
    public static int healthyCount(StateReads state, GroupState group) {
        int healthy = 0;
        for (AllocationId id : group.canaries().placed()) {
            Allocation row = state.allocation(id);
            if (row != null && !row.isTerminal() && row.status().health() == Health.HEALTHY) {
                healthy += failsItsChecks(state, row) ? 0 : 1;
            }
        }
        return healthy;
    }

    /** Whether a check fails just now, which is stored from level 5 on, and the group judges health by checks. */
    private static boolean failsItsChecks(StateReads state, Allocation canary) {
        JobVersion job = state.job(canary.slot().job());
        return job != null
                && state.isFailing(canary.id())
                && job.spec()
                        .group(canary.slot().group())
                        .filter(group -> group.update().health() == HealthSource.CHECKS)
                        .isPresent();
    }
}
