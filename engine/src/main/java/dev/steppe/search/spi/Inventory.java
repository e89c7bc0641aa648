package dev.steppe.search.spi;

import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;

/** The nodes, allocations and measures of one search, each numbered from 0. Immutable. */
public interface Inventory {
    /** The node of an allocation that is not placed. */
    int NO_NODE = -1;

    int nodeCount();

    /** The node with this number; nodes are numbered in the order in which they were given. */
    Node node(int node);

    /** The number of allocations that run, whether or not they may move, plus those that are to be placed. */
    int allocationCount();

    Allocation.Slot slot(int allocation);

    Job job(int allocation);

    /** Where the allocation runs before the search, or {@link #NO_NODE}. */
    int origin(int allocation);

    /**
     * The position in a load of {@code count}, {@code cpu}, {@code memory}, {@code disk} or a named amount.
     *
     * @throws IllegalArgumentException if no node has the amount
     */
    int measure(String name);

    /** What the allocation adds to a load at the position {@code measure}. */
    long need(int allocation, int measure);
}
