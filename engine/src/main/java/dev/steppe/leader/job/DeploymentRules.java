package dev.steppe.leader.job;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a deployment has failed, by its row and the time; see {@code engine/docs/jobs/deployments.md}, Progress
 * deadline, and {@code engine/docs/jobs/rollouts.md}, Stall time.
 */
final class DeploymentRules {
    private DeploymentRules() {}

    /** Why the deployment fails, and the group that caused it; empty for the deployment as a whole. */
    record Failure(StatusReason reason, String group) {}

    /**
     * Why {@code deployment} fails at log time {@code nowMs}; null if it does not.
     *
     * @param hopeless group with an unhealthy allocation that will not be replaced; empty if there is none
     * @param failsStalled whether the stall time is checked; false if a rollout watcher checks the other regions first
     * @param deadlinesCount whether deadlines are checked yet; a new leader first waits a second for health reports
     */
    static @Nullable Failure failure(
            Deployment deployment, String hopeless, long nowMs, boolean failsStalled, boolean deadlinesCount) {
        if (deployment.needsHealth()) {
            for (GroupState group : deployment.groups()) {
                boolean isGivenUp =
                        group.progressDeadlineMs() == 0 || group.group().equals(hopeless);
                if (isGivenUp && group.unhealthyCount() > 0) {
                    return new Failure(StatusReason.UNHEALTHY, group.group());
                }
                if (deadlinesCount && group.isArmed() && nowMs >= group.requireProgressByMs()) {
                    return new Failure(StatusReason.PROGRESS_DEADLINE, group.group());
                }
            }
        }
        boolean isStalled = deadlinesCount && failsStalled && nowMs >= stallMs(deployment);
        return isStalled ? new Failure(StatusReason.STALL, "") : null;
    }

    /** Whether its region has promised the others not to fail any more. */
    private static boolean isPromised(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        return membership != null && membership.isPromised(deployment.status());
    }

    /** Whether unhealthy allocations of the group are replaced, and do not fail the deployment at once. */
    static boolean replacesUnhealthy(Deployment deployment, GroupState group) {
        return group.progressDeadlineMs() > 0
                || deployment.status() == DeploymentStatus.PAUSED
                || isPromised(deployment);
    }

    /**
     * Whether a new leader evaluates the deployment: it is rolling out, or has lost health while it is paused or waits.
     */
    static boolean isUnderWay(Deployment deployment) {
        return deployment.status() == DeploymentStatus.RUNNING
                || isPausedWithUnhealthy(deployment)
                || (deployment.status().isAwaitingOthers() && !deployment.isHealthy());
    }

    /** Whether the deployment is paused and has unhealthy allocations. It cannot fail, so they have to be replaced. */
    static boolean isPausedWithUnhealthy(Deployment deployment) {
        return deployment.status() == DeploymentStatus.PAUSED
                && deployment.groups().stream().anyMatch(group -> group.unhealthyCount() > 0);
    }

    /** Log time of the next deadline; {@code Long.MAX_VALUE} if none is armed. */
    static long nextDeadlineMs(Deployment deployment, boolean failsStalled) {
        long nextMs = failsStalled ? stallMs(deployment) : Long.MAX_VALUE;
        if (deployment.needsHealth()) {
            for (GroupState group : deployment.groups()) {
                if (group.isArmed()) {
                    nextMs = Math.min(nextMs, group.requireProgressByMs());
                }
            }
        }
        return nextMs;
    }

    /**
     * The deployment as these rules need it: a group that waits for its promotion has as many healthy allocations as
     * healthy canaries. Its row also counts allocations that were updated in place.
     */
    static Deployment judged(Deployment deployment, StateView view) {
        if (deployment.status().isAwaitingOthers() && !view.follows(ApplyRule.HEALTH_COUNTS_UNTIL_SUCCESS)) {
            // No group got a new deadline when it lost its health.
            return deployment.withGroups(List.of(), deployment.modifyIndex());
        }
        if (deployment.groups().stream().noneMatch(DeploymentRules::mayCountOthers)) {
            return deployment;
        }
        List<GroupState> groups = new ArrayList<>();
        for (GroupState group : deployment.groups()) {
            groups.add(
                    mayCountOthers(group)
                            ? group.toBuilder()
                                    .healthyCount(healthyCanaryCount(group, view))
                                    .build()
                            : group);
        }
        return deployment.withGroups(groups, deployment.modifyIndex());
    }

    private static boolean mayCountOthers(GroupState group) {
        return group.canaries().isWaiting() && group.healthyCount() > 0;
    }

    private static int healthyCanaryCount(GroupState group, StateView view) {
        int healthyCount = 0;
        for (AllocationId id : group.canaries().placed()) {
            AllocationCursor row = view.cursorAt(id);
            boolean isHealthy = row != null && !row.isTerminal() && row.status().health() == Allocation.Health.HEALTHY;
            healthyCount += isHealthy ? 1 : 0;
        }
        return healthyCount;
    }

    /** Whether all canaries are healthy, and every group with canaries promotes them automatically. */
    static boolean isPromotable(Deployment deployment) {
        boolean isWaiting = false;
        for (GroupState group : deployment.groups()) {
            Deployment.Canaries canaries = group.canaries();
            boolean isReady = canaries.autoPromote()
                    && canaries.placed().size() >= canaries.desiredCount()
                    && group.healthyCount() >= canaries.desiredCount();
            if (canaries.desiredCount() > 0 && !canaries.promoted() && !isReady) {
                return false;
            }
            isWaiting |= canaries.isWaiting();
        }
        return isWaiting && deployment.status() == DeploymentStatus.RUNNING;
    }

    /** Whether reported or desired health differs, so that the reconciler may continue. */
    static boolean isHealthChanged(Deployment before, Deployment after) {
        for (int i = 0; i < after.groups().size(); i++) {
            GroupState then = before.groups().get(i);
            GroupState now = after.groups().get(i);
            if (then.healthyCount() != now.healthyCount()
                    || then.unhealthyCount() != now.unhealthyCount()
                    || then.desiredTotal() != now.desiredTotal()
                    || then.canaries().desiredCount() != now.canaries().desiredCount()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the health of some allocation is known. This may be so for a new deployment, as allocations that are
     * updated in place may keep their health.
     */
    static boolean hasHealth(Deployment deployment) {
        return deployment.groups().stream().anyMatch(group -> group.healthyCount() + group.unhealthyCount() > 0);
    }

    /**
     * Log time at which a complete region has been healthy for as long as its strategy wants; {@code Long.MAX_VALUE} if
     * it does not wait for that.
     */
    static long bakedMs(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        return membership != null && deployment.isBaking() && membership.stallByMs() != RolloutMembership.UNAPPROVED_MS
                ? membership.stallByMs()
                : Long.MAX_VALUE;
    }

    private static long stallMs(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        return membership == null || !membership.failsStalled(deployment.status()) || membership.stallByMs() == 0
                ? Long.MAX_VALUE
                : membership.stallByMs();
    }
}
