package dev.steppe.verify;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.FailedVersions;
import dev.steppe.state.VerifyView;
import org.jspecify.annotations.Nullable;

/**
 * The job of a plan in a view, looked up once for all checks.
 *
 * @param current its current version; null if the job was purged
 * @param active the active deployment of that version, or null
 * @param latest the latest deployment of that version, or null
 */
record PlannedJob(
        @Nullable JobVersion current,
        @Nullable Deployment active,
        @Nullable Deployment latest) {
    static PlannedJob of(VerifyView view, JobKey key) {
        JobVersion current = view.job(key);
        return current == null || view.deploymentsOfJob(key).isEmpty()
                ? new PlannedJob(current, null, null)
                : new PlannedJob(current, view.activeDeployment(current), FailedVersions.latestOf(current, view));
    }

    /** Whether the deployment belongs to this version. */
    static boolean isOf(JobVersion job, Deployment deployment) {
        return deployment.version().jobVersion() == job.version()
                && deployment.version().jobCreateIndex() == job.indexes().createIndex();
    }
}
