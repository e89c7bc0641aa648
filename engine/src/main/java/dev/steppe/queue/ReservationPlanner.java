package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.Precedence;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.Horizon.Reach;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.IntPredicate;

/**
 * Plans the reservation of one candidate: against whom it reserves, for how many allocations, and on which ends it
 * counts. Owned by {@link ReservationTracker}.
 *
 * <p>A waiter counts on the end of other jobs' services last: from when it has waited for {@code After}, for ten times
 * as long but at most an hour, and again whenever a service is stopped. System jobs count only as victims. Cores and
 * devices are counted without regard to their model.
 */
final class ReservationPlanner {
    /** Services are waited for only this many times as long as {@code After}, unless one is stopped meanwhile. */
    static final int SERVICE_WAIT_FACTOR = 10;
    /** Nothing says that a service will ever stop, and the held capacity is idle meanwhile. */
    static final long SERVICE_WAIT_MAX_MS = 3_600_000;

    private final QueueParts parts;
    private final Rivals rivals;
    private final PlanningBudget budget;
    private long lastTurn;
    private long serviceStopMs;
    private long nowMs;

    ReservationPlanner(QueueParts parts, Rivals rivals, PlanningBudget budget) {
        this.parts = parts;
        this.rivals = rivals;
        this.budget = budget;
    }

    /** Plans at this log time from now on. */
    void at(long newNowMs) {
        nowMs = newNowMs;
    }

    /** A service was stopped in the current view. */
    void onServiceStop() {
        serviceStopMs = parts.view().logTimeMs();
    }

    /**
     * Replaces the candidate's reservation. Returns false if nothing can come free for it, whatever the jobs ahead
     * hold.
     */
    boolean plan(Candidate candidate, int lowestPriority) {
        Waiter waiter = candidate.waiter;
        JobReservation reservation = candidate.reservation;
        boolean goesOn = candidate.holdsAnything() && candidate.plannedFor == waiter.allocationCount();
        if (!goesOn) {
            reservation.forgetPromises();
        }
        reservation.setPrecedence(precedenceOf(candidate, goesOn));
        boolean gainsShare = rivals.isBelow(candidate, NodeAmounts.NONE);
        int count = turnCount(candidate, gainsShare, lowestPriority);
        IntPredicate isForShare = goesOn && candidate.hasOutranked ? nodesForShare(reservation) : ordinal -> true;
        candidate.hasOutranked = candidate.outranks(lowestPriority);
        long readBefore = parts.calendar().readCount();
        List<FuturePlan.Slot> slots = List.of();
        boolean isBehindOthers = false;
        for (Reach reach : Reach.values()) {
            if (!slots.isEmpty() || !mayCountOn(reach, candidate)) {
                continue;
            }
            candidate.reach = reach;
            if (gainsShare) {
                FuturePlan gain = new FuturePlan(horizonOf(candidate, true));
                slots = gain.slots(count);
                reservation.setMargin(gain.margin());
                budget.spend(gain.units());
            }
            candidate.gainsShare = slots.stream().anyMatch(slot -> isForShare.test(slot.ordinal()));
            if (!candidate.gainsShare) {
                FuturePlan any = new FuturePlan(horizonOf(candidate, false));
                slots = any.slots(count);
                reservation.setMargin(any.margin());
                isBehindOthers = any.isBehindOthers();
                budget.spend(any.units());
            }
        }
        candidate.plannedFor = waiter.allocationCount();
        budget.spend(reservation.take(slots, horizonOf(candidate, false)));
        budget.spend(JobReservation.UNITS_PER_CLAIM * (parts.calendar().readCount() - readBefore));
        return !slots.isEmpty() || isBehindOthers;
    }

    /**
     * The nodes on which a waiter that gets nothing may still go for a better share. It does not leave its nodes for
     * that, and does not insist on those that it has lost: either way it would start over again and again.
     */
    private static IntPredicate nodesForShare(JobReservation reservation) {
        LostNodes lost = reservation.lostNodes();
        Set<Integer> held = reservation.nodes();
        boolean isFree = held.stream().allMatch(lost::contains);
        return ordinal -> !lost.contains(ordinal) && (isFree || held.contains(ordinal));
    }

    /** Gives back all that the candidate holds. */
    void empty(Candidate candidate) {
        budget.spend(candidate.reservation.take(List.of(), horizonOf(candidate, false)));
    }

    /** Corrects against which namespaces the holder holds, after the latest changes of their use. */
    void followShares(Candidate holder) {
        Precedence before = holder.reservation.precedence();
        SortedSet<String> yieldsTo = before.yieldsTo();
        if (yieldsTo != null && holder.holdsAnything()) {
            SortedSet<String> after = rivals.yieldsAfterChanges(holder, yieldsTo);
            holder.reservation.setPrecedence(
                    new Precedence(before.job(), before.position(), before.byAge(), after, before.turn()));
        }
    }

    /** The holder yields as a new one would, without a margin. Returns whether that is a change. */
    boolean takePresentShares(Candidate holder) {
        Precedence before = holder.reservation.precedence();
        Precedence after =
                new Precedence(before.job(), before.position(), before.byAge(), rivals.yieldsOf(holder), before.turn());
        holder.reservation.setPrecedence(after);
        return !after.equals(before);
    }

    /** A holder keeps its turn while it {@code goesOn} waiting for the same allocations. */
    private Precedence precedenceOf(Candidate candidate, boolean goesOn) {
        Waiter waiter = candidate.waiter;
        Precedence before = candidate.reservation.precedence();
        long turn = goesOn ? before.turn() : rivals.hasShares() ? ++lastTurn : Precedence.NO_TURN;
        // A holder of accounts alone has followed only the rivals for these.
        SortedSet<String> yieldsTo =
                goesOn && !candidate.reservation.awaitsAccount() ? before.yieldsTo() : rivals.yieldsOf(candidate);
        return new Precedence(waiter.job, waiter.position, candidate.isDue, yieldsTo, turn);
    }

    private boolean mayCountOn(Reach reach, Candidate candidate) {
        return reach == Reach.SERVICES
                ? candidate.isDue && nowMs <= serviceWaitEndMs(candidate)
                : reach == Reach.BATCH || candidate.lane.reclaim().priority() != 0;
    }

    /** For a candidate that is due. */
    long serviceWaitEndMs(Candidate candidate) {
        long afterMs = Math.max(1_000, candidate.dueMs - candidate.waiter.sinceMs);
        return Math.max(candidate.dueMs, serviceStopMs) + Math.min(SERVICE_WAIT_MAX_MS, SERVICE_WAIT_FACTOR * afterMs);
    }

    Horizon horizonOf(Candidate candidate, boolean gainsShare) {
        return new Horizon(candidate, gainsShare, rivals.namespaces(), parts, nowMs);
    }

    /** For how many allocations it reserves: with shares, those that it gets before it is another's turn. */
    private int turnCount(Candidate candidate, boolean isBelowShare, int lowestPriority) {
        Demand first = candidate.waiter.demands.get(0);
        int wantedCount = candidate.waiter.allocationCount();
        if (first.isAllAtOnce()) {
            return wantedCount;
        }
        int countMax = Math.min(wantedCount, PlannerConfig.DEFAULT.rowsMax());
        if (!isBelowShare) {
            // It is another's turn, but it still holds against lower priorities.
            boolean isLowest = candidate.waiter.position.priority() <= lowestPriority;
            return (isLowest && rivals.namespaces().size() > 1) ? 1 : countMax;
        }
        int low = 1;
        int high = countMax;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rivals.isBelow(candidate, first.shareAmounts().times(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
