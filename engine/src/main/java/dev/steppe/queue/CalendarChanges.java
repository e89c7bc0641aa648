package dev.steppe.queue;

import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.model.job.JobKey;
import dev.steppe.queue.BookingDraft.Placed;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The nodes, accounts and holders that have changed since the last {@link SchedulePass}. {@link Holders} collects them,
 * and a pass adds the changes of its own bookings to a copy.
 */
final class CalendarChanges {
    /** The ordinals of all changed nodes. */
    final BitSet nodes = new BitSet(0);
    /** The nodes that may be free sooner than before. */
    final BitSet sooner = new BitSet(0);
    /** The nodes with a new allocation. */
    final BitSet busier = new BitSet(0);
    /** The nodes that may have less room than before when all batch work has ended. */
    final BitSet narrowed = new BitSet(0);

    final Set<Account> accounts = new HashSet<>(); // look-up only
    /** The holders whose bookings have to be read again; look-up only. */
    final Set<JobKey> marked = new HashSet<>();
    /** The allocations that each holder has placed since its booking; look-up only. */
    final Map<JobKey, List<Placed>> placed = new HashMap<>();

    /** Whether a holder that has found no slot may find one now. */
    boolean hasGrown;

    /** The copy shares the lists of {@link #placed}. */
    CalendarChanges copy() {
        CalendarChanges copy = new CalendarChanges();
        copy.nodes.or(nodes);
        copy.sooner.or(sooner);
        copy.busier.or(busier);
        copy.narrowed.or(narrowed);
        copy.accounts.addAll(accounts);
        copy.marked.addAll(marked);
        copy.placed.putAll(placed);
        copy.hasGrown = hasGrown;
        return copy;
    }

    /** Marks the node, and the holders of its {@code reservations}. */
    void markNode(int ordinal, List<Reservation> reservations) {
        nodes.set(ordinal);
        for (int i = 0; i < reservations.size(); i++) {
            marked.add(reservations.get(i).precedence().job());
        }
    }

    /** The holder's booking is up to date. */
    void forget(JobKey holder) {
        marked.remove(holder);
        placed.remove(holder);
    }

    /** Forgets the nodes from this ordinal on, which no longer exist. */
    void truncate(int nodeCount) {
        for (BitSet ordinals : List.of(nodes, sooner, busier, narrowed)) {
            ordinals.clear(nodeCount, Math.max(nodeCount, ordinals.length()));
        }
    }

    /** All holders have seen the changes of the nodes and the accounts. */
    void clearCalendar() {
        truncate(0);
        accounts.clear();
        hasGrown = false;
    }
}
