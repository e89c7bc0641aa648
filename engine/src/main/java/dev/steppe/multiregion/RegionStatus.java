package dev.steppe.multiregion;

import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.spi.RegionView;
import org.jspecify.annotations.Nullable;

/**
 * The status of one region in a rollout, as of one look.
 *
 * @param isRead whether the region answered
 * @param deployment its deployment of the rollout; null if it has none, or did not answer
 * @param isOvertaken whether it has no deployment of the rollout, and a newer version
 */
record RegionStatus(String region, boolean isRead, @Nullable Deployment deployment, boolean isOvertaken) {
    /** The region did not answer. */
    static RegionStatus unread(String region) {
        return new RegionStatus(region, false, null, false);
    }

    /** The status of the rollout of {@code version} in {@code view}. */
    static RegionStatus of(String region, @Nullable RegionView view, long version) {
        if (view == null) {
            return unread(region);
        }
        return new RegionStatus(region, true, view.deployment(), view.deployment() == null && view.version() > version);
    }

    boolean is(DeploymentStatus status) {
        return deployment != null && deployment.status() == status;
    }

    /** Whether an operator has paused it while it waited: the others wait as well, without a limit. */
    boolean isPausedWhileWaiting() {
        return deployment != null && deployment.isHeld();
    }

    /** Whether the region was complete and waits for the others, but now lacks healthy allocations. */
    boolean hasLostHealth() {
        return deployment != null && deployment.status().isAwaitingOthers() && !deployment.isHealthy();
    }

    /** Whether the region uses one of the slots of max_parallel: it is running, or an operator has paused it. */
    boolean isRollingOut() {
        return is(DeploymentStatus.RUNNING) || is(DeploymentStatus.PAUSED);
    }

    boolean isAtLeast(DeploymentStatus status) {
        return deployment != null && deployment.status().isAtLeast(status);
    }

    boolean isTerminal() {
        return deployment != null && deployment.status().isTerminal();
    }

    /** Whether the job was stopped there: the rollout continues without this region. */
    boolean isDetached() {
        return is(DeploymentStatus.CANCELLED) && reason() == StatusReason.STOPPED;
    }

    /** Whether it was started, or never will be: the next region in order need not wait for it. */
    public boolean isPastPending() {
        return deployment != null && deployment.status() != DeploymentStatus.PENDING;
    }

    /** Whether the version was started there. A deployment that failed before its turn has no deadlines yet. */
    boolean hasRun() {
        return isRollingOut()
                || isAtLeast(DeploymentStatus.BLOCKED)
                || (deployment != null
                        && deployment.groups().stream().anyMatch(group -> group.requireProgressByMs() != 0));
    }

    StatusReason reason() {
        return deployment == null ? StatusReason.NONE : deployment.reason();
    }

    /** Whether the version failed there, and was not merely abandoned for a newer one. */
    boolean hasFailed() {
        return is(DeploymentStatus.FAILED) && reason() != StatusReason.SUPERSEDED;
    }

    /** Whether it is open, and has recorded that a newer version has begun elsewhere. */
    boolean knowsOfSuccessor() {
        return deployment != null && deployment.knowsOfSuccessor();
    }

    /** Why the end of the rollout in this region ends it everywhere; NONE if it does not. */
    StatusReason ending() {
        if (isOvertaken || reason() == StatusReason.SUPERSEDED) {
            return StatusReason.SUPERSEDED;
        }
        return is(DeploymentStatus.CANCELLED) && !isDetached() ? reason() : StatusReason.NONE;
    }

    /** A digest that changes with every progress: of the status, or of the number of healthy allocations. */
    public long digest() {
        if (deployment == null) {
            return -1;
        }
        long healthyCount = 0;
        for (GroupState group : deployment.groups()) {
            healthyCount += group.healthyCount();
        }
        return (healthyCount << Integer.SIZE) ^ deployment.status().text().hashCode();
    }
}
