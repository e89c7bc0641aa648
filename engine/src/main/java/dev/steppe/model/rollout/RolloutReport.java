package dev.steppe.model.rollout;

import dev.steppe.model.job.JobKey;
import java.util.List;

/**
 * One rollout in all of its regions, for operators. Every region can make it.
 *
 * @param regions in the order of the list, followed by deferred and dropped regions
 */
public record RolloutReport(JobKey job, String rolloutId, long version, List<RegionPart> regions) {
    /** The value of a time that does not exist, or is not known. */
    public static final long NO_TIME = -1;

    /** Takes an ordered copy. */
    public RolloutReport {
        regions = List.copyOf(regions);
    }

    /**
     * The rollout in one region. Times are durations, as the clocks of regions cannot be compared.
     *
     * @param status as shown to operators ({@link DeploymentStatus#text()}); empty if the region has no part in the
     *     rollout, or was never reached
     * @param description why it has this status; may be empty
     * @param version that runs there; -1 if none does
     * @param sinceMs for how long it has had this status
     * @param dueMs in how long it fails without progress, or its bake time ends; {@link #NO_TIME} while no deadline
     *     counts, and for a region that does not respond
     * @param waitsFor what has to happen next; empty if it waits for nothing
     * @param ageMs how long ago the region was read; 0 = just now
     */
    public record RegionPart(
            String region,
            String status,
            String description,
            long version,
            int healthyCount,
            int desiredCount,
            long sinceMs,
            long dueMs,
            String waitsFor,
            long ageMs) {
        /** The status of a region that the job lists, but without which the rollout goes on. */
        public static final String DEFERRED = "deferred";

        /**
         * The status of a region that the version no longer lists. The region stops the job once the rollout succeeds.
         */
        public static final String DROPPED = "dropped";
    }
}
