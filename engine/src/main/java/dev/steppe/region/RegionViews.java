package dev.steppe.region;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutIntent.Look;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.stream.Stream;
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

    /**
     * The view as {@link #of} builds it, but at log time {@code nowMs}, which advances on the leader while nothing is
     * written.
     */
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
                withoutHistory(
                        rolloutId.equals(Look.NEWEST_STARTED)
                                ? newestStarted(state, current)
                                : rolloutDeployment(state, job, rolloutId)),
                state.level());
    }

    /**
     * The deployment without its rollout's history. No rule needs the history, and a region below apply level 3 may be
     * unable to read it.
     */
    private static @Nullable Deployment withoutHistory(@Nullable Deployment deployment) {
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        return deployment == null || membership == null
                ? deployment
                : deployment.withMembership(membership.withHistory(List.of()), deployment.modifyIndex());
    }

    /**
     * The view for a server of release 1.1.0, which shows the regions that the first deployment of the newest version
     * lists. A successful deployment therefore lists its deferred regions too, as these catch up from then on.
     */
    static RegionView withDeferredRegions(RegionView view) {
        Deployment deployment = view.deployment();
        RolloutMembership rollout = deployment == null ? null : deployment.membership();
        if (deployment == null
                || rollout == null
                || deployment.status() != DeploymentStatus.SUCCESSFUL
                || deployment.version().jobVersion() != view.version()) {
            return view;
        }
        RolloutMembership whole = new RolloutMembership(
                rollout.rolloutId(),
                rollout.region(),
                Stream.concat(rollout.regions().stream(), view.regions().stream())
                        .distinct()
                        .toList(),
                rollout.strategy(),
                rollout.sourceHash(),
                rollout.stallAfterMs(),
                rollout.stallByMs(),
                rollout.formerRegions(),
                rollout.statusSinceMs());
        return new RegionView(
                view.region(),
                view.index(),
                view.logTimeMs(),
                view.job(),
                view.version(),
                view.stagedVersion(),
                view.checkIndex(),
                view.specHash(),
                view.sourceHash(),
                view.stopped(),
                view.regions(),
                deployment.withMembership(whole, deployment.modifyIndex()),
                view.level());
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

    /**
     * The deployment of the newest rollout that has started here. A rollout that was withdrawn, or is still staged, has
     * a version that the job has not reached.
     */
    private static @Nullable Deployment newestStarted(StateView state, @Nullable JobVersion current) {
        if (current == null) {
            return null;
        }
        Deployment newest = null;
        for (Deployment deployment : state.deploymentsOfJob(current.key())) {
            if (deployment.membership() != null && deployment.version().jobVersion() <= current.version()) {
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
                // A version that has passed at count 0 gets a later deployment of this region alone.
                hash = deployment.status().isAbsorbed() ? 0 : membership == null ? hash : membership.sourceHash();
            }
        }
        return hash;
    }
}
