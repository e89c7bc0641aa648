package dev.steppe.queue;

/**
 * Bounds the leader's work on reservations. It counts units instead of reading a clock, so that the queue stays
 * deterministic; a unit is about 0.1 µs. Owned by {@link ReservationTracker}.
 *
 * <p>All planning may take a tenth of the time, and a part of what the leader spends on rows anyway. When that is used
 * up, fewer jobs reserve, since each holder also costs with each change of its nodes; offers and submissions go on.
 * Planning that only improves a valid reservation has a much smaller allowance of its own, most of which the ends of
 * allocations earn.
 */
final class PlanningBudget {
    private static final long UNITS_PER_MS = 1_000;
    private static final long UNITS_PER_ROW = 20;
    /** A tenth of a second, which is enough for the first reservations of a large fleet. */
    private static final long CREDIT_MAX = 1_000_000;
    /** After 2 ms, the leader turns to its other duties. */
    private static final long CYCLE_UNITS = 20_000;
    /** While all reservations may be missing, and any capacity that is offered meanwhile could be lost. */
    private static final long FIRST_CYCLE_UNITS = 10 * CYCLE_UNITS;

    private static final long OPTIONAL_UNITS_PER_MS = 2;
    private static final long OPTIONAL_UNITS_PER_END = 100;
    private static final long OPTIONAL_MAX = 20_000;

    /** The bounds of {@link #holdersMax}, which changes by a quarter in each period. */
    private static final int HOLDERS_MIN = 4;

    private static final int HOLDERS_MAX = 256;
    private static final long HOLDERS_PERIOD_MS = 100;

    private int holdersMax = HOLDERS_MAX;
    private long adjustedMs;
    private long credit = CREDIT_MAX;
    private long optionalCredit = OPTIONAL_MAX;
    private long cycleLeft;
    private boolean isFirstCycle = true;
    private long lastMs = Long.MAX_VALUE;
    private long spentUnits;

    /** Optional work, and the credit that it must leave to the more useful kinds. */
    enum Option {
        /** The first holder of its requirements may find earlier nodes. */
        FIRST_MOVE(-OPTIONAL_MAX),
        MOVE(0),
        /** A job that could not fit may fit by now. */
        RETRY(OPTIONAL_MAX / 2);

        private final long floor;

        Option(long floor) {
            this.floor = floor;
        }
    }

    void beginCycle(long nowMs) {
        long passedMs = Math.min(CREDIT_MAX, Math.max(0, nowMs - lastMs));
        lastMs = nowMs;
        credit = Math.min(CREDIT_MAX, credit + passedMs * UNITS_PER_MS);
        optionalCredit = Math.min(OPTIONAL_MAX, optionalCredit + passedMs * OPTIONAL_UNITS_PER_MS);
        cycleLeft = isFirstCycle ? FIRST_CYCLE_UNITS : CYCLE_UNITS;
        isFirstCycle = false;
    }

    /**
     * How many jobs may reserve from now on. That falls only while changes keep using up the credit, so a queue at rest
     * never gives up reservations that it would make again.
     */
    int holdersMax(int holderCount, boolean hasChanged) {
        if (lastMs - adjustedMs >= HOLDERS_PERIOD_MS) {
            if (hasChanged && credit < CREDIT_MAX / 4) {
                holdersMax = Math.max(HOLDERS_MIN, Math.min(holdersMax, holderCount) * 3 / 4);
                adjustedMs = lastMs;
            } else if (credit > CREDIT_MAX / 2 && holdersMax < HOLDERS_MAX) {
                long periodCount = (lastMs - adjustedMs) / HOLDERS_PERIOD_MS;
                holdersMax = (int) Math.min(HOLDERS_MAX, holdersMax + periodCount * (holdersMax / 4));
                adjustedMs = lastMs;
            }
        }
        return holdersMax;
    }

    /** All reservations may be missing in the next cycle. */
    void beginAnew() {
        isFirstCycle = true;
    }

    void onRows(int count) {
        credit = Math.min(CREDIT_MAX, credit + count * UNITS_PER_ROW);
    }

    void onEnd() {
        optionalCredit = Math.min(OPTIONAL_MAX, optionalCredit + OPTIONAL_UNITS_PER_END);
    }

    /** Whether the next step may begin. Its cost is known only afterwards, and may leave a debt. */
    boolean allowsMore() {
        return credit > 0 && cycleLeft > 0;
    }

    boolean allows(Option option) {
        return optionalCredit > option.floor;
    }

    /** Whether only the end of the duty cycle has stopped the work. */
    boolean isCycleOver() {
        return credit > 0 && cycleLeft <= 0;
    }

    void spend(long units) {
        credit -= units;
        cycleLeft -= units;
        spentUnits += units;
    }

    /** Units that were {@linkplain #spend spent} on optional work. */
    void countAsOptional(long units) {
        optionalCredit -= units;
    }

    /** The cost of all planning so far, independent of the machine. */
    long spentUnits() {
        return spentUnits;
    }
}
