package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.queue.Horizon.Reach;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One holder's part of the {@link Schedule}: its slots, their times, and the claims that keep them.
 *
 * @param nodes the slots of each node, by ordinal; they have no claims while the holder {@linkplain #awaitsAccount
 *     awaits an account}
 * @param count how many slots are left
 */
record Booking(Terms terms, Search search, List<NodeBooking> nodes, int count, AccountBooking accounts, Times times) {

    /**
     * Against whom a holder reserves, and on which ends it counts.
     *
     * @param mayFollow whether it may plan to start after a holder ahead. A job that reserves only for its share does
     *     not, since the shares will have changed by then
     * @param gainsShare whether it counts only on other namespaces: capacity that its own namespace frees would not
     *     raise its share
     */
    record Terms(Precedence precedence, Reach reach, boolean mayFollow, boolean gainsShare) {}

    /**
     * What the search for the slots has found.
     *
     * @param wantedCount how many allocations the job lacked; -1 before the first search
     * @param lacksSlots whether the nodes had fewer slots than were wanted, so that a further one helps however late
     * @param barredBy how many {@link UnknownStarts} were ahead if they kept it from a node; else 0
     * @param wasDue whether the job had waited for {@code After}
     * @param expiryMs log time at which the holder has to search again
     * @param isNodeAway whether the holder keeps its slots until then for a node that is not ready
     */
    record Search(
            int wantedCount,
            int foundCount,
            boolean lacksSlots,
            int barredBy,
            boolean wasDue,
            long expiryMs,
            boolean isNodeAway) {
        static final Search NONE = new Search(-1, 0, false, 0, false, Long.MAX_VALUE, false);

        Search awaitingNodeUntil(long untilMs) {
            return new Search(wantedCount, foundCount, lacksSlots, barredBy, wasDue, untilMs, true);
        }
    }

    /**
     * The log times of a booking, and the nodes that it has lost while it waited.
     *
     * @param lastMs when the nodes have room for all slots
     * @param promisedMs the start that a gang was promised
     * @param windowMs until when short work may backfill while the start is unknown
     * @param renewalMs when that window moves on
     * @param expiryMs when a promise passes without a start, so that the claims have to be written again
     */
    record Times(long lastMs, long promisedMs, long windowMs, long renewalMs, long expiryMs, LostNodes lost) {
        static final Times NONE =
                new Times(0, Promise.UNKNOWN, Promise.UNKNOWN, Long.MAX_VALUE, Long.MAX_VALUE, LostNodes.NONE);
    }

    /** The empty booking of a job that has not searched yet. */
    static Booking none(Precedence precedence) {
        Terms terms = new Terms(precedence, Reach.BATCH, false, false);
        return new Booking(terms, Search.NONE, List.of(), 0, AccountBooking.NONE, Times.NONE);
    }

    Precedence precedence() {
        return terms.precedence;
    }

    boolean hasSearched() {
        return search.wantedCount >= 0;
    }

    /** Whether it has nodes or accounts. */
    boolean holdsAnything() {
        return count > 0;
    }

    /** Whether it has slots, and its job has placed nothing since it found them. */
    boolean goesOn(Waiter waiter) {
        return holdsAnything() && search.wantedCount == waiter.allocationCount();
    }

    /** A job that waits for its own quota must not keep nodes from others. */
    boolean awaitsAccount() {
        return accounts.isAwaiting();
    }

    boolean holdsNodes() {
        return !nodes.isEmpty() && !awaitsAccount();
    }

    /** Whether work without a time limit is in the way of a slot. */
    boolean hasUnknownStart() {
        return times.lastMs >= Ending.SOME_TIME;
    }

    /** The holder's slots on the node; null if it has none there. */
    @Nullable
    NodeBooking on(int ordinal) {
        int place = NodeBooking.placeOf(ordinal, nodes);
        return place < 0 ? null : nodes.get(place);
    }

    /** The holder's slots on the node; null if it has none there, or awaits an account and so holds no node. */
    @Nullable
    NodeBooking held(int ordinal) {
        return awaitsAccount() ? null : on(ordinal);
    }

    /** The ordinals of the nodes that it holds, ascending. */
    List<Integer> heldOrdinals() {
        return holdsNodes() ? nodes.stream().map(NodeBooking::ordinal).toList() : List.of();
    }

    Booking with(Search newSearch) {
        return new Booking(terms, newSearch, nodes, count, accounts, times);
    }

    /** The same slots at another place of the order. */
    Booking with(Precedence precedence) {
        return new Booking(
                new Terms(precedence, terms.reach, terms.mayFollow, terms.gainsShare),
                search,
                nodes.stream().map(node -> node.with(precedence)).toList(),
                count,
                accounts.with(precedence),
                times);
    }

    /** A copy without claims, for another queue, whose view may lack nodes or number them differently. */
    Booking carriedInto(StateView view) {
        List<NodeBooking> carried = new ArrayList<>();
        int carriedCount = 0;
        for (NodeBooking node : nodes) {
            NodeBooking same = node.carriedInto(view);
            if (same != null) {
                carried.add(same);
                carriedCount += same.slots().size();
            }
        }
        carried.sort(Comparator.comparingInt(NodeBooking::ordinal));
        return new Booking(terms, search, carried, carriedCount, accounts.withoutClaims(), times);
    }
}
