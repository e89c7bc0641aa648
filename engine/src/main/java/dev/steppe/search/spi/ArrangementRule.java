package dev.steppe.search.spi;

/**
 * A rule about where several allocations are. No result has more violations than the origin, and no move of a plan adds
 * one. A goal that repairs also removes them.
 */
public interface ArrangementRule extends MoveListener {
    /** The number of violations after the moves so far: 0 or more. Keep it up to date in {@link #move}. */
    int violationCount();
}
