package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The claims of waiting jobs on one node.
 *
 * @param grants free capacity that is promised to woken jobs, until their planners have answered
 * @param reservation null if no job holds the node
 */
public record NodeClaim(List<Grant> grants, @Nullable Reservation reservation) {
    /** Takes an ordered copy. */
    public NodeClaim {
        grants = List.copyOf(grants);
    }

    /** The job at {@code position} may place {@code allocationCount} allocations on the node. */
    public record Grant(JobKey job, QueuePosition position, int allocationCount) {}

    /**
     * The node is kept for {@code job} while its allocations end.
     *
     * @param lastAdmitted other jobs up to this position may use the node nevertheless
     * @param startMs log time at which the job is expected to start; {@link #UNKNOWN} if it waits for an allocation
     *     without a time limit
     */
    public record Reservation(JobKey job, QueuePosition lastAdmitted, long startMs) {
        /** No start is expected, so no allocation is sure to end before it. */
        public static final long UNKNOWN = 0;

        /** How long an allocation that is placed at {@code nowMs} may run without delaying the job; 0 and up. */
        public long backfillMs(long nowMs) {
            return Math.max(0, startMs - nowMs);
        }
    }

    /** Whether a job before {@code position} has a grant. */
    boolean isGrantedBefore(QueuePosition position) {
        for (Grant grant : grants) {
            if (grant.position().isBefore(position)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a job of this priority, or of a higher one, has a grant. */
    boolean isGrantedAt(int priority) {
        return isGrantedBefore(QueuePosition.lastOf(priority));
    }

    boolean isGrantedToOtherThan(JobKey job) {
        for (Grant grant : grants) {
            if (!grant.job().equals(job)) {
                return true;
            }
        }
        return false;
    }

    /** How many allocations of the job the node is granted for. */
    public int grantedTo(JobKey job) {
        int count = 0;
        for (Grant grant : grants) {
            count += grant.job().equals(job) ? grant.allocationCount() : 0;
        }
        return count;
    }
}
