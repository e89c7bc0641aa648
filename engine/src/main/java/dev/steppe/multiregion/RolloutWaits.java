package dev.steppe.multiregion;

import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.region.spi.RegionView;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Describes what each region of a rollout waits for, and who can move it. */
final class RolloutWaits {
    private final RolloutMembership rollout;
    private final List<RegionStatus> regions;

    /**
     * Describes one rollout.
     *
     * @param regions the status of each region, in the order of the list
     */
    RolloutWaits(RolloutMembership rollout, List<RegionStatus> regions) {
        this.rollout = rollout;
        this.regions = regions;
    }

    /** What {@code region} waits for; empty if for nothing. */
    String of(RegionStatus region) {
        if (!region.isRead()) {
            return "unknown: it cannot be reached";
        }
        Deployment deployment = region.deployment();
        if (deployment == null || region.isTerminal()) {
            return "";
        }
        if (deployment.isHeld() || region.is(DeploymentStatus.PAUSED)) {
            return "an operator, who paused it, to resume it";
        }
        return switch (deployment.status()) {
            case PENDING -> turn(region);
            case RUNNING -> running(deployment);
            case BLOCKED, UNBLOCKING -> others(region);
            case PAUSED, SUCCESSFUL, FAILED, CANCELLED -> "";
        };
    }

    /** What a deferred region waits for; {@code view} is null if it cannot be reached. */
    String ofDeferred(@Nullable RegionView view) {
        if (hasFailed()) {
            return "nothing: it keeps its version, as the rollout has failed";
        } else if (view == null) {
            return "its connection; it keeps its version, and catches up then";
        } else if (regions.stream().noneMatch(region -> region.is(DeploymentStatus.SUCCESSFUL))) {
            return "the rollout to succeed; it catches up then";
        }
        if (view.stopped()) {
            return "an operator, as the job is stopped there: retry";
        }
        Deployment own = view.deployment();
        RolloutMembership other = own == null ? null : own.membership();
        return other != null && Collections.disjoint(other.regions(), rollout.regions())
                ? "an operator, unless it catches up within seconds: it has a version of its own, so submit the one"
                        + " that all regions are to run"
                : "its catch-up; if that does not begin within seconds, retry";
    }

    /** What a dropped region waits for: the version no longer lists it, but it still runs the job. */
    String ofDropped(@Nullable RegionView view) {
        if (hasFailed()) {
            return "nothing: the job stays there, as the rollout has failed";
        }
        boolean isSuccessful =
                regions.stream().allMatch(region -> region.isDetached() || region.is(DeploymentStatus.SUCCESSFUL));
        if (!isSuccessful) {
            return "the rollout to succeed; the job is then stopped there";
        }
        return view == null ? "its connection; the job is then stopped there" : "its stop, which is under way";
    }

    private boolean hasFailed() {
        return regions.stream().anyMatch(region -> region.is(DeploymentStatus.FAILED));
    }

    private String running(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        long untilMs = membership == null ? 0 : membership.stallByMs();
        if (untilMs == RolloutMembership.UNAPPROVED_MS) {
            String failed = names(other -> other.is(DeploymentStatus.FAILED));
            return "an approval" + (failed.isEmpty() ? "" : ", although " + failed + " failed")
                    + ": release it, or abort";
        }
        if (untilMs != 0) {
            return "the time for which it has to stay healthy";
        }
        if (awaitsPlacement(deployment)) {
            return "the placement of its allocations; the job's status there says what that lacks";
        }
        boolean isWaiting =
                deployment.groups().stream().anyMatch(group -> group.canaries().isWaiting());
        return isWaiting ? "healthy canaries, and their promotion" : "its allocations to become healthy";
    }

    /** Whether no allocation is on trial, and a group has yet to get the next one. */
    private static boolean awaitsPlacement(Deployment deployment) {
        return deployment.groups().stream().allMatch(group -> group.placedCount() <= group.healthyCount())
                && deployment.groups().stream()
                        .anyMatch(group -> group.placedCount()
                                < (group.canaries().isWaiting()
                                        ? group.canaries().desiredCount()
                                        : group.desiredTotal()));
    }

    private String turn(RegionStatus region) {
        String reason = obstacle(region);
        if (!reason.isEmpty()) {
            return reason;
        }
        String running = names(RegionStatus::isRollingOut);
        return running.isEmpty() ? "its turn" : running + " to complete";
    }

    private String others(RegionStatus region) {
        String reason = obstacle(region);
        if (!reason.isEmpty()) {
            return reason;
        }
        String incomplete = names(other -> !other.region().equals(region.region())
                && !other.isDetached()
                && (other.deployment() == null || !other.isAtLeast(DeploymentStatus.BLOCKED)));
        return incomplete.isEmpty() ? "its release, which is under way" : incomplete + " to complete";
    }

    /** The cause for which all waiting regions wait. */
    private String obstacle(RegionStatus region) {
        String failed = names(other -> other.is(DeploymentStatus.FAILED));
        boolean isEnded = FailurePolicy.freezes(rollout.onFailure()) || region.deployment() == null;
        if (!failed.isEmpty() && (isEnded || !region.is(DeploymentStatus.PENDING))) {
            return "an operator, as " + failed + " failed: release it, retry or abort";
        }
        String unread = names(other -> !other.isRead());
        if (!unread.isEmpty()) {
            return unread + ", which cannot be reached";
        }
        String held = names(other -> other.isPausedWhileWaiting() || other.is(DeploymentStatus.PAUSED));
        if (!held.isEmpty()) {
            return held + ", which an operator paused";
        }
        String inDoubt = names(RegionStatus::hasLostHealth);
        return inDoubt.isEmpty() ? "" : inDoubt + " to become healthy again";
    }

    private String names(Predicate<RegionStatus> filter) {
        return String.join(
                ", ", regions.stream().filter(filter).map(RegionStatus::region).toList());
    }
}
