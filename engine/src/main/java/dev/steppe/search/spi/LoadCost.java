package dev.steppe.search.spi;

/** A cost of each node that depends only on its load, such as power. The search turns to the costly nodes first. */
@FunctionalInterface
public interface LoadCost {
    /**
     * The finite cost of the node with this load, which may exceed its capacity.
     *
     * @param load by {@link Inventory#measure}; valid during the call, and not to be changed
     */
    double of(int node, long[] load);
}
