package dev.steppe.sim.region;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.AwaitedDecision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Judges a region by the tasks that run on its nodes, once these work again. Each method returns what is wrong, or an
 * empty text.
 *
 * <ul>
 *   <li>L10: As many replicas serve as the job counts, also while the region is cut off or awaits an approval. Only a
 *       region in which no accepted release has ever served may lack replicas, and only of a release that cannot work.
 *   <li>L11: No replica runs a release that was given up. A person may keep a failed deployment from being rolled back,
 *       by the job or by hand; the region then needs attention.
 *   <li>L12: A deferred region catches up with a rollout that has succeeded. If operators have given it another
 *       version, the job needs attention.
 *   <li>L13: A rollout that waits for a region that cannot be reached, or has deferred one, needs attention and names
 *       it. A job that runs one release everywhere needs none.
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
        if (current == null || current.stopped() || region.replicas().knowsNoWorkingRelease()) {
            return "";
        }
        long servingCount = replicas(region).stream().filter(SimTask::serves).count();
        int count = current.spec().totalCount();
        return servingCount < count ? "serves with " + servingCount + " of " + count + " replicas" : "";
    }

    /** L11. */
    String abandonedRelease(SimRegion region) {
        JobVersion current = region.view().job(SimJobs.APP);
        JobVersion stable = region.view().stableVersion(SimJobs.APP);
        if (current == null || stable == null) {
            return "";
        }
        boolean isCurrentWanted = isUnderWay(region, current) || isAccepted(region, current);
        String wanted = SimJobs.release((isCurrentWanted ? current : stable).spec());
        String other = replicas(region).stream()
                .map(SimTask::release)
                .filter(release -> !release.equals(wanted))
                .findFirst()
                .orElse("");
        if (other.isEmpty() || region.replicas().knowsNoWorkingRelease()) {
            return "";
        } else if (!isKeptByPerson(region, current)) {
            return "runs the abandoned release " + other + " in place of " + wanted;
        }
        world.met(RegionMark.LEFT_TO_OPERATOR);
        boolean isReplacedSoon = region.view().staged(SimJobs.APP) != null;
        return isReplacedSoon || !decision(region).isEmpty()
                ? ""
                : "stays on the failed release " + other + ", and needs no attention";
    }

    /** Whether the deployment has failed in this region, and the job or an operator has ruled its rollback out. */
    private boolean isKeptByPerson(SimRegion region, JobVersion current) {
        return region.view().deploymentsOfJob(SimJobs.APP).stream()
                .filter(deployment -> deployment.isOf(current) && deployment.status() == DeploymentStatus.FAILED)
                .anyMatch(failed -> current.specVersion() == current.version()
                        ? !world.setting().autoRevert() && failed.reason() != StatusReason.SUPERSEDED
                        : failed.reason() == StatusReason.OPERATOR);
    }

    /** Whether all deployments of the version have succeeded; one that has passed at count 0 need not be stable. */
    private static boolean isAccepted(SimRegion region, JobVersion version) {
        return region.view().deploymentsOfJob(SimJobs.APP).stream()
                .filter(deployment -> deployment.isOf(version))
                .allMatch(deployment -> deployment.status() == DeploymentStatus.SUCCESSFUL);
    }

    /** Whether the rollout of the version may still succeed here, or the region awaits the turn of its successor. */
    private boolean isUnderWay(SimRegion region, JobVersion version) {
        RolloutHistory rollout = world.checker().rolloutOf(region, version.version());
        if (rollout == null || rollout.isGivenUpIn(region.name()) || rollout.successful.contains(region.name())) {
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
        JobVersion own = region.view().job(SimJobs.APP);
        if (own == null || own.stopped()) {
            return "";
        }
        for (SimRegion source : world.regions()) {
            RolloutHistory owed = owedBy(source, region);
            if (owed != null && !hasLaterRollout(region, source, owed)) {
                return "has not caught up with version " + owed.version + " of " + source.name();
            } else if (owed != null
                    && !isUnderWay(region)
                    && !decision(source).contains(region.name())
                    && !decision(region).contains(source.name())) {
                return "has another version than " + source.name() + ", and neither needs attention";
            } else if (owed != null) {
                world.met(RegionMark.REGIONS_DIVERGED);
            }
        }
        return "";
    }

    /** The successful rollout whose version {@code source} runs and lists {@code deferred}, which never had it. */
    private @Nullable RolloutHistory owedBy(SimRegion source, SimRegion deferred) {
        JobVersion current = source.view().job(SimJobs.APP);
        Multiregion multiregion =
                current == null || current.stopped() ? null : current.spec().multiregion();
        if (current == null || multiregion == null || source.isDown() || isUnderWay(source)) {
            return null;
        }
        RolloutHistory rollout = world.checker().rolloutOf(source, current.version());
        return rollout != null
                        && rollout.successful.contains(source.name())
                        && multiregion.regionNames().contains(deferred.name())
                        && deferred.part(rollout.first.rolloutId()) == null
                ? rollout
                : null;
    }

    /** Whether an operator has given {@code region} a version that {@code source} did not have before {@code owed}. */
    private boolean hasLaterRollout(SimRegion region, SimRegion source, RolloutHistory owed) {
        return world.checker().rollouts().stream()
                .anyMatch(other -> region.part(other.first.rolloutId()) != null
                        && (other.sequence > owed.sequence || source.part(other.first.rolloutId()) == null));
    }

    private static boolean isUnderWay(SimRegion region) {
        return newestOpen(region) != null;
    }

    /** L13, while the regions that are lost or cut off stay so. */
    String unreportedWait(SimRegion region) {
        Deployment open = newestOpen(region);
        RolloutMembership rollout = open == null ? null : open.membership();
        if (open == null) {
            return unreportedAbsence(region);
        } else if (rollout == null || open.status() == DeploymentStatus.RUNNING) {
            return "";
        }
        for (String name : rollout.regions()) {
            if (!name.equals(region.name()) && (world.isCut(region) || world.isCut(world.region(name)))) {
                String decision = decision(region);
                if (decision.contains(name)) {
                    world.met(RegionMark.UNREACHABLE_REPORTED);
                } else if (!decision.contains("an operator")) {
                    return "waits for " + name + ", which cannot be reached, and needs no attention";
                }
            }
        }
        return "";
    }

    private String unreportedAbsence(SimRegion source) {
        for (SimRegion deferred : world.regions()) {
            if (owedBy(source, deferred) != null
                    && (world.isCut(source) || world.isCut(deferred))
                    && !decision(source).contains(deferred.name())
                    && !decision(source).contains("an operator")) {
                return "has deferred " + deferred.name() + ", which cannot be reached, and needs no attention";
            }
        }
        return "";
    }

    /** L13, once a release has succeeded everywhere. */
    String needlessAttention(SimRegion region) {
        return decision(region).isEmpty() ? "" : "needs attention for nothing: " + decision(region);
    }

    private static @Nullable Deployment newestOpen(SimRegion region) {
        return region.view().deploymentsOfJob(SimJobs.APP).stream()
                .filter(deployment -> !deployment.status().isTerminal())
                .reduce((older, newer) -> newer)
                .orElse(null);
    }

    /** What the list of jobs that need attention shows in the region. */
    private static String decision(SimRegion region) {
        return AwaitedDecision.of(region.view(), SimJobs.APP);
    }

    private static List<SimTask> replicas(SimRegion region) {
        return region.runningTasks().stream()
                .filter(task -> !task.release().isEmpty())
                .toList();
    }
}
