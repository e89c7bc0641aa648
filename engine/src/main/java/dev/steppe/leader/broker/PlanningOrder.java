package dev.steppe.leader.broker;

import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.Planner;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases that one planner has yet to plan, and which comes next. Owned by a planner agent, or by a forecast.
 *
 * <p>A lease that has to wait for the plans in flight steps aside. Later leases pass it in the same duty cycle, as far
 * as they {@link EvaluationRun#mayBePassedBy take nothing from it}. No lease passes it on a newer view, which may have
 * freed capacity. So the plans in flight come to an end, and the lease is then planned first.
 */
public final class PlanningOrder<W extends PlanningOrder.Work> {
    /** Leases that a planner holds at a time; one commit takes as long as many small plans. */
    public static final int LEASES_MAX = 256;

    /** Where the clock stands still, a duty cycle starts no further plan after so many weighted visits. */
    public static final long CYCLE_VISITS_MAX = 20_000;

    /** Planning pauses at this many allocations in flight, as each of them is added to every view before planning. */
    private static final int ROWS_IN_FLIGHT_MAX = 1_024;

    /** The most leases that step aside at a time, since each has wasted an attempt. */
    private static final int ASIDE_MAX = 16;

    private final Predicate<W> start;
    /** Leases of pending evaluations that are not started yet: by priority, then in the order of their delivery. */
    private final PriorityQueue<W> waiting = new PriorityQueue<>(PlanningOrder::compare);
    /**
     * Leases of woken jobs that are not started yet, in the same order. They {@linkplain Lease#goesBefore go before}
     * later submissions.
     */
    private final PriorityQueue<W> woken = new PriorityQueue<>(PlanningOrder::compare);
    /** Started leases that are to be planned, in this order. */
    private final ArrayDeque<W> started = new ArrayDeque<>();
    /** Leases that wait for the plans in flight. */
    private final ArrayDeque<W> aside = new ArrayDeque<>();

    /** One lease in a planner. */
    public static class Work {
        public final Lease lease;
        public final EvaluationRun run;

        // Copied from the lease, so that sorting the waiting leases need not read it.
        private final int priority;
        private final long token;

        protected Work(Lease lease, Planner planner) {
            this.lease = lease;
            priority = lease.evaluation().priority();
            token = lease.token();
            run = EvaluationRun.pipelined(planner, lease.evaluation(), lease.waitIndex());
        }
    }

    /** {@code start} sees each lease before its first attempt, and returns false if it is not to be planned. */
    public PlanningOrder(Predicate<W> start) {
        this.start = start;
    }

    private static int compare(Work left, Work right) {
        return left.priority != right.priority
                ? Integer.compare(right.priority, left.priority)
                : Long.compare(left.token, right.token);
    }

    /** Adds a new lease. */
    public void add(W work) {
        (work.lease.evaluation().status() == Evaluation.Status.BLOCKED ? woken : waiting).add(work);
    }

    /** The plan of the lease has its outcome, and another attempt follows. */
    public void goOn(W work) {
        started.addLast(work);
    }

    /** The attempt of the lease has to wait for the plans in flight. */
    public void stepAside(W work) {
        aside.addLast(work);
    }

    public boolean isEmpty() {
        return waiting.isEmpty() && woken.isEmpty() && started.isEmpty() && aside.isEmpty();
    }

    public int asideCount() {
        return aside.size();
    }

    /** Begins a duty cycle. Returns false if nothing may be planned on the view. */
    public boolean begin(Planner planner, StateView view) {
        if (!aside.isEmpty() && planner.hasPlansInFlight(view)) {
            return false;
        }
        while (!aside.isEmpty()) {
            aside.getLast().run.stopWaiting();
            started.addFirst(aside.removeLast());
        }
        return true;
    }

    /** Removes the lease that is planned next on the view; null if none can be. */
    public @Nullable W next(Planner planner, StateView view, boolean mayStart) {
        while (mayStart
                && started.isEmpty()
                && !nextToStart().isEmpty()
                && mayPass(nextToStart().element(), view)) {
            W work = nextToStart().remove();
            if (start.test(work)) {
                started.add(work);
            }
        }
        W first = started.peekFirst();
        boolean isReady = first != null
                && mayPass(first, view)
                && first.run.isNewEnough(view)
                && planner.rowsInFlight(view) < ROWS_IN_FLIGHT_MAX;
        return isReady ? started.removeFirst() : null;
    }

    /** The queue whose first lease is started next; empty if none waits. */
    private PriorityQueue<W> nextToStart() {
        boolean isWokenFirst = !woken.isEmpty()
                && (waiting.isEmpty()
                        || Lease.goesBefore(
                                woken.element().lease.evaluation(),
                                waiting.element().lease.evaluation()));
        return isWokenFirst ? woken : waiting;
    }

    private boolean mayPass(Work work, StateView view) {
        if (aside.isEmpty()) {
            return true;
        }
        for (Work earlier : aside) {
            if (!earlier.run.mayBePassedBy(work.run.evaluation(), view)) {
                return false;
            }
        }
        return aside.size() < ASIDE_MAX;
    }

    /** Abandons all leases. */
    public void clear() {
        started.forEach(work -> work.run.abandoned());
        aside.forEach(work -> work.run.abandoned());
        waiting.clear();
        woken.clear();
        started.clear();
        aside.clear();
    }
}
