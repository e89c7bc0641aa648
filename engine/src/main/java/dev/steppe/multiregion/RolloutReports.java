package dev.steppe.multiregion;

import dev.steppe.model.config.ApplyRule;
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
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes a rollout for operators, from what was last read of its regions. */
final class RolloutReports {
    private RolloutReports() {}

    /** A part of the newest rollout among {@code seen}: that of the highest version; null if there is none. */
    static @Nullable Deployment newest(Map<String, Seen> seen) {
        RolloutMembership newest = seen.values().stream()
                .filter(region -> membershipOf(region) != null && !wasDeferred(region, seen))
                .max(Comparator.comparingLong(RolloutReports::versionOf))
                .map(RolloutReports::membershipOf)
                .orElse(null);
        return newest == null ? null : partOf(newest, seen);
    }

    /**
     * The part of {@code rollout} as submitted, with the fewest regions and the lowest number; null if none is seen.
     */
    static @Nullable Deployment partOf(RolloutMembership rollout, Map<String, Seen> seen) {
        return seen.values().stream()
                .filter(region -> isPart(region.view().deployment(), rollout))
                .min(Comparator.comparingInt((Seen region) -> Objects.requireNonNull(membershipOf(region))
                                .regions()
                                .size())
                        .thenComparingLong(RolloutReports::versionOf))
                .map(region -> region.view().deployment())
                .orElse(null);
    }

    /**
     * Whether another region of this region's rollout has gone on without it; their version numbers cannot be compared.
     */
    private static boolean wasDeferred(Seen region, Map<String, Seen> seen) {
        RolloutMembership rollout = Objects.requireNonNull(membershipOf(region));
        for (String name : rollout.regions()) {
            Seen other = seen.get(name);
            RolloutMembership later = other == null || other.atMs() < region.atMs() ? null : membershipOf(other);
            if (later != null
                    && !later.rolloutId().equals(rollout.rolloutId())
                    && !later.regions().contains(rollout.region())) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable RolloutMembership membershipOf(Seen region) {
        Deployment deployment = region.view().deployment();
        return deployment == null ? null : deployment.membership();
    }

    private static long versionOf(Seen region) {
        return Objects.requireNonNull(region.view().deployment()).version().jobVersion();
    }

    /** The regions of {@code rollout}, followed by the other regions of its job, which it has deferred. */
    static List<String> regionsOf(RolloutMembership rollout, Map<String, Seen> seen) {
        LinkedHashSet<String> regions = new LinkedHashSet<>(rollout.regions());
        for (Seen region : seen.values()) {
            // Before its turn and after a rollback, a region lists the regions of an earlier version.
            RegionView view = region.view();
            boolean knowsDropped = ApplyRule.ROLLOUTS_HAVE_STRATEGIES.holdsAt(view.level());
            if (isPart(view.deployment(), rollout) && (knowsDropped || versionOf(region) == view.version())) {
                view.regions().stream()
                        .filter(name -> !rollout.formerRegions().contains(name))
                        .forEach(regions::add);
            }
        }
        return List.copyOf(regions);
    }

    /** The rollout as its regions were last read, however long ago. */
    static RolloutStatus statusOf(Deployment newest, RolloutMembership rollout, Map<String, Seen> seen) {
        return new RolloutStatus(
                rollout,
                rollout.regions().stream()
                        .map(region -> statusOf(region, newest, rollout, seen))
                        .toList());
    }

    private static RegionStatus statusOf(
            String region, Deployment newest, RolloutMembership rollout, Map<String, Seen> seen) {
        long version = newest.version().jobVersion();
        Seen regionSeen = seen.get(region);
        RegionView view = regionSeen == null ? null : regionSeen.view();
        return view != null && !isPart(view.deployment(), rollout)
                ? new RegionStatus(region, true, null, view.version() > version)
                : RegionStatus.of(region, view, version);
    }

    /**
     * The rollout of {@code newest} in its regions, followed by those that it defers and those that it drops.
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
        List<RegionStatus> statuses = statusOf(newest, rollout, seen).regions();
        RolloutStatus present = new RolloutStatus(rollout, withoutMissed(statuses, seen));
        List<RegionStatus> known = new ArrayList<>();
        for (int i = 0; i < statuses.size(); i++) {
            // A region that has ended stays so. For any other region, an old view does not show what it waits for.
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
                            ? outside(
                                    status.region(),
                                    "",
                                    null,
                                    "region " + status.region() + " was not reached yet",
                                    nowMs)
                            : part(status, regionSeen, waits.of(known.get(i)), dueAtMs, nowMs));
        }
        List<String> regions = regionsOf(rollout, seen);
        for (String region : regions.subList(rollout.regions().size(), regions.size())) {
            RegionStatus status = statusOf(region, newest, rollout, seen);
            Seen regionSeen = seen.get(region);
            parts.add(
                    regionSeen == null || status.deployment() == null
                            ? outside(
                                    region,
                                    RegionPart.DEFERRED,
                                    regionSeen,
                                    waits.ofDeferred(current(region, seen)),
                                    nowMs)
                            : part(status, regionSeen, waits.of(status), Long.MAX_VALUE, nowMs));
        }
        for (String region : rollout.formerRegions()) {
            Seen regionSeen = seen.get(region);
            boolean isStopped = regionSeen != null
                    && (regionSeen.view().stopped() || regionSeen.view().version() < 0);
            String waitsFor = isStopped ? "" : waits.ofDropped(current(region, seen));
            parts.add(outside(region, RegionPart.DROPPED, regionSeen, waitsFor, nowMs));
        }
        return new RolloutReport(job, rollout.rolloutId(), newest.version().jobVersion(), parts);
    }

    /** The view of the region if it responded to the last look; otherwise null. */
    private static @Nullable RegionView current(String region, Map<String, Seen> seen) {
        long lookedMs = seen.values().stream().mapToLong(Seen::atMs).max().orElse(0);
        Seen regionSeen = seen.get(region);
        return regionSeen != null && regionSeen.atMs() == lookedMs ? regionSeen.view() : null;
    }

    /** A region that has no deployment of the rollout. */
    private static RegionPart outside(String region, String status, @Nullable Seen seen, String waitsFor, long nowMs) {
        long version = seen == null ? -1 : seen.view().version();
        long ageMs = seen == null ? RolloutReport.NO_TIME : Math.max(0, nowMs - seen.atMs());
        return new RegionPart(
                region, status, "", version, 0, 0, RolloutReport.NO_TIME, RolloutReport.NO_TIME, waitsFor, ageMs);
    }

    /**
     * Marks the regions that missed the last look as unread. All regions are read together, so a region whose view is
     * older than the others did not respond.
     */
    private static List<RegionStatus> withoutMissed(List<RegionStatus> statuses, Map<String, Seen> seen) {
        return statuses.stream()
                .map(status -> current(status.region(), seen) != null ? status : RegionStatus.unread(status.region()))
                .toList();
    }

    static boolean isPart(@Nullable Deployment deployment, RolloutMembership rollout) {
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
     * region stores deadlines also while they do not count, so this uses the conditions under which they are enforced.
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
