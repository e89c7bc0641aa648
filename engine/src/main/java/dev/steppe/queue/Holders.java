package dev.steppe.queue;

import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The few waiters that reserve, in their total order, with their bookings and the changes that the next
 * {@link SchedulePass} has to see. An event only marks the holders and nodes that it concerns. Replacing a booking
 * writes its claims, and marks the holders that these concern. Owned by {@link ReservationTracker}.
 */
final class Holders implements Iterable<Candidate> {
    private final QueueParts parts;
    private final Turns turns;
    private final PlanningBudget budget;
    private final Consumer<Account> endsOfWaits;
    private final TreeSet<Candidate> holders =
            new TreeSet<>(Comparator.comparing(holder -> holder.booking.precedence(), Precedence.ORDER));
    /** The holders that have searched; look-up only. */
    private final Map<JobKey, Candidate> booked = new HashMap<>();

    private final CalendarChanges changes = new CalendarChanges();
    private @Nullable List<Booking> bookings; // null after a change
    private boolean isMarked;

    /** {@code endsOfWaits} receives each account in which a holder has stopped waiting for room. */
    Holders(QueueParts parts, Turns turns, PlanningBudget budget, Consumer<Account> endsOfWaits) {
        this.parts = parts;
        this.turns = turns;
        this.budget = budget;
        this.endsOfWaits = endsOfWaits;
    }

    /** Visits the holders in their order. After the iterator has removed a holder, call {@link #release}. */
    @Override
    public Iterator<Candidate> iterator() {
        return holders.iterator();
    }

    /** How many holders have searched. */
    int bookedCount() {
        return booked.size();
    }

    CalendarChanges changes() {
        return changes;
    }

    /** Whether anything was marked since {@link #beginPass}. Allocates nothing. */
    boolean isMarked() {
        takeChangedAccounts();
        return isMarked || !changes.accounts.isEmpty();
    }

    /** The next pass is due, although nothing has changed. */
    void mark() {
        isMarked = true;
    }

    /** A pass begins, which sees all marks so far. */
    void beginPass() {
        isMarked = false;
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

    /** Gives back all that the candidate holds, after it has left the order. */
    void release(Candidate candidate) {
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

    /** The room holds on the node have changed. Each holder of the node that they bind has to search again. */
    void onRoomHold(int ordinal) {
        for (Reservation reservation : parts.claims().reservationsOn(ordinal)) {
            Candidate holder = holderOf(reservation);
            if (!parts.holdsAgainst(holder.waiter, Purpose.RESERVATION, ordinal).isEmpty()) {
                mark(holder, Urgency.MUST_SEARCH);
            }
        }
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

    /** There may be more room than before when all batch work has ended. */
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

    /** Replaces the holder's claims, and marks what that changes for the others. */
    void publish(Candidate holder, Booking next) {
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
     * A holder has given back all its slots, which holders without slots may use. The first such competitor must
     * search, so that it does not miss the room for lack of budget.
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
                endsOfWaits.accept(account);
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
