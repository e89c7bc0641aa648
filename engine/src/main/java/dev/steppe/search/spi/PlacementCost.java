package dev.steppe.search.spi;

/** A cost of each allocation that depends only on its node, such as the distance from its data or its origin. */
@FunctionalInterface
public interface PlacementCost {
    /** The finite cost of the allocation on the node, which is never {@link Inventory#NO_NODE}. */
    double of(int allocation, int node);
}
