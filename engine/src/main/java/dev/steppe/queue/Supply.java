package dev.steppe.queue;

import dev.steppe.claim.QueuePosition;
import org.jspecify.annotations.Nullable;

/** One node or many, for which the {@link WaiterIndex} finds the first demand. */
interface Supply {
    /** Whether the demands of a lane are worth a search. */
    enum Suitability {
        MAYBE,
        NOT_NOW,
        /** No node of {@link #nodeClass} is ever feasible for them. */
        NEVER
    }

    /** That of the only node; else {@link SizeTree#ANY_CLASS}. */
    int nodeClass();

    /** The next calls are about demands of at least this size that may evict with this priority. */
    default void narrow(int priority, Size least) {}

    /**
     * False only if no demand from {@code position} on fits that has at least this size.
     *
     * @param namespace of those demands; null = any
     */
    boolean mayTake(ReclaimRule reclaim, @Nullable String namespace, QueuePosition position, Size least);

    /** For the lane of {@code sample}, by what its demands have in common. */
    Suitability suitabilityFor(Demand sample, QueuePosition first, Size least);

    /** Whether one more allocation of the demand is worth a planner's attempt. */
    boolean takes(Demand demand);
}
