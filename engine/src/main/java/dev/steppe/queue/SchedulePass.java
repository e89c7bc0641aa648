package dev.steppe.queue;

import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.model.job.JobKey;
import dev.steppe.queue.PlanningBudget.Extra;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next schedule from the calendar, the holders, their previous bookings and a budget. Owned by
 * {@link ReservationTracker}.
 *
 * <p><b>The rules.</b> The holders have a total order: by priority, by {@linkplain Turns turn}, then by position. The
 * pass visits them in that order, and a holder sees only the bookings of those before it. So no holder waits for a
 * later one, and one pass is enough. At each holder:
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
    private final Turns turns;
    private final PlanningBudget budget;
    private final Listener listener;
    private final TreeSet<Candidate> holders =
            new TreeSet<>(Comparator.comparing(holder -> holder.booking.precedence(), Precedence.ORDER));
    /** The holders that have searched; look-up only. */
    private final Map<JobKey, Candidate> booked = new HashMap<>();

    private final Changes changes = new Changes();
    private @Nullable List<Booking> bookings; // null after a change
    private boolean isMarked;
    private boolean hasOpenSearch;
    private boolean hasOpenGain;
    private int placeCount;
    private long deadlineMs = Long.MAX_VALUE;
    private long renewalMs = Long.MAX_VALUE;

    /** Who chooses the holders. */
    interface Listener {
        /** The holder has its first booking, or one that leaves another number of places to its competitors. */
        void onBooked(Candidate holder);

        /** The candidate is no holder any more, since nothing can come free for it. Its search has cost so much. */
        void onUnplaceable(Candidate candidate, long units);

        /** The candidate is no holder any more, since a holder ahead awaits its account. */
        void onBehindAccount(Candidate candidate);

        /** A holder has stopped waiting for room in the account. */
        void onEndOfWait(Account account);
    }

    /** What has changed since the last pass, and by that pass so far. */
    private static final class Changes {
        private final BitSet nodes = new BitSet();
        /** Nodes that may be free sooner than before. */
        private final BitSet sooner = new BitSet();
        /** Nodes with a new allocation. */
        private final BitSet busier = new BitSet();
        /** Nodes that may have less than before when all batch work has ended. */
        private final BitSet narrowed = new BitSet();

        private final Set<Account> accounts = new HashSet<>(); // look-up only
        /** Whether a holder that has found nothing may find something now. */
        private boolean hasGrown;

        void truncate(int nodeCount) {
            for (BitSet ordinals : List.of(nodes, sooner, busier, narrowed)) {
                ordinals.clear(nodeCount, Math.max(nodeCount, ordinals.length()));
            }
        }

        void clear() {
            nodes.clear();
            sooner.clear();
            busier.clear();
            narrowed.clear();
            accounts.clear();
            hasGrown = false;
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

    SchedulePass(QueueParts parts, ReservationPlanner planner, Turns turns, PlanningBudget budget, Listener listener) {
        this.parts = parts;
        this.planner = planner;
        this.turns = turns;
        this.budget = budget;
        this.listener = listener;
    }

    /** The candidate becomes a holder, which searches in the next pass. */
    void add(Candidate candidate) {
        candidate.isHolder = true;
        holders.add(candidate);
        mark(candidate, Urgency.MUST_SEARCH);
    }

    /** The candidate becomes a holder with the booking of another queue, which has no claims yet. */
    void resume(Candidate candidate, Booking booking, Urgency urgency) {
        candidate.booking = booking;
        candidate.isHolder = true;
        candidate.isMarked = true;
        candidate.urgency = urgency;
        candidate.waiter.hasTurn = parts.shares() != null;
        holders.add(candidate);
        booked.put(candidate.waiter.job, candidate);
        booking.nodes().forEach(node -> changes.nodes.set(node.ordinal()));
        isMarked = true;
    }

    /** The candidate gives back all that it holds, and is no holder any more. */
    void remove(Candidate candidate) {
        if (candidate.isHolder) {
            holders.remove(candidate);
            release(candidate);
        }
    }

    private void release(Candidate candidate) {
        publish(candidate, Booking.none(candidate.withoutTurn(parts.shares() != null)));
        candidate.isHolder = false;
        candidate.waiter.hasTurn = false;
        candidate.urgency = Urgency.MUST_SEARCH;
        candidate.placed.clear();
        isMarked = true; // Its place is free.
    }

    boolean isEmpty() {
        return holders.isEmpty();
    }

    /** The holder should search. */
    void mark(Candidate holder, Urgency urgency) {
        holder.urgency = holder.urgency.max(urgency);
        isMarked = true;
    }

    /** The node is new, or has changed. */
    void onNode(int ordinal) {
        for (Reservation reservation : parts.claims().reservationsOn(ordinal)) {
            Candidate holder = holderOf(reservation);
            if (holder.booking.search().isNodeAway() || !Gains.suits(ordinal, holder.waiter, parts)) {
                mark(holder, Urgency.MUST_SEARCH);
            }
        }
        changes.narrowed.set(ordinal);
        onSooner(ordinal);
    }

    /** These ordinals mean other nodes in the current view, or none. A holder keeps the nodes that still exist. */
    void onRenumbering(BitSet ordinals) {
        for (Candidate holder : holders) {
            if (holder.booking.nodes().stream().anyMatch(node -> ordinals.get(node.ordinal()))
                    || holder.placed.stream().anyMatch(placed -> ordinals.get(placed.ordinal()))) {
                publish(holder, holder.booking.carriedInto(parts.view()));
                holder.booking.nodes().forEach(node -> changes.nodes.set(node.ordinal()));
                holder.placed.removeIf(placed -> ordinals.get(placed.ordinal()));
                holder.isMarked = true;
                mark(holder, Urgency.MUST_SEARCH);
            }
        }
        changes.truncate(parts.view().nodeCount());
    }

    /** An allocation of the node has freed something, or has another end. */
    void onSooner(int ordinal) {
        changes.sooner.set(ordinal);
        markHoldersOn(ordinal);
        isMarked = true;
    }

    /** The node has a new allocation, which {@code isLasting} if it is no batch work. */
    void onBusier(int ordinal, boolean isLasting) {
        changes.busier.set(ordinal);
        changes.narrowed.set(ordinal, isLasting || changes.narrowed.get(ordinal));
        markHoldersOn(ordinal);
        isMarked = true;
    }

    /** There may be more than before when all batch work has ended. */
    void onGrowth() {
        changes.hasGrown = true;
        isMarked = true;
    }

    /** A job of a new lowest priority wants capacity, against which holders may have to reserve otherwise. */
    void onLowerPriority() {
        holders.stream()
                .filter(holder -> holder.booking.search().barredBy() > 0)
                .forEach(holder -> mark(holder, Urgency.MUST_SEARCH));
    }

    private void markHoldersOn(int ordinal) {
        changes.nodes.set(ordinal);
        List<Reservation> reservations = parts.claims().reservationsOn(ordinal);
        for (int i = 0; i < reservations.size(); i++) {
            holderOf(reservations.get(i)).isMarked = true;
        }
    }

    private Candidate holderOf(Reservation reservation) {
        return Objects.requireNonNull(booked.get(reservation.precedence().job()));
    }

    /** Gives the holders their turns, after a change of the shares, or for a {@code newcomer}. */
    void reorder(@Nullable Candidate newcomer) {
        List<Candidate> ordered = new ArrayList<>();
        for (Candidate holder : holders) {
            if (holder.booking.precedence().turn() != Candidate.LAST_TURN || holder.equals(newcomer)) {
                ordered.add(holder);
            }
        }
        List<Precedence> precedences = turns.of(ordered);
        budget.spend(5L * ordered.size());
        for (int i = 0; i < ordered.size(); i++) {
            Candidate holder = ordered.get(i);
            Precedence before = holder.booking.precedence();
            if (!precedences.get(i).equals(before)) {
                holders.remove(holder);
                publish(holder, holder.booking.with(precedences.get(i)));
                holders.add(holder);
                holder.isMarked = true;
                mark(holder, precedences.get(i).turn() < before.turn() ? Urgency.MAY_GAIN : Urgency.NONE);
            }
        }
    }

    /** Whether a pass has anything to do that the budget allows. Allocates nothing. */
    boolean isDue(long nowMs) {
        takeChangedAccounts();
        int newPlaceCount = budget.holdersMax(!changes.nodes.isEmpty());
        isMarked |=
                newPlaceCount != placeCount || nowMs >= Math.min(deadlineMs, renewalMs) || !changes.accounts.isEmpty();
        placeCount = newPlaceCount;
        return isMarked || (hasOpenSearch && budget.allowsMore()) || (hasOpenGain && budget.allows(Extra.GAIN));
    }

    /** Whether a search was left for lack of budget. */
    boolean hasBacklog() {
        return hasOpenSearch || hasOpenGain;
    }

    /** The first log time at which a booking expires, apart from {@link Schedule#renewalMs}. */
    long deadlineMs() {
        return deadlineMs;
    }

    /** Makes one pass. */
    void run(long nowMs) {
        isMarked = false;
        for (Candidate newcomer = walk(nowMs); newcomer != null; newcomer = walk(nowMs)) {
            reorder(newcomer);
        }
        changes.clear();
    }

    /** Returns a holder that needs a turn before it searches; the walk then begins again in the new order. */
    private @Nullable Candidate walk(long nowMs) {
        Ahead ahead = new Ahead();
        int bookedLeft = booked.size();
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
                    publish(holder, Booking.none(holder.booking.precedence()));
                }
                continue;
            }
            if (holder.booking.hasSearched()) {
                follow(holder, ahead, nowMs);
            }
            if (isBehindAccount(holder)) {
                each.remove();
                release(holder);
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
                    release(holder);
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
            publish(holder, draft.follow(holder.placed, isExpired ? _ -> true : changed::get, changes.busier::get));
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
        if (holder.urgency == Urgency.MAY_GAIN) {
            budget.charge(Extra.GAIN, budget.spentUnits() - unitsBefore);
        }
        if (next == null) {
            return false;
        }
        publish(holder, next);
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

    /** Replaces the holder's claims, and marks what that changes for the others. */
    private void publish(Candidate holder, Booking next) {
        Booking before = holder.booking;
        JobKey job = holder.waiter.job;
        holder.booking = next;
        bookings = null;
        booked.put(job, holder);
        int from = 0;
        for (NodeBooking node : next.nodes()) {
            for (; from < before.nodes().size() && before.nodes().get(from).ordinal() < node.ordinal(); from++) {
                claim(job, before.nodes().get(from), before.nodes().get(from).claim(), null);
            }
            boolean wasThere =
                    from < before.nodes().size() && before.nodes().get(from).ordinal() == node.ordinal();
            claim(job, node, wasThere ? before.nodes().get(from++).claim() : null, node.claim());
        }
        for (NodeBooking node : before.nodes().subList(from, before.nodes().size())) {
            claim(job, node, node.claim(), null);
        }
        if (!next.hasSearched()) {
            booked.remove(job);
        }

        List<AccountBooking.Part> claims = next.accounts().parts();
        for (int i = 0; i < holder.line.accounts.size(); i++) {
            AccountBooking.Part part = claims.isEmpty() ? null : claims.get(i);
            holder.line
                    .accounts
                    .get(i)
                    .reserve(holder.waiter, part == null ? null : Account.Reserved.of(holder.waiter, part));
        }
        takeChangedAccounts();
        if (before.count() > 0 && next.count() == 0) {
            onGivenBack(holder);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Most claims of a booking are those of the previous one.
    private void claim(JobKey job, NodeBooking node, @Nullable Reservation before, @Nullable Reservation next) {
        if (before == next || Objects.equals(before, next)) {
            return;
        }
        parts.claims().reserve(node.ordinal(), job, next);
        markHoldersOn(node.ordinal());
        if (before != null
                && (next == null
                        || !next.amounts().includes(before.amounts())
                        || next.span().endMs() < before.span().endMs())) {
            changes.sooner.set(node.ordinal());
        }
    }

    /**
     * Holders that have found nothing have waited for this. The next competitor must not miss it for lack of budget.
     */
    private void onGivenBack(Candidate giver) {
        changes.hasGrown = true;
        for (Candidate holder : giver.competitors.holders) {
            if (holder.isHolder && !holder.holdsAnything() && !holder.equals(giver)) {
                mark(holder, Urgency.MUST_SEARCH);
                break;
            }
        }
    }

    private void takeChangedAccounts() {
        Accounts accounts = parts.accounts();
        for (Account account = accounts.takeReservable(); account != null; account = accounts.takeReservable()) {
            changes.accounts.add(account);
            if (account.takeEndOfWait()) {
                listener.onEndOfWait(account);
            }
        }
    }

    boolean hasNewBookings() {
        return bookings == null;
    }

    /** The bookings in their order; never written again. */
    List<Booking> bookings() {
        if (bookings == null) {
            List<Booking> all = new ArrayList<>(booked.size());
            for (Iterator<Candidate> each = holders.iterator(); all.size() < booked.size(); ) {
                Booking booking = each.next().booking;
                if (booking.hasSearched()) {
                    all.add(booking);
                }
            }
            bookings = all;
        }
        return bookings;
    }
}
