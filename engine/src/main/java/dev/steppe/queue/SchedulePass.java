package dev.steppe.queue;

import dev.steppe.queue.PlanningBudget.Extra;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next schedule from the calendar, the holders, their previous bookings and a budget. Used once, so
 * nothing but the bookings and its {@link Rest} outlives a pass.
 *
 * <p><b>The rules.</b> The holders have a total order: by priority, by {@linkplain Turns turn}, then by position. The
 * pass visits them in that order, and a holder sees only the bookings of the holders before it. So no holder waits for
 * a later one, and one pass is enough. At each holder:
 *
 * <ol>
 *   <li>If one of its nodes or accounts has changed, its slots get their present times ({@link BookingDraft}).
 *   <li>If it has lost its slots, or a changed node may be better ({@link Gains}), it searches for the slots that are
 *       free soonest, and prefers its own ({@link ReservationPlanner}). A search that the budget does not pay for is
 *       left to a later pass, and the booking holds meanwhile.
 *   <li>Each claim that has changed counts as a change for the holders behind it.
 * </ol>
 *
 * <p><b>Example.</b> Gang A holds nodes 1 and 2 for 10:00, and job B behind it holds node 3 for 11:00. Node 3 comes
 * free at 8:00. The pass finds that it is better for A than node 2, so A searches, and holds nodes 1 and 3 for 9:00.
 * That changes nodes 2 and 3. B would now follow A on node 3, so B searches, and holds node 2 for 10:00.
 */
final class SchedulePass {
    /** Behind the holders that the budget pays for, the first of so many further competitors holds nodes. */
    private static final int SIDE_PLACES = 16;

    /** So many holders may await accounts. */
    private static final int AWAITING_MAX = 1_024;

    private final QueueParts parts;
    private final ReservationPlanner planner;
    private final PlanningBudget budget;
    private final Listener listener;
    private final Holders holders;
    private final CalendarChanges changes;
    private final int placeCount;
    private boolean hasOpenSearch;
    private boolean hasOpenGain;
    private boolean hasSearched;
    private long deadlineMs;
    private long renewalMs;

    /** Learns what a pass has found out about a holder, since that may call for other holders. */
    interface Listener {
        /** The holder has its first booking, or one that leaves another number of places to its competitors. */
        void onBooked(Candidate holder);

        /** The candidate is no holder any more, since nothing can come free for it. Its search has cost so much. */
        void onUnplaceable(Candidate candidate, long units);

        /** The candidate is no holder any more, since a holder ahead awaits its account. */
        void onBehindAccount(Candidate candidate);
    }

    /**
     * What a pass leaves to later passes.
     *
     * @param hasOpenSearch whether the budget has not paid for the search of a holder that needs one
     * @param hasOpenGain whether it has not paid for the search of a holder that may only gain
     * @param deadlineMs the first log time at which a booking expires
     * @param renewalMs see {@link Schedule#renewalMs}
     */
    record Rest(boolean hasOpenSearch, boolean hasOpenGain, long deadlineMs, long renewalMs) {
        static final Rest NONE = new Rest(false, false, Long.MAX_VALUE, Long.MAX_VALUE);

        /** Whether a further pass has work that the budget allows, even if nothing has changed. */
        boolean isDue(long nowMs, PlanningBudget budget) {
            return nowMs >= Math.min(deadlineMs, renewalMs)
                    || (hasOpenSearch && budget.allowsMore())
                    || (hasOpenGain && budget.allows(Extra.GAIN));
        }
    }

    /** The holders that one walk has passed. */
    private final class Ahead {
        private final List<Candidate> withUnknownStart = new ArrayList<>();
        private final Set<Competitors> withNodes = new HashSet<>(); // look-up only
        private int nodeHolderCount;
        private int awaitingCount;

        boolean isFull() {
            return nodeHolderCount >= Math.min(PlanningBudget.HOLDERS_MAX, placeCount + SIDE_PLACES);
        }

        /** A crowd that waits for one pool must not leave the jobs of another without any reservation. */
        boolean leavePlaceFor(Candidate holder) {
            return holder.awaitsAccount()
                    ? awaitingCount < AWAITING_MAX
                    : nodeHolderCount < placeCount || (!isFull() && !withNodes.contains(holder.competitors));
        }

        void add(Candidate holder) {
            awaitingCount += holder.booking.awaitsAccount() ? 1 : 0;
            if (holder.booking.holdsNodes()) {
                nodeHolderCount++;
                withNodes.add(holder.competitors);
                if (holder.booking.hasUnknownStart()) {
                    withUnknownStart.add(holder);
                }
            }
        }
    }

    /** {@code placeCount}: how many holders may hold nodes, apart from the {@link #SIDE_PLACES}. */
    SchedulePass(Holders holders, ReservationPlanner planner, Listener listener, int placeCount) {
        this.holders = holders;
        this.planner = planner;
        this.listener = listener;
        this.placeCount = placeCount;
        changes = holders.changes();
        parts = planner.parts();
        budget = planner.budget();
    }

    /** Replaces the bookings that are outdated, as far as the budget allows. */
    Rest run(long nowMs) {
        holders.beginPass();
        for (Candidate newcomer = walk(nowMs); newcomer != null; newcomer = walk(nowMs)) {
            holders.reorder(newcomer);
        }
        changes.clear();
        return new Rest(hasOpenSearch, hasOpenGain, deadlineMs, renewalMs);
    }

    /** Whether the budget has paid for any search in {@link #run}. */
    boolean hasSearched() {
        return hasSearched;
    }

    /** Returns a holder that needs a turn before it searches; the walk then begins again in the new order. */
    private @Nullable Candidate walk(long nowMs) {
        Ahead ahead = new Ahead();
        int bookedLeft = holders.bookedCount();
        hasOpenSearch = false;
        hasOpenGain = false;
        deadlineMs = Long.MAX_VALUE;
        renewalMs = Long.MAX_VALUE;
        for (Iterator<Candidate> each = holders.iterator(); each.hasNext(); ) {
            if (bookedLeft <= 0 && (ahead.isFull() || (hasOpenSearch && !budget.allowsMore()))) {
                break;
            }
            Candidate holder = each.next();
            bookedLeft -= holder.booking.hasSearched() ? 1 : 0;
            if (!ahead.leavePlaceFor(holder)) {
                if (holder.holdsAnything()) {
                    holder.urgency = Urgency.MUST_SEARCH;
                    holders.publish(holder, Booking.none(holder.booking.precedence()));
                }
                continue;
            }
            if (holder.booking.hasSearched()) {
                follow(holder, ahead, nowMs);
            }
            if (isBehindAccount(holder)) {
                each.remove();
                holders.release(holder);
                listener.onBehindAccount(holder);
                continue;
            }
            if (maySearch(holder)) {
                if (holder.booking.precedence().turn() == Candidate.LAST_TURN) {
                    return holder;
                }
                long before = budget.spentUnits();
                if (!search(holder, ahead, nowMs)) {
                    each.remove();
                    holders.release(holder);
                    listener.onUnplaceable(holder, budget.spentUnits() - before);
                    continue;
                }
            }
            ahead.add(holder);
            renewalMs = Math.min(renewalMs, holder.booking.times().renewalMs());
            deadlineMs = Math.min(deadlineMs, holder.booking.times().expiryMs());
            if (holder.urgency != Urgency.MUST_SEARCH) {
                deadlineMs = Math.min(deadlineMs, holder.booking.search().expiryMs());
            }
        }
        return null;
    }

    /** Brings the booking up to date, and notes whether the holder should search. */
    private void follow(Candidate holder, Ahead ahead, long nowMs) {
        Booking before = holder.booking;
        boolean isExpired =
                nowMs >= Math.min(before.times().expiryMs(), before.times().renewalMs());
        boolean isNarrowed = before.awaitsAccount() && !changes.narrowed.isEmpty();
        if (holder.isMarked || isExpired || isNarrowed || !holder.placed.isEmpty() || hasChangedAccount(holder)) {
            BitSet changed = before.awaitsAccount() ? changes.narrowed : changes.nodes;
            BookingDraft draft = new BookingDraft(planner.horizonOf(holder, nowMs));
            holders.publish(
                    holder, draft.follow(holder.placed, isExpired ? _ -> true : changed::get, changes.busier::get));
            budget.spend(draft.units());
            holder.urgency = holder.urgency.max(draft.urgency());
            holder.placed.clear();
            holder.isMarked = false;
            if (before.awaitsAccount() != holder.booking.awaitsAccount()) {
                listener.onBooked(holder);
            }
        }
        if (nowMs >= before.search().expiryMs() || before.search().barredBy() > ahead.withUnknownStart.size()) {
            holder.urgency = Urgency.MUST_SEARCH;
        } else if (holder.urgency == Urgency.NONE) {
            holder.urgency = urgencyOfChanges(holder, nowMs);
        }
    }

    private boolean hasChangedAccount(Candidate holder) {
        for (int i = 0; !changes.accounts.isEmpty() && i < holder.line.accounts.size(); i++) {
            if (changes.accounts.contains(holder.line.accounts.get(i))) {
                return holder.holdsAnything();
            }
        }
        return false;
    }

    private Urgency urgencyOfChanges(Candidate holder, long nowMs) {
        Booking booking = holder.booking;
        if (booking.awaitsAccount()) {
            // A job that no node will take must keep neither an account nor its place among the holders.
            IntPredicate isLost = ordinal -> booking.on(ordinal) != null
                    && (!Gains.suits(ordinal, holder.waiter, parts)
                            || Gains.lacksPartsOn(ordinal, planner.horizonOf(holder, nowMs)));
            return anyOf(changes.narrowed, isLost) ? Urgency.MUST_SEARCH : Urgency.NONE;
        }
        boolean isBarred = booking.search().barredBy() > 0;
        if (booking.count() == 0 && (!changes.narrowed.isEmpty() || (changes.hasGrown && !isBarred))) {
            return Urgency.MAY_GAIN;
        }
        if ((booking.count() == 0 && !isBarred) || (changes.sooner.isEmpty() && changes.busier.isEmpty())) {
            return Urgency.NONE;
        }
        Horizon horizon = planner.horizonOf(holder, nowMs);
        boolean mayGain = !budget.allowsMore()
                || anyOf(changes.sooner, ordinal -> Gains.mayGainFromSooner(ordinal, horizon))
                || anyOf(changes.busier, ordinal -> Gains.mayGainFromBusier(ordinal, horizon));
        return mayGain ? Urgency.MAY_GAIN : Urgency.NONE;
    }

    private boolean anyOf(BitSet nodes, IntPredicate test) {
        for (int ordinal = nodes.nextSetBit(0); ordinal >= 0; ordinal = nodes.nextSetBit(ordinal + 1)) {
            budget.spend(1 + parts.view().liveCountOn(ordinal) / 4);
            if (test.test(ordinal)) {
                return true;
            }
        }
        return false;
    }

    /** One waiting holder keeps later jobs from an account; more would only cost searches. */
    private static boolean isBehindAccount(Candidate holder) {
        return (holder.urgency == Urgency.MUST_SEARCH || holder.booking.awaitsAccount())
                && HolderChoice.awaitedAccountOf(holder) != null;
    }

    /** The planner of a woken job is about to change what it needs. */
    private boolean maySearch(Candidate holder) {
        if (holder.urgency == Urgency.NONE || (holder.urgency == Urgency.MAY_GAIN && holder.waiter.isWoken)) {
            return false;
        }
        boolean isRequired = holder.urgency == Urgency.MUST_SEARCH;
        boolean isAllowed = isRequired ? budget.allowsMore() : budget.allows(Extra.GAIN);
        hasOpenSearch |= isRequired && !isAllowed;
        hasOpenGain |= !isRequired && !isAllowed;
        return isAllowed;
    }

    /** Returns false if nothing can come free for the holder, whatever the jobs ahead hold. */
    private boolean search(Candidate holder, Ahead ahead, long nowMs) {
        Booking before = holder.booking;
        long unitsBefore = budget.spentUnits();
        Booking next = planner.search(holder, ahead.withUnknownStart, nowMs);
        hasSearched = true;
        if (holder.urgency == Urgency.MAY_GAIN) {
            budget.charge(Extra.GAIN, budget.spentUnits() - unitsBefore);
        }
        if (next == null) {
            return false;
        }
        holders.publish(holder, next);
        holder.urgency = Urgency.NONE;
        holder.isMarked = false;
        holder.placed.clear();
        holder.waiter.hasTurn = parts.shares() != null;
        if (!before.hasSearched()
                || before.awaitsAccount() != next.awaitsAccount()
                || before.holdsNodes() != next.holdsNodes()) {
            listener.onBooked(holder);
        }
        return true;
    }
}
