package dev.steppe.multiregion;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Looked;
import java.util.List;
import java.util.stream.Stream;

/** Deployments and views of rollout {@code r} of version 1, over the regions a, b and c. */
final class RegionSamples {
    static final List<String> REGIONS = List.of("a", "b", "c");
    static final long SOURCE_HASH = 7;
    static final long LOG_TIME_MS = 10_000;

    private RegionSamples() {}

    static RolloutMembership rollout(String id, OnFailure policy, List<String> regions) {
        return new RolloutMembership(id, regions.get(0), regions, 1, policy, SOURCE_HASH, 600_000, 0);
    }

    static Deployment deployment(DeploymentStatus status, int healthyCount) {
        GroupState group = new GroupState("web", false, 0, 0, 2, 2, healthyCount, 0);
        return new Deployment(
                1,
                WorldJobs.APP,
                new Deployment.Version(1, 1),
                status,
                StatusReason.NONE,
                "text",
                List.of(group),
                rollout("r", OnFailure.DEFAULT, REGIONS),
                1,
                1);
    }

    /** A deployment whose allocations are all healthy. */
    static Deployment deployment(DeploymentStatus status) {
        return deployment(status, 2);
    }

    static Deployment stallingBy(long stallByMs, Deployment deployment) {
        return deployment.withMembership(deployment.membership().withStallByMs(stallByMs), 1);
    }

    /** A region at the newest level that runs a version of the job, with check index 5. */
    static RegionView view(String region, long version, Deployment deployment) {
        return new RegionView(
                region,
                1,
                LOG_TIME_MS,
                WorldJobs.APP,
                version,
                -1,
                5,
                0,
                SOURCE_HASH,
                false,
                REGIONS,
                deployment,
                ApplyRule.NEWEST_LEVEL);
    }

    static Looked looked(long requestId, RegionView... views) {
        return new Looked(
                requestId,
                Stream.of(views)
                        .map(view -> new Looked.Seen(view.region(), view))
                        .toList());
    }
}
