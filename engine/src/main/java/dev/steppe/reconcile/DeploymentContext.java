package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The deployment state of a job's current version; see {@code engine/docs/jobs/deployments.md}. A pending deployment of
 * another version belongs to a staged version and is ignored.
 *
 * @param current latest deployment of the current version unless it succeeded, or the version
 *     {@linkplain FailedVersions goes on} without it; null if there is none
 * @param others the other deployments of the job, without those of staged versions
 * @param cancelId id of an active deployment that is no longer wanted; 0 if there is none
 * @param sequel what follows from the end of that deployment in a job of several regions
 * @param isDeployed whether the version has, or had, a deployment
 * @param isStable whether the version has proven itself, so that a further deployment only catches up with it
 */
record DeploymentContext(
        @Nullable Deployment current,
        List<Deployment> others,
        long cancelId,
        Sequel sequel,
        boolean isDeployed,
        boolean isStable) {
    enum Sequel {
        NONE,
        /** The version was given up: the newest stable version, which may be the same, replaces what ends. */
        HALTED,
        /** The version has passed its rollout without a healthy replica, so its next allocations get a deployment. */
        UNTRIED,
        /** The version is the stable one, and {@linkplain FailedVersions goes on} after its deployment has failed. */
        RETURNING
    }

    /**
     * The context of {@code job}, which is null if it was purged; {@code stable} is its newest stable version, if any.
     */
    static DeploymentContext of(
            @Nullable JobVersion job,
            @Nullable JobVersion stable,
            List<Deployment> deployments,
            Predicate<ApplyRule> rules) {
        Deployment latest = null;
        List<Deployment> others = new ArrayList<>();
        long cancelId = 0;
        for (Deployment deployment : deployments) {
            if (job != null && !job.stopped() && deployment.isOf(job)) {
                latest = deployment;
            } else if (deployment.status() != DeploymentStatus.PENDING) {
                others.add(deployment);
                cancelId = deployment.status().isActive() ? deployment.id() : cancelId;
            }
        }
        if (job == null || latest == null) {
            return new DeploymentContext(null, others, cancelId, Sequel.NONE, false, job != null && job.stable());
        }
        if (latest.status() == DeploymentStatus.SUCCESSFUL) {
            boolean isUntried = job.spec().multiregion() != null
                    && job.spec().type() == JobType.SERVICE
                    && latest.hasProvenNothing()
                    && rules.test(ApplyRule.REGIONS_RETURN_TO_WHAT_SERVED);
            return new DeploymentContext(
                    null, others, cancelId, isUntried ? Sequel.UNTRIED : Sequel.NONE, true, job.stable());
        }
        if (FailedVersions.goesOn(job, latest, stable, rules)) {
            others.add(latest);
            return new DeploymentContext(null, others, cancelId, Sequel.RETURNING, true, job.stable());
        }
        boolean isHalted = job.spec().multiregion() != null && latest.status().isAbsorbed();
        return new DeploymentContext(
                latest, others, cancelId, isHalted ? Sequel.HALTED : Sequel.NONE, true, job.stable());
    }

    boolean isHalted() {
        return sequel == Sequel.HALTED;
    }

    boolean isUntried() {
        return sequel == Sequel.UNTRIED;
    }

    boolean isReturning() {
        return sequel == Sequel.RETURNING;
    }

    /** The deployment of the current version if it is active, else null. */
    @Nullable
    public Deployment active() {
        return current != null && current.status().isActive() ? current : null;
    }

    /** Whether allocations of this origin belong to the active deployment. */
    boolean isMember(Allocation.Origin origin) {
        return current != null && current.status().isActive() && origin.deploymentId() == current.id();
    }

    /** Whether the current version is paused by an operator or by its multiregion rollout. */
    public boolean isPaused() {
        return current != null
                && (current.status() == DeploymentStatus.PAUSED || current.status() == DeploymentStatus.PENDING);
    }

    /** Whether the deployment of the current version failed. */
    public boolean isFailed() {
        return current != null && (current.status() == DeploymentStatus.FAILED || isHalted());
    }

    /**
     * Whether the group specifies canaries, and they are not promoted yet. A running deployment that began without the
     * group could neither count nor promote them, and a version that has been deployed is not tried again.
     */
    boolean allowsCanaries(TaskGroup group) {
        if (group.update().isNone() || group.update().canary() == 0) {
            return false;
        }
        Deployment.GroupState state = groupState(group.name());
        return state == null
                ? (current == null ? !isDeployed : active() == null || isPaused())
                : state.canaries().isWaiting() || !(isStable || state.canaries().promoted());
    }

    /** The state of a group in the deployment of the current version; null if that does not include it. */
    Deployment.@Nullable GroupState groupState(String group) {
        return current == null ? null : current.group(group);
    }
}
