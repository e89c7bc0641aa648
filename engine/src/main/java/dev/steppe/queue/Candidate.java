package dev.steppe.queue;

import java.util.Comparator;

/** A waiter as {@link ReservationTracker} knows it. */
final class Candidate {
    static final Comparator<Candidate> ORDER = Comparator.comparing(candidate -> candidate.waiter, Waiter.ORDER);

    final Waiter waiter;
    final WaiterIndex.LaneKey lane;
    final Competitors competitors;
    final Competitors.Line line;
    final JobReservation reservation;
    /** Log time from which it holds against later jobs; Long.MAX_VALUE = never. */
    final long dueMs;

    /** The allocations on whose ends its plan counts. */
    Horizon.Reach reach = Horizon.Reach.BATCH;

    /** Whether it was unplaceable, and plans next because it was woken. */
    boolean isRetrying;

    /** Whether its plan counts only on the allocations of other namespaces. */
    boolean gainsShare;

    boolean isDue;
    /** Whether it is among the holders of its competitors. Its reservation may be empty. */
    boolean isHolder;

    boolean needsPlan = true;
    /** How many allocations the waiter lacked at its last plan; -1 before the first. */
    int plannedFor = -1;
    /** Whether it outranked another job then. */
    boolean hasOutranked;
    /** The view in which it last lost its slots, and how often it did. */
    long displacedIndex = -1;

    int displacedCount;
    /** The view in which it last planned for an improvement, and how often it did. */
    long improvedIndex = -1;

    int improvedCount;

    Candidate(Waiter waiter, Competitors competitors, JobReservation reservation, long dueMs) {
        this.waiter = waiter;
        this.competitors = competitors;
        this.reservation = reservation;
        this.dueMs = dueMs;
        lane = waiter.demands.get(0).lane;
        line = competitors.join(waiter);
    }

    String namespace() {
        return waiter.job.namespace();
    }

    /** Whether it may hold against a job by its wait or its priority. */
    boolean outranks(int lowestPriority) {
        return isDue || waiter.position.priority() > lowestPriority;
    }

    /** Whether its reservation has nodes or accounts. */
    boolean holdsAnything() {
        return reservation.count() > 0;
    }
}
