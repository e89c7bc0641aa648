package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The reservations of a queue in one view. Immutable, so that another queue can go on from it: the one that a forecast
 * plays, or the one that replaces it after a change of the settings.
 */
public final class Schedule {
    /** No job reserves. */
    public static final Schedule NONE = new Schedule(-1, List.of(), Integer.MAX_VALUE, 0);

    private final long viewIndex;
    private final List<Booking> bookings;
    private final int lowestPriority;
    private final long serviceStopMs;
    private final PastUse.@Nullable Snapshot pastUse;

    Schedule(long viewIndex, List<Booking> bookings, int lowestPriority, long serviceStopMs) {
        this(viewIndex, bookings, lowestPriority, serviceStopMs, null);
    }

    private Schedule(
            long viewIndex,
            List<Booking> bookings,
            int lowestPriority,
            long serviceStopMs,
            PastUse.@Nullable Snapshot pastUse) {
        this.pastUse = pastUse;
        this.viewIndex = viewIndex;
        this.bookings = bookings;
        this.lowestPriority = lowestPriority;
        this.serviceStopMs = serviceStopMs;
    }

    /**
     * The next log time at which a job without a known start lets further short work backfill; Long.MAX_VALUE = never.
     * There is always a next such time while a job waits in that way.
     */
    public long renewalMs() {
        long renewalMs = Long.MAX_VALUE;
        for (Booking booking : bookings) {
            renewalMs = Math.min(renewalMs, booking.times().renewalMs());
        }
        return renewalMs;
    }

    /** The jobs that reserve; a new set, for look-ups only. */
    public Set<JobKey> holders() {
        return bookings.stream().map(booking -> booking.precedence().job()).collect(Collectors.toSet());
    }

    /** A copy with the past use by which the schedule was ordered. */
    Schedule with(PastUse.@Nullable Snapshot newPastUse) {
        return new Schedule(viewIndex, bookings, lowestPriority, serviceStopMs, newPastUse);
    }

    /** The past use by which the schedule was ordered; null if there is none. */
    PastUse.@Nullable Snapshot pastUse() {
        return pastUse;
    }

    long viewIndex() {
        return viewIndex;
    }

    /** The bookings in the order of the queue. */
    List<Booking> bookings() {
        return bookings;
    }

    /** The lowest priority that has wanted capacity. */
    int lowestPriority() {
        return lowestPriority;
    }

    /** Log time at which a service was last stopped. */
    long serviceStopMs() {
        return serviceStopMs;
    }
}
