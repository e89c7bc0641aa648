package dev.steppe.search.spi;

/** Follows an arrangement that begins with each allocation at its {@link Inventory#origin}. */
public interface MoveListener {
    /**
     * The allocation changes its node; either may be {@link Inventory#NO_NODE}. The search takes a change back by the
     * opposite call.
     */
    void move(int allocation, int from, int to);
}
