package dev.steppe.queue;

import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.model.job.JobKey;
import dev.steppe.queue.BookingDraft.Placed;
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
 * The few waiters that reserve, in their total order, with their published bookings and the changes that the next
 * {@link SchedulePass} has to see. An event only marks the holders and nodes that it concerns. Bookings and claims
 * change only in {@link #publish}. Owned by {@link ReservationTracker}.
 */
final class Holders {
    private final QueueParts parts;
    private final Turns turns;
    private final PlanningBudget budget;
    private final Consumer<Finding> findings;
    private final TreeSet<Candidate> holders =
            new TreeSet<>(Comparator.comparing(holder -> holder.booking.precedence(), Precedence.ORDER));
    /** The holders that have searched; look-up only. */
    private final Map<JobKey, Candidate> booked = new HashMap<>();

    private CalendarChanges changes = new CalendarChanges();
    private @Nullable List<Booking> bookings; // null after a change
    private boolean isMarked;

    /** {@code findings} receives the findings of each published draft. */
    Holders(QueueParts parts, Turns turns, PlanningBudget budget, Consumer<Finding> findings) {
        this.parts = parts;
        this.turns = turns;
        this.budget = budget;
        this.findings = findings;
    }

    /** The holders in their order; read-only. */
    Iterable<Candidate> inOrder() {
        return holders;
    }

    /** How many holders have searched. */
    int bookedCount() {
        return booked.size();
    }

    /** Read-only. */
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
        changes.marked.add(candidate.waiter.job);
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
            ScheduleDraft draft = new ScheduleDraft(parts, changes);
            draft.release(candidate);
            publish(draft);
        }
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
        ScheduleDraft draft = new ScheduleDraft(parts, changes);
        for (Candidate holder : holders) {
            List<Placed> placed = changes.placed.get(holder.waiter.job);
            boolean hasLostPlaced = placed != null && placed.removeIf(each -> ordinals.get(each.ordinal()));
            if (hasLostPlaced || holder.booking.nodes().stream().anyMatch(node -> ordinals.get(node.ordinal()))) {
                Booking carried = holder.booking.carriedInto(parts.view());
                draft.book(holder, carried, Urgency.MUST_SEARCH);
                carried.nodes().forEach(node -> changes.nodes.set(node.ordinal()));
                changes.marked.add(holder.waiter.job);
                isMarked = true;
            }
        }
        publish(draft);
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

    /** The holder has placed an allocation, which uses up one of its slots. */
    void onPlaced(Candidate holder, Placed placed) {
        changes.placed
                .computeIfAbsent(holder.waiter.job, _ -> new ArrayList<>())
                .add(placed);
    }

    /** How many allocations the holder has placed since its booking. */
    int placedCount(Candidate holder) {
        return changes.placed.getOrDefault(holder.waiter.job, List.of()).size();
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

    /** Only one namespace still has waiters of this priority, so its share no longer limits what they reserve. */
    void onRivalsGone(int priority) {
        for (Candidate holder : holders) {
            Booking.Search search = holder.booking.search();
            if (holder.waiter.position.priority() == priority && search.foundCount() < search.wantedCount()) {
                mark(holder, Urgency.MAY_GAIN);
            }
        }
    }

    private void markHoldersOn(int ordinal) {
        changes.markNode(ordinal, parts.claims().reservationsOn(ordinal));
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
        ScheduleDraft draft = new ScheduleDraft(parts, changes);
        for (int i = 0; i < ordered.size(); i++) {
            Holder holder = draft.of(ordered.get(i));
            Precedence before = holder.booking().precedence();
            if (!precedences.get(i).equals(before)) {
                Urgency urgency = precedences.get(i).turn() < before.turn() ? Urgency.MAY_GAIN : Urgency.NONE;
                draft.book(
                        holder.candidate(),
                        holder.booking().with(precedences.get(i)),
                        holder.urgency().max(urgency));
                changes.marked.add(before.job());
                isMarked = true;
            }
        }
        publish(draft);
    }

    /** Makes the draft the present schedule: its bookings, its claims and the changes that it has left. */
    void publish(ScheduleDraft draft) {
        changes = draft.changes;
        isMarked |= draft.callsForPass();
        draft.holders.values().forEach(holder -> publish(holder, !draft.released.contains(holder.candidate())));
        ReservationDraft reserved = draft.reserved;
        reserved.nodes.forEachInt(parts.claims()::setReservations);
        BitSet loosened = reserved.loosenedNodes;
        for (int ordinal = loosened.nextSetBit(0); ordinal >= 0; ordinal = loosened.nextSetBit(ordinal + 1)) {
            parts.claims().offer(ordinal);
        }
        reserved.accounts.forEach(Account::setReservations);
        reserved.loosenedAccounts.forEach(Account::onLoosened);
        draft.findings.forEach(findings);
    }

    @SuppressWarnings("ReferenceEquality") // An entry whose urgency has changed keeps its booking.
    private void publish(Holder entry, boolean isHolder) {
        Candidate candidate = entry.candidate();
        candidate.urgency = entry.urgency();
        if (entry.booking() == candidate.booking) {
            return;
        }
        boolean moves = Precedence.ORDER.compare(
                        candidate.booking.precedence(), entry.booking().precedence())
                != 0;
        if (moves || !isHolder) {
            holders.remove(candidate);
        }
        candidate.booking = entry.booking();
        candidate.isHolder = isHolder;
        if (moves && isHolder) {
            holders.add(candidate);
        }
        if (candidate.booking.hasSearched()) {
            booked.put(candidate.waiter.job, candidate);
        } else {
            booked.remove(candidate.waiter.job);
        }
        candidate.waiter.hasTurn =
                isHolder && (candidate.waiter.hasTurn || (candidate.booking.hasSearched() && parts.shares() != null));
        bookings = null;
    }

    private void takeChangedAccounts() {
        Accounts accounts = parts.accounts();
        for (Account account = accounts.takeReservable(); account != null; account = accounts.takeReservable()) {
            changes.accounts.add(account);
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
