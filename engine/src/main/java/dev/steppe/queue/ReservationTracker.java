package dev.steppe.queue;

import static dev.steppe.model.config.ReservationConfig.OFF;

import dev.steppe.claim.Precedence;
import dev.steppe.claim.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.queue.PlanningBudget.Extra;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the {@link Schedule} of the queue ({@code engine/docs/jobs/queue.md#reservations}). An event only notes what it
 * has changed. Then {@link Contenders} names the few holders, and a {@link SchedulePass} books them. Nothing runs while
 * nothing changes. Owned by {@link CapacityMatcher}.
 */
final class ReservationTracker {
    /** So many jobs become due in one duty cycle, the oldest first. */
    private static final int DUE_MAX = 1_024;

    private final QueueSettings settings;
    private final QueueParts parts;
    private final Rivals rivals;
    private final Contenders contenders;
    private final Holders holders;
    private final PlanningBudget budget = new PlanningBudget();
    private final Map<JobKey, Candidate> candidates = new HashMap<>(); // look-up only
    /** The candidates that will gain a right by waiting, by the time of their next. */
    private final TreeSet<Candidate> timed = new TreeSet<>(Candidate.BY_NEXT_STAGE);
    /** The bookings of the earlier queue, until their jobs are read; look-up only. */
    private final Map<JobKey, Booking> earlier = new HashMap<>();
    /** Whether the earlier queue had the same view, and so the same settings and shares. */
    private boolean isCopy;

    /** See {@link SchedulePass.Input}. */
    private int lowestPriority;

    private long serviceStopMs;
    private SchedulePass.Rest rest = SchedulePass.Rest.NONE;
    /** How many holders the budget lets hold nodes. */
    private int placeCount;

    /**
     * Whether the budget has paid for a choice since the last search. Choices and searches take turns, since the
     * choices of many competitors may use up all credit for as long as allocations keep ending.
     */
    private boolean isTurnOfSearch;

    private boolean mustReorder;
    private boolean hasMoreDue;

    ReservationTracker(QueueSettings settings, QueueParts parts, Schedule previous) {
        this.settings = settings;
        this.parts = parts;
        rivals = new Rivals(parts);
        contenders = new Contenders(parts, rivals, budget);
        holders = new Holders(parts, new Turns(parts, rivals), budget, contenders::onFinding);
        previous.bookings().forEach(booking -> earlier.put(booking.precedence().job(), booking));
        isCopy = previous.viewIndex() == parts.view().index();
        lowestPriority = previous.lowestPriority();
        serviceStopMs = previous.serviceStopMs();
    }

    /** Whether {@link #schedule} has other bookings than at its last call. */
    boolean hasChanged() {
        return holders.hasNewBookings();
    }

    /** The schedule after the last {@link #settle}. */
    Schedule schedule() {
        return new Schedule(parts.view().index(), holders.bookings(), lowestPriority, serviceStopMs);
    }

    /** The waiter is new, or has new demands. It keeps its booking while it still needs that much. */
    void update(Waiter waiter) {
        Demand first = waiter.demands.getFirst();
        Candidate known = candidates.get(waiter.job);
        if (known == null || !known.lane.equals(first.lane) || !known.line.accounts.equals(waiter.accounts)) {
            remove(waiter);
            Job job = first.needs == null ? null : first.needs.job();
            add(waiter, job == null ? OFF : settings.reservationOf(waiter.job, job.nodePool()));
            return;
        }
        boolean hasPlaced = waiter.allocationCount() < known.wantedCount;
        known.wantedCount = waiter.allocationCount();
        if (!known.isHolder) {
            contenders.onAnswer(known, hasPlaced);
            return;
        }
        Booking booking = known.booking;
        boolean hasProgressed = booking.search().wantedCount() != waiter.allocationCount();
        boolean needsLess = waiter.allocationCount() < booking.count() - holders.placedCount(known);
        if (needsLess || !parts.reader().isPlain(waiter) || (hasProgressed && rivals.hasShares())) {
            holders.mark(known, Urgency.MUST_SEARCH);
            mustReorder |= hasProgressed && rivals.hasShares();
        } else {
            holders.mark(known, hasProgressed && !booking.awaitsAccount() ? Urgency.MAY_GAIN : Urgency.NONE);
        }
    }

    private void add(Waiter waiter, ReservationConfig config) {
        if (config.equals(OFF) && !rivals.hasShares()) {
            return; // With shares, a waiter that reserves nothing is still a rival.
        }
        boolean hasWait = config.afterMs() != ReservationConfig.NEVER;
        long dueMs = hasWait ? waiter.sinceMs + (waiter.resumes ? 0 : config.afterMs()) : Long.MAX_VALUE;
        long longWaitMs = config.byPriority() && waiter.isAllAtOnce()
                ? waiter.sinceMs + BookingDraft.LONG_WAIT_MS
                : Long.MAX_VALUE;
        Candidate candidate = new Candidate(waiter, contenders.groupOf(waiter), dueMs, longWaitMs, rivals.hasShares());
        candidates.put(waiter.job, candidate);
        if (rivals.add(candidate)) {
            contenders.unsettleAll();
        }
        Booking booking = earlier.remove(waiter.job);
        if (booking != null && !config.equals(OFF)) {
            resume(candidate, booking);
        }
        if (config.byPriority()) {
            contenders.admit(candidate);
        }
        advance(candidate, parts.view().logTimeMs()); // A new queue must not leave them all to its first pass.
    }

    private void resume(Candidate candidate, Booking booking) {
        Precedence before = booking.precedence();
        boolean keepsTurn = before.yieldsTo() != null
                && rivals.hasShares()
                && before.position().equals(candidate.waiter.position);
        Precedence precedence = new Precedence(
                before.job(),
                candidate.waiter.position,
                before.byAge(),
                keepsTurn ? before.yieldsTo() : null,
                keepsTurn ? before.turn() : candidate.booking.precedence().turn());
        holders.resume(
                candidate,
                booking.carriedInto(parts.view()).with(precedence),
                isCopy ? Urgency.NONE : Urgency.MUST_SEARCH);
        candidate.competitors.holders.add(candidate);
        contenders.onBooked(candidate);
    }

    void remove(Waiter waiter) {
        Candidate candidate = candidates.remove(waiter.job);
        if (candidate == null) {
            return;
        }
        contenders.remove(candidate);
        holders.remove(candidate);
        timed.remove(candidate);
        int priority = waiter.position.priority();
        boolean hadRivals = rivals.competeAt(priority);
        if (rivals.remove(candidate)) {
            contenders.unsettleAll();
        }
        if (hadRivals && !rivals.competeAt(priority) && priority > lowestPriority) {
            holders.onRivalsGone(priority);
        }
    }

    /** The ordinals of the nodes that the waiter holds, ascending. */
    List<Integer> nodesOf(Waiter waiter) {
        Candidate candidate = candidates.get(waiter.job);
        return candidate == null ? List.of() : candidate.booking.heldOrdinals();
    }

    /** A job of this priority wants capacity. Nodes are reserved by priority only once there is a job to keep off. */
    void notePriority(int priority) {
        if (priority < lowestPriority) {
            lowestPriority = priority;
            budget.beginAnew();
            contenders.unsettleAll();
            holders.onLowerPriority();
        }
    }

    /** See {@link Rivals#setExtending}. */
    void onExtensions(Set<String> namespaces) {
        if (rivals.setExtending(namespaces)) {
            contenders.unsettleAll();
        }
    }

    void onView(StateView view) {
        budget.onRows(view.journal().rowCount());
        rivals.forgetExtremes();
        isCopy = false;
        if (holders.isEmpty()) {
            return;
        }
        // Only the planner knows what a paused or failed deployment means for the slots of its job.
        for (long id : view.journal().deployments()) {
            Deployment deployment = view.deployment(id);
            Candidate candidate = deployment == null ? null : candidates.get(deployment.job());
            if (candidate != null && candidate.isHolder) {
                holders.mark(candidate, Urgency.MAY_GAIN);
            }
        }
    }

    /** The node is new, or has changed. */
    void onNode(int ordinal) {
        holders.onNode(ordinal);
        onGrowth();
    }

    /** The room holds on the node have changed. */
    void onRoomHold(int ordinal) {
        if (!holders.isEmpty()) {
            holders.onRoomHold(ordinal);
        }
    }

    /** These ordinals mean other nodes in the current view, or none. */
    void onRenumbering(BitSet ordinals) {
        holders.onRenumbering(ordinals);
    }

    /** The shares have changed with the weights. */
    void onWeights() {
        rivals.forgetExtremes();
        mustReorder = true;
    }

    /** There may be more room than before when all batch work has ended. */
    void onGrowth() {
        contenders.onGrowth();
        holders.onGrowth();
    }

    /** An allocation of the node is new, or may have freed something. */
    void onAllocation(AllocationCursor now, int ordinal, boolean isNew, boolean hasFreed) {
        rivals.onUse(now.job().namespace());
        JobVersion job = parts.view().job(now.job());
        if (isNew && !holders.isEmpty()) {
            holders.onBusier(ordinal, job != null && !job.spec().type().runsToCompletion());
            Candidate own = candidates.get(now.job());
            // If far more allocations wait than it has slots, these take the slots over.
            if (own != null && own.waiter.allocationCount() <= 2 * own.booking.count()) {
                holders.onPlaced(own, new BookingDraft.Placed(ordinal, now.group()));
            }
        }
        if (!hasFreed) {
            return;
        }
        if (!holders.isEmpty()) {
            holders.onSooner(ordinal);
        }
        budget.onEnd();
        contenders.onEnd();
        if (rivals.hasShares()) {
            contenders.unsettleAll();
        }
        if (job == null || !now.isTerminal() || !job.spec().type().runsToCompletion()) {
            onGrowth();
        }
        if (now.isServerTerminal()
                && (job == null || (job.stopped() && job.spec().type() == JobType.SERVICE))) {
            serviceStopMs = parts.view().logTimeMs();
        }
    }

    /** Brings the schedule up to date with the view, as far as the budget allows. */
    void settle(long nowMs) {
        budget.beginCycle(nowMs, parts.view().nodeCount());
        for (int count = 0; count < DUE_MAX && isAnyDue(nowMs); count++) {
            advance(Objects.requireNonNull(timed.pollFirst()), nowMs);
        }
        hasMoreDue = isAnyDue(nowMs);
        if (mustReorder) {
            contenders.unsettleAll();
        }
        if ((rivals.hasChanges() && !isCopy) || mustReorder) {
            holders.reorder(null);
        }
        rivals.clearChanges();
        mustReorder = false;

        // A search may show that a holder takes no place, or that it does, which calls for another choice.
        do {
            if (!(isTurnOfSearch && rest.hasOpenSearch())) {
                isTurnOfSearch |= contenders.choose(holders, lowestPriority);
            }
            if (isPassDue(nowMs)) {
                pass(nowMs);
            }
        } while (budget.allowsMore() && (contenders.hasBacklog() || isPassDue(nowMs) || contenders.retry()));
    }

    /** Runs a pass and publishes its draft. After a newcomer has got its turn, the pass runs again in the new order. */
    private void pass(long nowMs) {
        SchedulePass.Input input =
                new SchedulePass.Input(parts, rivals, placeCount, lowestPriority, serviceStopMs, nowMs);
        holders.beginPass();
        Candidate newcomer;
        do {
            SchedulePass.Result result = SchedulePass.run(input, holders, budget.limits());
            budget.spend(result.units());
            budget.charge(Extra.GAIN, result.gainUnits());
            holders.publish(result.draft());
            isTurnOfSearch &= !result.hasSearched();
            rest = result.rest();
            newcomer = result.newcomer();
            if (newcomer != null) {
                holders.reorder(newcomer);
            }
        } while (newcomer != null);
    }

    /** Whether a pass has work to do. Allocates nothing. */
    private boolean isPassDue(long nowMs) {
        int newPlaceCount = budget.holdersMax(!holders.changes().nodes.isEmpty());
        if (newPlaceCount != placeCount) {
            placeCount = newPlaceCount;
            holders.mark();
        }
        return holders.isMarked() || rest.isDue(nowMs, budget);
    }

    private boolean isAnyDue(long nowMs) {
        return !timed.isEmpty() && timed.first().nextStageMs() <= nowMs;
    }

    /** Gives the candidate the rights of its wait until {@code nowMs}. It must not be among the {@link #timed}. */
    private void advance(Candidate candidate, long nowMs) {
        if (candidate.nextStageMs() <= nowMs) {
            candidate.isDue = candidate.dueMs <= nowMs;
            candidate.isLongWaitingGang = !candidate.isDue;
            contenders.admit(candidate);
            if (candidate.isDue
                    && candidate.isHolder
                    && !candidate.booking.search().wasDue()) {
                holders.mark(candidate, Urgency.MUST_SEARCH);
            }
        }
        if (candidate.nextStageMs() < Long.MAX_VALUE) {
            timed.add(candidate);
        }
    }

    /** Whether the last {@link #settle} has ended only because its duty cycle has. */
    boolean hasBacklog() {
        return hasMoreDue
                || (budget.isCycleOver() && (contenders.hasBacklog() || rest.hasOpenSearch() || rest.hasOpenGain()));
    }

    /** See {@link JobQueue#nextDeadlineMs}. */
    long nextDeadlineMs() {
        return Math.min(
                rest.deadlineMs(),
                timed.isEmpty() ? Long.MAX_VALUE : timed.first().nextStageMs());
    }

    long spentUnits() {
        return budget.spentUnits();
    }
}
