package dev.steppe.planner;

/**
 * How much one plan may contain.
 *
 * @param rowsMax stops, updates and placements
 * @param bytesMax length in the log of all that concerns allocations, as in {@code PlanSize}
 */
record PlanLimits(int rowsMax, long bytesMax) {
    /** The limits of a plan that must not be split. */
    static final PlanLimits NONE = new PlanLimits(Integer.MAX_VALUE, Long.MAX_VALUE);
}
