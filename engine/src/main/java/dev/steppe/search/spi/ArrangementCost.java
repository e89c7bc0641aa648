package dev.steppe.search.spi;

/** A cost that depends on where several allocations are, such as the traffic between them. */
public interface ArrangementCost extends MoveListener {
    /** The cost after the moves so far: finite, and 0 or more. Keep it up to date in {@link #move}. */
    double cost();
}
