package dev.steppe.multiregion;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import dev.steppe.multiregion.SeenRollouts.Seen;
import dev.steppe.region.spi.RegionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Describes a rollout for operators, from what was last read of its regions. */
final class RolloutReports {
    private RolloutReports() {}

    /** The newest rollout among {@code seen}: that of the highest version; null if there is none. */
    static @Nullable Deployment newest(Map<String, Seen> seen) {
        Deployment newest = null;
        for (Seen regionSeen : seen.values()) {
            Deployment deployment = regionSeen.view().deployment();
            if (deployment != null
                    && deployment.membership() != null
                    && (newest == null
                            || newest.version().jobVersion()
                                    < deployment.version().jobVersion())) {
                newest = deployment;
            }
        }
        return newest;
    }

    /**
     * The rollout of {@code newest} in all of its regions.
     *
     * @param nowMs log time of this region, as in {@code seen}
     */
    static RolloutReport of(
            JobKey job,
            Deployment newest,
            RolloutMembership rollout,
            Map<String, Seen> seen,
            WatcherSettings settings,
            long nowMs) {
        long version = newest.version().jobVersion();
        List<RegionStatus> statuses = new ArrayList<>();
        for (String region : rollout.regions()) {
            Seen regionSeen = seen.get(region);
            RegionView view = regionSeen == null ? null : regionSeen.view();
            statuses.add(
                    view != null && !isPart(view.deployment(), rollout)
                            ? new RegionStatus(region, true, null, view.version() > version)
                            : RegionStatus.of(region, view, version));
        }
        RolloutStatus present = new RolloutStatus(rollout, withoutMissed(statuses, seen));
        List<RegionStatus> known = new ArrayList<>();
        for (int i = 0; i < statuses.size(); i++) {
            // A region that has ended stays so. Of any other, an old view does not tell what it waits for.
            known.add(
                    statuses.get(i).isTerminal()
                            ? statuses.get(i)
                            : present.regions().get(i));
        }
        RolloutWaits waits = new RolloutWaits(rollout, known);
        List<RegionPart> parts = new ArrayList<>();
        for (int i = 0; i < statuses.size(); i++) {
            RegionStatus status = statuses.get(i);
            Seen regionSeen = seen.get(status.region());
            long dueAtMs = dueAtMs(present.regions().get(i), present, settings);
            parts.add(
                    regionSeen == null
                            ? new RegionPart(
                                    status.region(),
                                    "",
                                    "",
                                    -1,
                                    0,
                                    0,
                                    RolloutReport.NO_TIME,
                                    RolloutReport.NO_TIME,
                                    "region " + status.region() + " was not reached yet",
                                    RolloutReport.NO_TIME)
                            : part(status, regionSeen, waits.of(known.get(i)), dueAtMs, nowMs));
        }
        return new RolloutReport(job, rollout.rolloutId(), version, parts);
    }

    /** All regions are read together, so a region whose view is older than the others did not respond last time. */
    private static List<RegionStatus> withoutMissed(List<RegionStatus> statuses, Map<String, Seen> seen) {
        long lookedMs = seen.values().stream().mapToLong(Seen::atMs).max().orElse(0);
        List<RegionStatus> present = new ArrayList<>();
        for (RegionStatus status : statuses) {
            Seen regionSeen = seen.get(status.region());
            present.add(
                    regionSeen != null && regionSeen.atMs() == lookedMs
                            ? status
                            : RegionStatus.unread(status.region()));
        }
        return present;
    }

    private static boolean isPart(@Nullable Deployment deployment, RolloutMembership rollout) {
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        return membership != null && membership.rolloutId().equals(rollout.rolloutId());
    }

    private static RegionPart part(RegionStatus status, Seen seen, String waitsFor, long dueAtMs, long nowMs) {
        RegionView view = seen.view();
        Deployment deployment = status.deployment();
        long ageMs = Math.max(0, nowMs - seen.atMs());
        int healthyCount = 0;
        int desiredCount = 0;
        long sinceMs = RolloutReport.NO_TIME;
        long dueMs = RolloutReport.NO_TIME;
        if (deployment != null) {
            for (GroupState group : deployment.groups()) {
                healthyCount += group.healthyCount();
                desiredCount += group.desiredTotal();
            }
            RolloutMembership membership = deployment.membership();
            if (membership != null && membership.statusSinceMs() != 0) {
                sinceMs = view.logTimeMs() - membership.statusSinceMs() + ageMs;
            }
            dueMs = dueAtMs == Long.MAX_VALUE ? RolloutReport.NO_TIME : Math.max(0, dueAtMs - view.logTimeMs() - ageMs);
        }
        return new RegionPart(
                status.region(),
                deployment == null ? "" : text(deployment),
                deployment == null ? "" : deployment.description(),
                view.version(),
                healthyCount,
                desiredCount,
                sinceMs,
                dueMs,
                waitsFor,
                ageMs);
    }

    /** A region that is paused while it waits is shown as paused. */
    private static String text(Deployment deployment) {
        return (deployment.isHeld() ? DeploymentStatus.PAUSED : deployment.status()).text();
    }

    /**
     * When the status changes by itself, in the log time of the region; {@code Long.MAX_VALUE} = never, or not known. A
     * region stores deadlines also while they do not count, so this uses the conditions of those who enforce them.
     */
    private static long dueAtMs(RegionStatus region, RolloutStatus rollout, WatcherSettings settings) {
        Deployment deployment = region.deployment();
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        if (deployment == null || membership == null) {
            return Long.MAX_VALUE;
        }
        boolean isSet = membership.stallByMs() != 0 && membership.stallByMs() < RolloutMembership.UNAPPROVED_MS;
        boolean counts = deployment.isBaking() || (rollout.failsStalled(region) && rollout.mayStall(settings));
        long dueAtMs = isSet && counts ? membership.stallByMs() : Long.MAX_VALUE;
        for (GroupState group : deployment.groups()) {
            if (deployment.needsHealth() && group.isArmed()) {
                dueAtMs = Math.min(dueAtMs, group.requireProgressByMs());
            }
        }
        return dueAtMs;
    }
}
