package dev.steppe.sim.region;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.Collections;
import java.util.List;

/**
 * Judges a region by the tasks that run on its nodes, once these work again. Each method returns what is wrong, or an
 * empty text.
 *
 * <ul>
 *   <li>L10: As many replicas serve as the job counts, also while the region is cut off or awaits an approval.
 *   <li>L11: With auto_revert, no replica runs a release that was abandoned.
 *   <li>L12: A deferred region catches up with a rollout that has succeeded.
 * </ul>
 */
final class ServingChecker {
    private final RegionWorld world;

    ServingChecker(RegionWorld world) {
        this.world = world;
    }

    /** L10. */
    String shortage(SimRegion region) {
        JobVersion current = region.view().job(SimJobs.APP);
        if (current == null || current.stopped() || hasAcceptedBrokenRelease(region)) {
            return "";
        }
        long servingCount = replicas(region).stream().filter(SimTask::serves).count();
        int count = current.spec().totalCount();
        return servingCount < count ? "serves with " + servingCount + " of " + count + " replicas" : "";
    }

    /** A release passes unseen while the count is 0. If it is broken, no scheduler can serve after a scaling. */
    private boolean hasAcceptedBrokenRelease(SimRegion region) {
        return region.view().deploymentsOfJob(SimJobs.APP).stream()
                .filter(deployment -> deployment.status().isAtLeast(DeploymentStatus.BLOCKED) || deployment.isBaking())
                .map(deployment -> region.view()
                        .jobVersion(SimJobs.APP, deployment.version().jobVersion()))
                .anyMatch(
                        version -> version != null && world.fleet().isBroken(region, SimJobs.release(version.spec())));
    }

    /** L11. A region whose return to the stable version has failed too has nothing better to run. */
    String abandonedRelease(SimRegion region) {
        JobVersion current = region.view().job(SimJobs.APP);
        JobVersion stable = region.view().stableVersion(SimJobs.APP);
        if (!world.setting().autoRevert() || current == null || stable == null || hasFailedToReturn(region, current)) {
            return "";
        }
        String wanted = isUnderWay(region, current) ? SimJobs.release(current.spec()) : SimJobs.release(stable.spec());
        return replicas(region).stream()
                .filter(task -> !task.release().equals(wanted))
                .map(task -> "runs the abandoned release " + task.release() + " in place of " + wanted)
                .findFirst()
                .orElse("");
    }

    private static boolean hasFailedToReturn(SimRegion region, JobVersion current) {
        return region.view().deploymentsOfJob(SimJobs.APP).stream()
                .anyMatch(deployment -> deployment.isOf(current)
                        && deployment.membership() == null
                        && deployment.status() == DeploymentStatus.FAILED);
    }

    /** Whether the rollout of the version may still succeed here, or the region awaits the turn of its successor. */
    private boolean isUnderWay(SimRegion region, JobVersion version) {
        RolloutHistory rollout = world.checker().rolloutOf(region, version.version());
        if (rollout == null || rollout.isGivenUpIn(region.name())) {
            return false;
        }
        return region.view().staged(SimJobs.APP) != null
                || world.checker().rollouts().stream()
                        .noneMatch(newer -> newer.sequence > rollout.sequence
                                && !newer.started.isEmpty()
                                && region.part(newer.first.rolloutId()) != null);
    }

    /** L12. */
    String lag(SimRegion region) {
        RolloutHistory newest = world.checker().newest();
        JobVersion own = region.view().job(SimJobs.APP);
        if (newest == null || own == null || own.stopped() || region.part(newest.first.rolloutId()) != null) {
            return "";
        }
        boolean isOwed = newest.successful.stream().map(world::region).anyMatch(source -> owes(source, region));
        return isOwed && !hasOwnRollout(region, newest) ? "has not caught up with version " + newest.version : "";
    }

    private static boolean owes(SimRegion source, SimRegion deferred) {
        JobVersion current = source.view().job(SimJobs.APP);
        Multiregion multiregion =
                current == null || current.stopped() ? null : current.spec().multiregion();
        return !source.isDown()
                && multiregion != null
                && multiregion.regionNames().contains(deferred.name());
    }

    /** Whether operators on both sides of a partition have submitted, so that neither version is the newer one. */
    private boolean hasOwnRollout(SimRegion region, RolloutHistory newest) {
        return world.checker().rollouts().stream()
                .anyMatch(other -> region.part(other.first.rolloutId()) != null
                        && (other.version >= newest.version
                                || Collections.disjoint(other.first.regions(), newest.first.regions())));
    }

    private static List<SimTask> replicas(SimRegion region) {
        return region.runningTasks().stream()
                .filter(task -> !task.release().isEmpty())
                .toList();
    }
}
