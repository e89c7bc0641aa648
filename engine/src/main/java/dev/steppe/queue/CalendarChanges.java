package dev.steppe.queue;

import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The nodes and accounts that have changed since the last {@link SchedulePass}, or by the bookings of the running pass.
 * Owned by {@link Holders}.
 */
final class CalendarChanges {
    /** The ordinals of all changed nodes. */
    final BitSet nodes = new BitSet();
    /** The nodes that may be free sooner than before. */
    final BitSet sooner = new BitSet();
    /** The nodes with a new allocation. */
    final BitSet busier = new BitSet();
    /** The nodes that may have less room than before when all batch work has ended. */
    final BitSet narrowed = new BitSet();

    final Set<Account> accounts = new HashSet<>(); // look-up only
    /** Whether a holder that has found no slot may find one now. */
    boolean hasGrown;

    /** Forgets the nodes from this ordinal on, which no longer exist. */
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
