package dev.steppe.sim;

import java.util.PriorityQueue;

/** The scheduled events of a simulation, ordered by time; events at the same time run in the order of scheduling. */
public final class EventQueue {
    private final PriorityQueue<Plan> plans = new PriorityQueue<>();
    private long plannedCount;

    public EventQueue() {}

    private record Plan(long atNs, long order, Runnable deed) implements Comparable<Plan> {
        @Override
        public int compareTo(Plan other) {
            int byTime = Long.compare(atNs, other.atNs);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    /** Schedules {@code deed} at {@code atNs}, in simulated time. */
    public void at(long atNs, Runnable deed) {
        plans.add(new Plan(atNs, plannedCount++, deed));
    }

    /** The time of the next event; {@code Long.MAX_VALUE} if there is none. */
    public long nextNs() {
        Plan next = plans.peek();
        return next == null ? Long.MAX_VALUE : next.atNs();
    }

    /** Runs the next event. */
    public void doNext() {
        plans.remove().deed().run();
    }

    /** Removes all events. */
    public void clear() {
        plans.clear();
    }
}
