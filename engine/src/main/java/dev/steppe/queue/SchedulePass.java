package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.queue.BookingDraft.Placed;
import dev.steppe.queue.PlanningBudget.Extra;
import dev.steppe.queue.PlanningBudget.Limits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The function that gives the next schedule, from the calendar, the holders in their order, their previous bookings and
 * a budget. It changes none of them: its {@link Result} is a draft, which the caller publishes.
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
 * <p>A change marks the holders of its node or account, and not one position from which all holders search. The budget
 * pays for only a few searches after each end, and the first holders would always use these up.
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

    private final Input input;
    private final Limits limits;
    private final ScheduleDraft draft;
    private final CalendarChanges changes;
    private final Ahead ahead = new Ahead();
    private long units;
    private long gainUnits;
    private boolean hasOpenSearch;
    private boolean hasOpenGain;
    private boolean hasSearched;
    private long deadlineMs = Long.MAX_VALUE;
    private long renewalMs = Long.MAX_VALUE;

    /**
     * The calendar and the terms of a pass.
     *
     * @param placeCount how many holders may hold nodes, apart from the {@link #SIDE_PLACES}
     * @param lowestPriority the lowest priority that has wanted capacity; nodes are reserved by priority only against a
     *     lower one
     * @param serviceStopMs the log time at which a service was last stopped
     */
    record Input(QueueParts parts, Rivals rivals, int placeCount, int lowestPriority, long serviceStopMs, long nowMs) {
        /** The calendar as the holder sees it beside these reservations. */
        Horizon horizonOf(Holder holder, Booking.Terms terms, UnknownStarts unknown, ReservationDraft reserved) {
            return new Horizon(
                    holder.waiter(), holder.booking(), terms, unknown, reserved, rivals.namespaces(), parts, nowMs);
        }
    }

    /**
     * The next schedule, and its cost.
     *
     * @param newcomer the holder at which the pass has stopped, since it needs a turn before it searches; else null
     * @param units see {@link PlanningBudget}
     * @param gainUnits the part of the units that the allowance of {@link Extra#GAIN} pays for
     */
    record Result(
            ScheduleDraft draft,
            Rest rest,
            @Nullable Candidate newcomer,
            long units,
            long gainUnits,
            boolean hasSearched) {}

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

    /** The holders that the pass has visited. */
    private final class Ahead {
        private final List<Holder> withUnknownStart = new ArrayList<>();
        private final Set<Competitors> withNodes = new HashSet<>(); // look-up only
        private int nodeHolderCount;
        private int awaitingCount;

        boolean isFull() {
            return nodeHolderCount >= Math.min(PlanningBudget.HOLDERS_MAX, input.placeCount + SIDE_PLACES);
        }

        /** A crowd that waits for one pool must not leave the jobs of another without any reservation. */
        boolean leavePlaceFor(Candidate candidate) {
            return candidate.awaitsAccount()
                    ? awaitingCount < AWAITING_MAX
                    : nodeHolderCount < input.placeCount || (!isFull() && !withNodes.contains(candidate.competitors));
        }

        void add(Holder holder) {
            Booking booking = holder.booking();
            awaitingCount += booking.awaitsAccount() ? 1 : 0;
            if (booking.holdsNodes()) {
                nodeHolderCount++;
                withNodes.add(holder.candidate().competitors);
                if (booking.hasUnknownStart()) {
                    withUnknownStart.add(holder);
                }
            }
            renewalMs = Math.min(renewalMs, booking.times().renewalMs());
            deadlineMs = Math.min(deadlineMs, booking.times().expiryMs());
            if (holder.urgency() != Urgency.MUST_SEARCH) {
                deadlineMs = Math.min(deadlineMs, booking.search().expiryMs());
            }
        }
    }

    private SchedulePass(Input input, CalendarChanges changes, Limits limits) {
        this.input = input;
        this.changes = changes;
        this.limits = limits;
        draft = new ScheduleDraft(input.parts, changes);
    }

    /** Drafts new bookings for the holders whose bookings are outdated, as far as the limits allow. */
    static Result run(Input input, Holders holders, Limits limits) {
        SchedulePass pass = new SchedulePass(input, holders.changes().copy(), limits);
        Candidate newcomer = pass.walk(holders.inOrder(), holders.bookedCount());
        Rest rest = new Rest(pass.hasOpenSearch, pass.hasOpenGain, pass.deadlineMs, pass.renewalMs);
        return new Result(pass.draft, rest, newcomer, pass.units, pass.gainUnits, pass.hasSearched);
    }

    /** Returns the {@linkplain Result#newcomer newcomer}, if it meets one. */
    private @Nullable Candidate walk(Iterable<Candidate> holders, int bookedCount) {
        int bookedLeft = bookedCount;
        for (Candidate candidate : holders) {
            if (bookedLeft <= 0 && (ahead.isFull() || (hasOpenSearch && !limits.allowsMore(units)))) {
                break;
            }
            bookedLeft -= candidate.booking.hasSearched() ? 1 : 0;
            if (!ahead.leavePlaceFor(candidate)) {
                if (candidate.booking.holdsAnything()) {
                    draft.book(candidate, Booking.none(candidate.booking.precedence()), Urgency.MUST_SEARCH);
                }
                continue;
            }
            Holder holder = candidate.booking.hasSearched() ? follow(draft.of(candidate)) : draft.of(candidate);
            if (isBehindAccount(holder)) {
                draft.release(candidate);
                draft.findings.add(new Finding.BehindAccount(candidate));
            } else if (!maySearch(holder)) {
                ahead.add(holder);
            } else if (holder.booking().precedence().turn() == Candidate.LAST_TURN) {
                return candidate;
            } else {
                search(holder);
            }
        }
        changes.clearCalendar();
        return null;
    }

    /** The holder with the present times of its slots, and with the urgency of a search. */
    private Holder follow(Holder holder) {
        Candidate candidate = holder.candidate();
        JobKey job = candidate.waiter.job;
        Booking before = holder.booking();
        boolean isExpired = input.nowMs
                >= Math.min(before.times().expiryMs(), before.times().renewalMs());
        boolean isNarrowed = before.awaitsAccount() && !changes.narrowed.isEmpty();
        List<Placed> placed = changes.placed.getOrDefault(job, List.of());
        if (changes.marked.contains(job) || isExpired || isNarrowed || !placed.isEmpty() || hasChangedAccount(holder)) {
            BitSet changed = before.awaitsAccount() ? changes.narrowed : changes.nodes;
            BookingDraft times = new BookingDraft(horizonOf(holder));
            Booking next = times.follow(placed, isExpired ? _ -> true : changed::get, changes.busier::get);
            units += times.units();
            draft.book(candidate, next, holder.urgency().max(times.urgency()));
            changes.forget(job);
            if (before.awaitsAccount() != next.awaitsAccount()) {
                draft.findings.add(new Finding.Booked(candidate));
            }
        }
        if (input.nowMs >= before.search().expiryMs() || before.search().barredBy() > ahead.withUnknownStart.size()) {
            draft.urge(candidate, Urgency.MUST_SEARCH);
        } else if (draft.of(candidate).urgency() == Urgency.NONE) {
            draft.urge(candidate, urgencyOfChanges(draft.of(candidate)));
        }
        return draft.of(candidate);
    }

    private Horizon horizonOf(Holder holder) {
        return input.horizonOf(holder, holder.booking().terms(), UnknownStarts.NONE, draft.reserved);
    }

    private boolean hasChangedAccount(Holder holder) {
        List<Account> accounts = holder.candidate().line.accounts;
        for (int i = 0; !changes.accounts.isEmpty() && i < accounts.size(); i++) {
            if (changes.accounts.contains(accounts.get(i))) {
                return holder.booking().holdsAnything();
            }
        }
        return false;
    }

    private Urgency urgencyOfChanges(Holder holder) {
        Booking booking = holder.booking();
        if (booking.awaitsAccount()) {
            // A job that no node will take must keep neither an account nor its place among the holders.
            IntPredicate isLost = ordinal -> booking.on(ordinal) != null
                    && (!Gains.suits(ordinal, holder.waiter(), input.parts)
                            || Gains.lacksPartsOn(ordinal, horizonOf(holder)));
            return anyOf(changes.narrowed, isLost) ? Urgency.MUST_SEARCH : Urgency.NONE;
        }
        boolean isBarred = booking.search().barredBy() > 0;
        if (booking.count() == 0 && (!changes.narrowed.isEmpty() || (changes.hasGrown && !isBarred))) {
            return Urgency.MAY_GAIN;
        }
        if ((booking.count() == 0 && !isBarred) || (changes.sooner.isEmpty() && changes.busier.isEmpty())) {
            return Urgency.NONE;
        }
        Horizon horizon = horizonOf(holder);
        boolean mayGain = !limits.allowsMore(units)
                || anyOf(changes.sooner, ordinal -> Gains.mayGainFromSooner(ordinal, horizon))
                || anyOf(changes.busier, ordinal -> Gains.mayGainFromBusier(ordinal, horizon))
                || (Gains.awaitsHold(horizon)
                        && anyOf(changes.sooner, ordinal -> Gains.awaitsOnlyRunningWork(ordinal, horizon)));
        return mayGain ? Urgency.MAY_GAIN : Urgency.NONE;
    }

    private boolean anyOf(BitSet nodes, IntPredicate test) {
        for (int ordinal = nodes.nextSetBit(0); ordinal >= 0; ordinal = nodes.nextSetBit(ordinal + 1)) {
            units += 1 + input.parts.view().liveCountOn(ordinal) / 4;
            if (test.test(ordinal)) {
                return true;
            }
        }
        return false;
    }

    /** One waiting holder keeps later jobs from an account; more would only cost searches. */
    private boolean isBehindAccount(Holder holder) {
        return (holder.urgency() == Urgency.MUST_SEARCH || holder.booking().awaitsAccount())
                && holder.candidate().awaitedAccount(holder.booking().precedence(), draft.reserved::of) != null;
    }

    /** The planner of a woken job is about to change what it needs. */
    private boolean maySearch(Holder holder) {
        if (holder.urgency() == Urgency.NONE || (holder.urgency() == Urgency.MAY_GAIN && holder.waiter().isWoken)) {
            return false;
        }
        boolean isRequired = holder.urgency() == Urgency.MUST_SEARCH;
        boolean isAllowed = isRequired ? limits.allowsMore(units) : limits.allowsGain(units, gainUnits);
        hasOpenSearch |= isRequired && !isAllowed;
        hasOpenGain |= !isRequired && !isAllowed;
        return isAllowed;
    }

    /** Books the best slots. Releases the holder if nothing can come free for it, whatever the jobs ahead hold. */
    private void search(Holder holder) {
        Candidate candidate = holder.candidate();
        Booking before = holder.booking();
        ReservationPlanner planner = new ReservationPlanner(holder, draft.reserved, input);
        Booking next = planner.search(ahead.withUnknownStart);
        hasSearched = true;
        units += planner.units();
        gainUnits += holder.urgency() == Urgency.MAY_GAIN && gainUnits < limits.gainUnits() ? planner.units() : 0;
        if (next == null) {
            draft.release(candidate);
            draft.findings.add(new Finding.Unplaceable(candidate, planner.units()));
            return;
        }
        draft.book(candidate, next, Urgency.NONE);
        changes.forget(candidate.waiter.job);
        if (!before.hasSearched()
                || before.awaitsAccount() != next.awaitsAccount()
                || before.holdsNodes() != next.holdsNodes()) {
            draft.findings.add(new Finding.Booked(candidate));
        }
        ahead.add(draft.of(candidate));
    }
}
