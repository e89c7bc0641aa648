package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.VerifyView;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of the current version of a job of several regions once its deployment has ended without success
 * ({@code engine/docs/jobs/rollouts.md#rollback}). As a rule it is halted: it updates nothing, and the stable version
 * replaces what ends. But a rollback is the stable version, so halting it would only preserve the version from which it
 * returns. It goes on without a deployment, at the pace of the {@link DisruptionBudget}.
 */
public final class FailedVersions {
    private FailedVersions() {}

    /** The latest deployment of the version; null if it has none. */
    public static @Nullable Deployment latestOf(JobVersion job, VerifyView view) {
        Deployment latest = null;
        for (Deployment deployment : view.deploymentsOfJob(job.key())) {
            latest = deployment.isOf(job) ? deployment : latest;
        }
        return latest;
    }

    /** Whether the version, whose latest deployment is {@code latest}, is halted. */
    public static boolean isHalted(JobVersion job, @Nullable Deployment latest, VerifyView view) {
        return latest != null
                && job.spec().multiregion() != null
                && latest.status().isAbsorbed()
                && !goesOn(job, latest, view.stableVersion(job.key()), view::follows);
    }

    /** Whether the latest deployment of the version has failed, in a job of one region or of several. */
    public static boolean hasFailed(JobVersion job, VerifyView view) {
        Deployment latest = latestOf(job, view);
        return latest != null && latest.status() == DeploymentStatus.FAILED;
    }

    /**
     * Whether the version is a failed rollback that goes on without a deployment. It does not if an operator failed it,
     * since the operator meant to stop it.
     */
    static boolean goesOn(JobVersion job, Deployment latest, @Nullable JobVersion stable, Predicate<ApplyRule> rules) {
        return job.spec().multiregion() != null
                && latest.status() == DeploymentStatus.FAILED
                && latest.membership() == null
                && latest.reason() != StatusReason.OPERATOR
                && stable != null
                && stable.specVersion() == job.specVersion()
                && rules.test(ApplyRule.REGIONS_RETURN_TO_WHAT_SERVED);
    }
}
