package dev.steppe.multiregion;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.region.spi.RolloutEvent.Commanded;
import org.jspecify.annotations.Nullable;

/**
 * The wait that a release ends. A complete region waits twice: for its bake time and approval, and then for the other
 * regions. An approval that arrives twice must not end the second wait, or a later failure could not take it back.
 */
enum ReleasedWait {
    APPROVAL,
    REGIONS,
    /** Whichever of the two waits the region is in. */
    ANY;

    /**
     * The wait that {@code command} ends; null if it names an unknown wait. A command that names no wait means the
     * approval, if the strategy has one. After a failure that leaves the decision to an operator, it means the wait for
     * the other regions instead, unless it names both the rollout and a region that was to be approved.
     */
    static @Nullable ReleasedWait of(Commanded command, RolloutStatus status) {
        return switch (command.arguments().getOrDefault("wait", "")) {
            case "approval" -> APPROVAL;
            case "regions" -> REGIONS;
            case "" -> unnamed(command, status);
            default -> null;
        };
    }

    private static ReleasedWait unnamed(Commanded command, RolloutStatus status) {
        RolloutStrategy strategy = status.rollout().strategy();
        if (strategy.bakeMs() == 0 && strategy.approval() == RolloutStrategy.Approval.NONE) {
            return ANY;
        }
        int position = status.rollout().regions().indexOf(command.arguments().getOrDefault("region", ""));
        boolean namesApproval = !command.rolloutId().isEmpty()
                && position >= 0
                && (strategy.bakeMs() > 0 || strategy.approval().concerns(position));
        // Under fail_local the other regions go on, and may still await their approvals.
        boolean isLeftToOperator = status.any(DeploymentStatus.FAILED)
                && strategy.onFailure() != OnFailure.FAIL_ALL
                && !status.any(DeploymentStatus.RUNNING)
                && !status.any(DeploymentStatus.PENDING);
        return isLeftToOperator && !namesApproval ? REGIONS : APPROVAL;
    }

    /** The verb that ends this wait in a region that has not ended; null if the region has not come so far. */
    @Nullable
    RolloutVerb verb(DeploymentStatus status) {
        if (status.isAwaitingOthers()) {
            return this == APPROVAL ? RolloutVerb.COMPLETE : RolloutVerb.UNBLOCK; // COMPLETE finds nothing left to do.
        }
        return status == DeploymentStatus.RUNNING && this != REGIONS ? RolloutVerb.COMPLETE : null;
    }
}
