package dev.steppe.model.rollout;

import dev.steppe.base.Internal;
import java.util.Optional;

/**
 * Transitions of deployments: which verb leads from which state to which ({@code engine/docs/jobs/rollouts.md#status}).
 * A deployment only moves forward towards SUCCESSFUL, or to FAILED or CANCELLED, and terminal states are final.
 */
@Internal
public final class RolloutLattice {
    private RolloutLattice() {}

    /** The state that {@code verb} leads to from {@code from}; empty if it is not allowed there. */
    public static Optional<DeploymentStatus> target(DeploymentStatus from, RolloutVerb verb) {
        if (from.isTerminal()) {
            return Optional.empty();
        }
        return switch (verb) {
            case RUN -> when(from == DeploymentStatus.PENDING, DeploymentStatus.RUNNING);
            case COMPLETE -> when(from == DeploymentStatus.RUNNING, DeploymentStatus.BLOCKED);
            case PREPARE -> when(from == DeploymentStatus.BLOCKED, DeploymentStatus.UNBLOCKING);
            case COMMIT -> when(from == DeploymentStatus.UNBLOCKING, DeploymentStatus.SUCCESSFUL);
            case UNBLOCK -> when(from.isAtLeast(DeploymentStatus.BLOCKED), DeploymentStatus.SUCCESSFUL);
            case FAIL -> Optional.of(DeploymentStatus.FAILED);
            case CANCEL -> Optional.of(DeploymentStatus.CANCELLED);
            case UNSTAGE -> when(from == DeploymentStatus.PENDING, DeploymentStatus.CANCELLED);
            case HOLD, RESUME, DROP -> Optional.empty(); // These do not move a deployment forward.
        };
    }

    /**
     * Whether a refused {@code verb} had already taken effect: the state is the target of the verb or beyond it. Such a
     * request is answered ALREADY, any other refused one REFUSED.
     */
    public static boolean isAlready(DeploymentStatus from, RolloutVerb verb) {
        return switch (verb) {
            case RUN -> from.isAtLeast(DeploymentStatus.RUNNING);
            case COMPLETE -> from.isAtLeast(DeploymentStatus.BLOCKED);
            case PREPARE -> from.isAtLeast(DeploymentStatus.UNBLOCKING);
            case COMMIT, UNBLOCK -> from == DeploymentStatus.SUCCESSFUL;
            case FAIL, CANCEL -> from.isTerminal();
            case UNSTAGE -> from == DeploymentStatus.CANCELLED;
            case HOLD, RESUME, DROP -> false;
        };
    }

    private static Optional<DeploymentStatus> when(boolean allowed, DeploymentStatus to) {
        return allowed ? Optional.of(to) : Optional.empty();
    }
}
