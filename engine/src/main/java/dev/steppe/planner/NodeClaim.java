package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import java.util.List;
import java.util.function.Predicate;

/**
 * The amounts of one node that waiting jobs claim.
 *
 * @param grants free capacity that is promised to woken jobs, until their planners have answered
 * @param reservations in {@link Precedence#ORDER}
 */
public record NodeClaim(List<Grant> grants, List<Reservation> reservations) {
    /** Takes ordered copies. */
    public NodeClaim {
        grants = List.copyOf(grants);
        reservations = List.copyOf(reservations);
    }

    /**
     * The job at {@code position} may place {@code allocationCount} allocations on the node, which need these amounts.
     */
    public record Grant(JobKey job, QueuePosition position, int allocationCount, NodeAmounts amounts) {}

    /**
     * A job holds {@code amounts} while allocations in its way end.
     *
     * @param awaited what is sure to have come free when the job starts
     * @param startMs log time at which the job is expected to start; {@link #UNKNOWN} if it waits for an allocation
     *     without a time limit
     */
    public record Reservation(Precedence precedence, NodeAmounts amounts, NodeAmounts awaited, long startMs)
            implements Promise {}

    /**
     * How much of {@code free} an allocation may take without delaying the reservations that hold against it;
     * {@link NodeAmounts#ALL} if none does. Planners and the queue decide by this one rule.
     *
     * @param endMs log time by which the allocation ends
     */
    public static NodeAmounts spare(
            NodeAmounts free, List<Reservation> reservations, Predicate<Precedence> binds, long endMs) {
        NodeAmounts left = free;
        NodeAmounts spare = NodeAmounts.ALL;
        for (Reservation reservation : reservations) {
            if (endMs > reservation.startMs && binds.test(reservation.precedence)) {
                left = left.minus(reservation.amounts);
                spare = spare.min(left.plus(reservation.awaited));
            }
        }
        return spare;
    }

    /** Whether a job of this priority, or of a higher one, has a grant. */
    boolean isGrantedAt(int priority) {
        for (Grant grant : grants) {
            if (grant.position.priority() >= priority) {
                return true;
            }
        }
        return false;
    }

    /** How many allocations of the job the node is granted for. */
    public int grantedTo(JobKey job) {
        int count = 0;
        for (Grant grant : grants) {
            count += grant.job.equals(job) ? grant.allocationCount : 0;
        }
        return count;
    }
}
