package dev.steppe.demo;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.sim.region.Rehearsal;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a demo; its members are those of the JSON document, in the same order (see
 * {@code engine/docs/measure/demo.md}).
 *
 * @param durability {@code forced} or {@code unforced}
 */
public record DemoReport(
        long seed, String durability, int servers, double speed, List<Rollout> rollouts, List<Timing> timing) {
    /** Takes ordered copies. */
    public DemoReport {
        rollouts = List.copyOf(rollouts);
        timing = List.copyOf(timing);
    }

    /**
     * The rollout of one version.
     *
     * @param outcome {@code successful}, {@code held} or {@code failed}
     * @param submitMs until the submission was answered
     * @param roundTrips most requests of the registration that one region answered before it was started
     * @param maxRunningSeen most regions running at the same time, according to committed entries
     * @param startOrder regions in the order in which they started
     */
    public record Rollout(
            long version,
            String outcome,
            long submitMs,
            int roundTrips,
            int maxRunningSeen,
            List<String> startOrder,
            List<Region> regions) {
        /** Takes ordered copies. */
        public Rollout {
            startOrder = List.copyOf(startOrder);
            regions = List.copyOf(regions);
        }
    }

    /**
     * One region of a rollout. Times are milliseconds since the submission; null if the state was never observed.
     *
     * @param status of the rollout's deployment
     * @param jobVersion current version of the job in the region
     * @param specVersion version whose spec is current; differs from {@code jobVersion} after a rollback
     * @param revertStatus status of the rollback's deployment; null if there is none
     */
    public record Region(
            String name,
            String status,
            String statusDescription,
            long jobVersion,
            long specVersion,
            @Nullable String revertStatus,
            Counts counts,
            SortedMap<String, GroupCounts> groups,
            Times times) {
        /** Describes a region of a rehearsal. */
        public static Region of(Rehearsal.Part part) {
            return of(part.region(), part.deployment(), part.current(), part.revert(), Times.of(part.firstSeen()));
        }

        /** Describes {@code deployment}; {@code current} is null if the job does not exist there. */
        public static Region of(
                String name,
                Deployment deployment,
                @Nullable JobVersion current,
                @Nullable Deployment revert,
                Times times) {
            TreeMap<String, GroupCounts> groups = new TreeMap<>();
            int desired = 0;
            int placed = 0;
            int healthy = 0;
            int unhealthy = 0;
            for (Deployment.GroupState group : deployment.groups()) {
                groups.put(
                        group.group(),
                        new GroupCounts(group.desiredTotal(), group.placedCount(), group.healthyCount()));
                desired += group.desiredTotal();
                placed += group.placedCount();
                healthy += group.healthyCount();
                unhealthy += group.unhealthyCount();
            }
            return new Region(
                    name,
                    deployment.status().text(),
                    deployment.description(),
                    current == null ? -1 : current.version(),
                    current == null ? -1 : current.specVersion(),
                    revert == null ? null : revert.status().text(),
                    new Counts(desired, placed, healthy, unhealthy),
                    groups,
                    times);
        }
    }

    /** Allocations of the rollout's version, or of the current one after a rollback, over all groups. */
    public record Counts(int desired, int placed, int healthy, int unhealthy) {}

    /** The same for one group. */
    public record GroupCounts(int desired, int placed, int healthy) {}

    /** When each state was first observed. */
    public record Times(
            @Nullable Long pendingAtMs,
            @Nullable Long runningAtMs,
            @Nullable Long blockedAtMs,
            @Nullable Long endedAtMs) {
        /** From the times at which each status was first observed. */
        public static Times of(Map<DeploymentStatus, Long> seen) {
            Long endedAtMs = null;
            for (Map.Entry<DeploymentStatus, Long> entry : seen.entrySet()) {
                endedAtMs = entry.getKey().isTerminal() ? entry.getValue() : endedAtMs;
            }
            return new Times(
                    seen.get(DeploymentStatus.PENDING),
                    seen.get(DeploymentStatus.RUNNING),
                    seen.get(DeploymentStatus.BLOCKED),
                    endedAtMs);
        }
    }

    /** Broadcast time and election time-out, as one region's leader measured them; the first must be much smaller. */
    public record Timing(
            String region,
            double broadcastP50Us,
            double broadcastP99Us,
            double broadcastP999Us,
            long electionTimeoutMs,
            double ratio,
            long elections) {}
}
