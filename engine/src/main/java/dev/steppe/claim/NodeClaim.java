package dev.steppe.claim;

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
     * When a reservation is planned to use its node, in log time.
     *
     * @param afterMs it follows the reservations ahead that end by then, and runs beside the others; 0 = beside all
     * @param startMs {@link Promise#UNKNOWN} if an allocation without a time limit is in its way
     * @param endMs Long.MAX_VALUE for a service, and one less for batch work whose end is not known
     */
    public record Span(long afterMs, long startMs, long endMs) {
        /** A span that runs beside all others, from an unknown time and for ever. */
        public static final Span OPEN = new Span(0, Promise.UNKNOWN, Long.MAX_VALUE);
    }

    /**
     * A job holds {@code amounts} while allocations in its way end.
     *
     * @param awaited what is sure to have come free when the job starts
     * @param startMs log time until which later jobs may backfill; never after the start of the span
     */
    public record Reservation(Precedence precedence, NodeAmounts amounts, NodeAmounts awaited, long startMs, Span span)
            implements Promise {
        /** A reservation with an {@linkplain Span#OPEN open} span. */
        public Reservation(Precedence precedence, NodeAmounts amounts, NodeAmounts awaited, long startMs) {
            this(precedence, amounts, awaited, startMs, Span.OPEN);
        }
    }

    /**
     * How much of {@code free} an allocation may take without delaying the reservations that hold against it;
     * {@link NodeAmounts#ALL} if none does. Planners and the queue decide by this one rule.
     *
     * @param endMs log time by which the allocation ends
     */
    public static NodeAmounts spare(
            NodeAmounts free, List<Reservation> reservations, Predicate<Precedence> binds, long endMs) {
        return left(free, reservations, binds, endMs, true);
    }

    /**
     * Like {@link #spare}, if {@code free} already leaves out these holds. A job that waits for its retry reserves the
     * very room that it keeps, which must not count twice.
     */
    public static NodeAmounts spareBeside(
            List<RoomHolds.OfNode> holds,
            NodeAmounts free,
            List<Reservation> reservations,
            Predicate<Precedence> binds,
            long endMs) {
        NodeAmounts once = free;
        for (int i = 0; i < holds.size(); i++) {
            RoomHolds.OfNode hold = holds.get(i);
            for (Reservation own : reservations) {
                if (own.precedence.job().equals(hold.job()) && endMs > own.startMs && binds.test(own.precedence)) {
                    once = once.plus(hold.amounts().withoutPorts().min(own.amounts.withoutPorts()));
                }
            }
        }
        return spare(once, reservations, binds, endMs);
    }

    /** Like {@link #spare}, but counts on no allocation to end: only {@code free} is available. */
    public static NodeAmounts spareWithoutEnds(
            NodeAmounts free, List<Reservation> reservations, Predicate<Precedence> binds, long endMs) {
        return left(free, reservations, binds, endMs, false);
    }

    private static NodeAmounts left(
            NodeAmounts free,
            List<Reservation> reservations,
            Predicate<Precedence> binds,
            long endMs,
            boolean countsEnds) {
        NodeAmounts besideAll = free;
        NodeAmounts spare = NodeAmounts.ALL;
        for (int i = 0; i < reservations.size(); i++) {
            Reservation reservation = reservations.get(i);
            if (endMs <= reservation.startMs || !binds.test(reservation.precedence)) {
                continue;
            }
            besideAll = besideAll.minus(reservation.amounts);
            NodeAmounts left = countsEnds ? besideAll.plus(reservation.awaited) : besideAll;
            for (int ahead = 0; ahead < i && reservation.span.afterMs != 0; ahead++) {
                Reservation other = reservations.get(ahead);
                if (other.span.endMs <= reservation.span.afterMs
                        && endMs > other.startMs
                        && binds.test(other.precedence)) {
                    left = left.plus(other.amounts);
                }
            }
            spare = spare.min(left);
        }
        return spare;
    }

    /** Whether a job of this priority, or of a higher one, has a grant. */
    public boolean isGrantedAt(int priority) {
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
