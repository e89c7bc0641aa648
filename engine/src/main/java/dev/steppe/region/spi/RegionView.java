package dev.steppe.region.spi;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one job in one region, from that region's log. Its times cannot be compared with those of other regions.
 *
 * @param region the region
 * @param index last log entry contained
 * @param logTimeMs that region's log time when it was read; older builds give that of their last entry
 * @param version current version; -1 if the job does not exist there
 * @param stagedVersion staged version; -1 if none
 * @param checkIndex what a Stage must carry: max(job modify index, staged index), 0 if neither
 * @param specHash hash of the current spec; 0 if none
 * @param sourceHash hash of the submission whose rollout created the current version; 0 if no rollout did, or if that
 *     rollout failed or was cancelled there
 * @param stopped whether the job was stopped
 * @param regions the region list of the current version, in order; empty if it has none
 * @param deployment the rollout's deployment there, or in a probe the newest one of any rollout; null if there is none
 * @param level of the region's rules ({@link dev.steppe.model.config.ApplyRule}); 0 for a region that runs release
 *     0.1.0
 */
public record RegionView(
        String region,
        long index,
        long logTimeMs,
        JobKey job,
        long version,
        long stagedVersion,
        long checkIndex,
        long specHash,
        long sourceHash,
        boolean stopped,
        List<String> regions,
        @Nullable Deployment deployment,
        int level) {
    /** Takes an ordered copy. */
    public RegionView {
        regions = List.copyOf(regions);
    }

    /** A view of a region at level 0. */
    public RegionView(
            String region,
            long index,
            long logTimeMs,
            JobKey job,
            long version,
            long stagedVersion,
            long checkIndex,
            long specHash,
            long sourceHash,
            boolean stopped,
            List<String> regions,
            @Nullable Deployment deployment) {
        this(
                region,
                index,
                logTimeMs,
                job,
                version,
                stagedVersion,
                checkIndex,
                specHash,
                sourceHash,
                stopped,
                regions,
                deployment,
                0);
    }

    /** The highest version that the region knows, including staged ones and those that never ran; -1 if none. */
    public long highestVersion() {
        long deployed = deployment == null ? -1 : deployment.version().jobVersion();
        return Math.max(deployed, Math.max(version, stagedVersion));
    }
}
