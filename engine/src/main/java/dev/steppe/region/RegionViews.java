package dev.steppe.region;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.region.spi.RegionView;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the views of jobs that a region sends to others. */
final class RegionViews {
    private RegionViews() {}

    /**
     * The view of {@code region} on {@code job}; if {@code rolloutId} is empty, with the newest deployment of any
     * rollout.
     */
    static RegionView of(String region, StateView state, JobKey job, String rolloutId) {
        return at(state.logTimeMs(), region, state, job, rolloutId);
    }

    /** The same at log time {@code nowMs}, which advances on the leader while nothing is written. */
    static RegionView at(long nowMs, String region, StateView state, JobKey job, String rolloutId) {
        JobVersion current = state.job(job);
        StagedSpec staged = state.staged(job);
        long modifyIndex = current == null ? 0 : current.indexes().jobModifyIndex();
        return new RegionView(
                region,
                state.index(),
                Math.max(nowMs, state.logTimeMs()),
                job,
                current == null ? -1 : current.version(),
                staged == null ? -1 : staged.version(),
                Math.max(modifyIndex, staged == null ? 0 : staged.stagedIndex()),
                current == null ? 0 : current.specHash(),
                current == null ? 0 : sourceHash(state, current),
                current != null && current.stopped(),
                regions(current),
                withoutHistory(rolloutDeployment(state, job, rolloutId)),
                state.level());
    }

    /** No rule needs the history, and a region below apply level 3 may be unable to read it. */
    private static @Nullable Deployment withoutHistory(@Nullable Deployment deployment) {
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        return deployment == null || membership == null
                ? deployment
                : deployment.withMembership(membership.withHistory(List.of()), deployment.modifyIndex());
    }

    /** The newest deployment of the rollout, or of any rollout if {@code rolloutId} is empty. */
    static @Nullable Deployment rolloutDeployment(StateView state, JobKey job, String rolloutId) {
        Deployment newest = null;
        for (Deployment deployment : state.deploymentsOfJob(job)) {
            RolloutMembership membership = deployment.membership();
            if (membership != null
                    && (rolloutId.isEmpty() || membership.rolloutId().equals(rolloutId))) {
                newest = deployment;
            }
        }
        return newest;
    }

    private static List<String> regions(@Nullable JobVersion current) {
        Multiregion multiregion = current == null ? null : current.spec().multiregion();
        return multiregion == null ? List.of() : multiregion.regionNames();
    }

    private static long sourceHash(StateView state, JobVersion current) {
        long hash = 0;
        for (Deployment deployment : state.deploymentsOfJob(current.key())) {
            RolloutMembership membership = deployment.membership();
            if (deployment.version().jobVersion() == current.version()
                    && deployment.version().jobCreateIndex()
                            == current.indexes().createIndex()) {
                hash = membership == null || deployment.status().isAbsorbed() ? 0 : membership.sourceHash();
            }
        }
        return hash;
    }
}
