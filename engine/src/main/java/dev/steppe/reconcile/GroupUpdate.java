package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The update of one group to the current version, for every type of job: whether it may go on, how many allocations may
 * be replaced now, and when it is complete or has failed; see {@code engine/docs/jobs/deployments.md}. The group's
 * reconciler chooses the allocations. Used for one reconciliation.
 */
public final class GroupUpdate extends GroupStep {
    /**
     * The group's state in its deployment; null if the current version has no unfinished deployment that includes the
     * group.
     */
    final Deployment.@Nullable GroupState state;

    private int desiredTotal;
    private int desiredCanaries;
    private boolean isCanarying;
    private boolean isCounted;
    private int waitingCount;
    private boolean hasUnhealthy;

    GroupUpdate(GroupStep whole) {
        super(whole);
        state = context.groupState(group.name());
        desiredTotal = state == null ? 0 : state.desiredTotal();
        desiredCanaries = state == null ? 0 : state.canaries().desiredCount();
        isCanarying = state != null && state.canaries().isWaiting();
        isCounted = state != null && context.active() != null;
    }

    /** Whether the current version is paused or has failed: no allocation is replaced for it. */
    boolean isPausedOrFailed() {
        return context.isPaused() || context.isFailed();
    }

    /** Whether only canaries run the current version until it is promoted. */
    boolean isCanarying() {
        return isCanarying;
    }

    /** Whether outdated allocations are replaced, within the {@link #limit}. */
    boolean isRolling() {
        return !isPausedOrFailed() && !isCanarying;
    }

    /** Whether new and updated allocations belong to the active deployment, or to the one that is created. */
    boolean isCounted() {
        return isCounted;
    }

    /**
     * Whether canaries are due: before a promotion, if some allocation needs a destructive update. A deployment that
     * waits for canaries gets them even if nothing is left to update, or it could never be promoted.
     */
    boolean wantsCanaries(boolean isDestructive) {
        return context.allowsCanaries(group) && (isDestructive || (isCanarying && isCounted));
    }

    /** Delays the update until {@code count} canaries are promoted. */
    void awaitCanaries(int count) {
        desiredCanaries = count;
        isCanarying = true;
    }

    /**
     * Notes an allocation that has a name. If it is of the deployment, it counts against the limit until it is healthy.
     */
    void note(Allocation.Origin origin, Health health) {
        Deployment current = context.current();
        if (current != null && origin.deploymentId() == current.id()) {
            waitingCount += health == Health.UNKNOWN ? 1 : 0;
            hasUnhealthy |= health == Health.UNHEALTHY;
        } else if (context.isReturning() && origin.isOf(job)) {
            waitingCount += health == Health.UNKNOWN ? 1 : 0;
        }
    }

    /** How many allocations may be replaced now, beside those that were {@linkplain #note noted}. */
    int limit() {
        if (isPausedOrFailed() || hasUnhealthy) {
            return 0;
        }
        if (group.update().isNone()) {
            return Integer.MAX_VALUE;
        }
        return Math.max(0, group.update().maxParallel() - waitingCount);
    }

    /**
     * Whether a deployment may be created. A version of several regions has only the deployment of its rollout, unless
     * that left the version untried.
     */
    boolean mayBegin() {
        boolean isOver =
                context.current() != null || (context.isDeployed() && job.spec().multiregion() != null);
        return (!isOver || context.isUntried()) && !group.update().isNone();
    }

    /**
     * Whether the group needs a new deployment: it has allocations to update, or the version's first to place.
     *
     * @param hasCurrent whether there are, or were, allocations of the current version
     */
    boolean needsDeployment(boolean isUpdating, boolean isPlacing, boolean hasCurrent) {
        boolean isFirst = context.isUntried() || (!hasCurrent && !context.isDeployed());
        return mayBegin() && (isUpdating || (isPlacing && isFirst));
    }

    /** Includes the group in the deployment that the draft creates. */
    void begin(int total) {
        isCounted = true;
        desiredTotal = total;
        draft.goals.add(new Plan.GroupGoal(group.name(), total, desiredCanaries));
    }

    /** Corrects the goal of the active deployment, if it has other numbers of allocations or canaries. */
    void adjust(int total) {
        desiredTotal = total;
        if (state != null
                && isCounted
                && (state.desiredTotal() != total || state.canaries().desiredCount() != desiredCanaries)) {
            draft.adjusted.add(new Plan.GroupGoal(group.name(), total, desiredCanaries));
        }
    }

    /** Whether the deployment, if any, has the desired number of healthy allocations, and none awaits promotion. */
    boolean isHealthy() {
        boolean isByTotal = input.rules().test(ApplyRule.SERVING_VERSION_KEEPS_ITS_COUNT);
        int wantedCount = isByTotal ? desiredTotal : Math.max(desiredTotal, desiredCanaries);
        return state == null || (state.healthyCount() >= wantedCount && !isCanarying);
    }

    /** The version of new allocations: the current one, or the stable one if a rollout gave the current one up. */
    JobVersion version() {
        return Objects.requireNonNullElse(fallback(), job);
    }

    /**
     * The stable version if it has the group and the current version is halted, else null. It may be the halted version
     * itself.
     */
    private @Nullable JobVersion fallback() {
        JobVersion stable = context.isHalted() ? input.stable() : null;
        return stable != null && stable.spec().group(group.name()).isPresent() ? stable : null;
    }

    /**
     * How many names the stable version fills in place of a halted one; 0 if the version is not halted. A higher count
     * is part of what was given up, unless an operator has scaled the group to it.
     */
    int haltedCount() {
        Multiregion multiregion = job.spec().multiregion();
        if (multiregion == null
                || fallback() == null
                || !input.rules().test(ApplyRule.HALTED_VERSIONS_KEEP_THEIR_COUNT)) {
            return 0;
        }
        int stableCount =
                version().spec().group(group.name()).map(TaskGroup::count).orElse(0);
        Multiregion ofStable = version().spec().multiregion();
        if (ofStable != null) { // The stable version keeps the count to which it was scaled, which may be 0.
            stableCount = Math.max(stableCount, ofStable.unscaledCounts().getOrDefault(group.name(), 0));
        }
        return multiregion.unscaledCounts().containsKey(group.name())
                ? group.count()
                : Math.min(group.count(), stableCount);
    }

    /**
     * Whether the deployment of {@code version} cannot recover from this unhealthy allocation: it will not be
     * rescheduled, or an operator decided on its health. A service needs no attempt to replace what has ended without a
     * failure. A system job has no attempts, and replaces only what has ended while its node was disconnected.
     */
    public static boolean isFailureFinal(Allocation allocation, JobVersion version) {
        TaskGroup group = version.spec().group(allocation.slot().group()).orElse(null);
        ClientStatus client = allocation.status().client();
        if (group == null
                || allocation.isServerTerminal()
                || allocation.history().next() != null) {
            return false;
        }
        if (version.spec().type().isOnEveryNode()) {
            return !DisconnectTimeouts.hasToReconnect(allocation) || !allocation.isTerminal();
        }
        boolean isDecided = group.update().health() == HealthSource.MANUAL && client == ClientStatus.RUNNING;
        boolean mayBeReplaced = client == ClientStatus.COMPLETE || client == ClientStatus.LOST;
        return isDecided
                || (!mayBeReplaced
                        && Rescheduling.isLastAttempt(group.policies().reschedule(), allocation));
    }
}
