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

    /** The class of the node if the supply is one node; else {@link SizeTree#ANY_CLASS}. */
    int nodeClass();

    /** The next calls are about demands of at least this size that may evict with this priority. */
    default void narrow(int priority, Size least) {}

    /**
     * False only if no demand from {@code position} on fits that has at least this size.
     *
     * @param namespace the namespace of those demands; null = any
     */
    boolean mayTake(ReclaimRule reclaim, @Nullable String namespace, QueuePosition position, Size least);

    /** Whether the lane of {@code sample} is worth a search, judged by the needs that its demands have in common. */
    Suitability suitabilityFor(Demand sample, QueuePosition first, Size least);

    /** Whether one more allocation of the demand is worth a planner's attempt. */
    boolean takes(Demand demand);
}
