package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The version of a group that serves while canaries of the current version are being tried.
 *
 * <p>Until the canaries are promoted, the previous version goes on with its own count: none of its allocations are
 * stopped because the current version has a lower count, and none are added because it has a higher one. Missing
 * allocations are replaced in addition to the canaries. After the promotion the current version's count applies, and
 * the surplus is stopped. A count of 0 stops the group at once, as there is nothing to try canaries for.
 */
final class ServingVersion extends GroupStep {
    private final BitSet members;
    private long released = Long.MIN_VALUE; // not computed yet
    private int count = -1;

    /** Creates the step for {@code members}, the positions of all allocations of the group. */
    ServingVersion(GroupStep whole, BitSet members) {
        super(whole);
        this.members = members;
    }

    /** The count of the serving version, else of the current one. Ignores ended allocations, which are collected. */
    int count() {
        if (count < 0) {
            count = members.stream()
                    .filter(position -> !allocations.row(position).isTerminal())
                    .mapToObj(allocations::origin)
                    .filter(origin -> !origin.canary() && !origin.isOf(job))
                    .sorted(Reconnection.BY_VERSION.reversed())
                    .flatMap(origin -> groupIn(input.versionOf(origin)).stream())
                    .findFirst()
                    .or(() -> groupIn(versionFor(null)))
                    .orElse(group)
                    .count();
        }
        return count;
    }

    /**
     * The maximum number of allocations of the group before one more of {@code version} is placed; see
     * {@link ApplyRule}.
     */
    int countMax(JobVersion version) {
        boolean keepsCount = input.rules().test(ApplyRule.SERVING_VERSION_KEEPS_ITS_COUNT);
        return Math.max(
                group.count(), keepsCount ? groupIn(version).orElse(group).count() : 0);
    }

    private Optional<TaskGroup> groupIn(@Nullable JobVersion version) {
        return version == null ? Optional.empty() : version.spec().group(group.name());
    }

    /**
     * The version to place as a replacement of {@code previous}, or as a new allocation if that is null: the newest
     * kept version that was promoted or needed no canaries, or the current version if no such version is known. See
     * {@code engine/docs/jobs/deployments.md}, Canaries.
     */
    JobVersion versionFor(@Nullable Allocation previous) {
        Allocation.Origin origin = previous == null ? null : previous.origin();
        boolean isOwn =
                origin != null && origin.jobCreateIndex() == job.indexes().createIndex();
        long leastVersion = origin != null && isOwn && !isGivenUp(origin.jobVersion()) ? origin.jobVersion() : 0;
        if (released == Long.MIN_VALUE) {
            released = Math.max(lastStable(), Math.max(lastDeployed(), lastWithoutDeployments()));
        }
        JobVersion version = released < leastVersion ? null : input.versions().version(released);
        return version != null && version.spec().group(group.name()).isPresent() ? version : job;
    }

    /** Whether {@link #versionFor} returns another version than the current one. */
    boolean hasVersionFor(@Nullable Allocation previous) {
        return versionFor(previous).version() != job.version();
    }

    /**
     * The newest stable version, or -1. Its successful deployment is collected once the version has a later deployment.
     * It counts even if that deployment has failed: an older version is no better known.
     */
    private long lastStable() {
        JobVersion stable = input.stable();
        return stable == null || groupIn(stable).isEmpty() || isUnpromoted(stable) ? -1 : stable.version();
    }

    /**
     * Whether the stable version's canaries still await promotion. An operator who marks a version as stable does not
     * promote them.
     */
    private boolean isUnpromoted(JobVersion stable) {
        Deployment.GroupState current = context.groupState(group.name());
        List<Deployment.GroupState> states = input.deployments().stream()
                .filter(deployment -> deployment.isOf(stable))
                .map(deployment -> deployment.group(group.name()))
                .filter(Objects::nonNull)
                .toList();
        return (job.stable() && current != null && current.canaries().isWaiting())
                || (!states.isEmpty()
                        && states.stream().allMatch(state -> state.canaries().isWaiting()));
    }

    private long lastDeployed() {
        long found = -1;
        Deployment current = context.current(); // may not be marked yet as waiting for its canaries
        for (Deployment deployment : input.deployments()) {
            boolean mayServe = (current == null || deployment.id() != current.id())
                    && deployment.version().jobCreateIndex() == job.indexes().createIndex()
                    && deployment.version().jobVersion() <= job.version()
                    && isKept(deployment.version().jobVersion());
            if (mayServe && !isGivenUp(deployment.version().jobVersion()) && isReleased(deployment)) {
                found = Math.max(found, deployment.version().jobVersion());
            }
        }
        return found;
    }

    /**
     * Whether a rollout over regions of this version failed here, or the rollout of a newer version failed before this
     * version was stable. Its allocations stay, and are replaced in the newest stable version.
     */
    private boolean isGivenUp(long version) {
        JobVersion stable = input.stable();
        boolean isUnproven = stable != null && stable.version() < version;
        boolean isFailed = false;
        for (Deployment deployment : job.spec().multiregion() == null ? List.<Deployment>of() : input.deployments()) {
            long other = deployment.version().jobVersion();
            boolean hasFailed = deployment.status() == DeploymentStatus.FAILED;
            if (deployment.version().jobCreateIndex() != job.indexes().createIndex()) {
                continue;
            }
            if (other == version) {
                isFailed = hasFailed;
            } else if (isUnproven && hasFailed && other > version && other < job.version() && isKept(other)) {
                return true;
            }
        }
        return isFailed;
    }

    /**
     * Whether the version is stored. False if it was only staged, or newer versions have pushed it out of the history.
     */
    private boolean isKept(long version) {
        return input.versions().version(version) != null;
    }

    /**
     * Whether the deployment got past the group's canaries, or needed none. A staged deployment learns of its canaries
     * only with its first plan, and may have ended before that.
     */
    private boolean isReleased(Deployment deployment) {
        Deployment.GroupState state = deployment.group(group.name());
        boolean mayBeUnplanned = deployment.membership() != null && deployment.status() != DeploymentStatus.SUCCESSFUL;
        return state != null && !state.canaries().isWaiting() && !(mayBeUnplanned && state.placedCount() == 0);
    }

    /** The newest earlier version whose group is updated without a deployment; -1 if none is kept. */
    private long lastWithoutDeployments() {
        return LongStream.iterate(job.version() - 1, version -> version >= 0, version -> version - 1)
                .filter(version -> groupIn(input.versions().version(version))
                        .filter(own -> own.update().isNone())
                        .isPresent())
                .findFirst()
                .orElse(-1);
    }
}
