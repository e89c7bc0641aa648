package dev.steppe.queue;

/**
 * Bounds the leader's work on reservations. It counts units instead of reading a clock, so that the queue stays
 * deterministic. The times below assume 0.2 µs for a unit; cold code on a slow processor takes up to 0.7. A search of
 * the fleet costs two or three for each node. Owned by {@link ReservationTracker}.
 *
 * <p>Planning may take a tenth of the time, and a part of what the leader spends on rows anyway. While the state keeps
 * changing, most plans are soon outdated, so it then gets no more than about ten searches a second. The less credit is
 * left, the fewer jobs reserve, since each holder also costs with each change of its nodes; offers and submissions go
 * on.
 */
final class PlanningBudget {
    /** The most jobs that hold nodes, which they may while half of the credit is left. */
    static final int HOLDERS_MAX = 256;

    private static final int HOLDERS_MIN = 4;
    private static final long UNITS_PER_MS = 500;
    /** While the state keeps changing, so many nodes earn a unit in a millisecond. */
    private static final int NODES_PER_UNIT = 40;
    /** In a smaller fleet, a plan costs hardly less. */
    private static final int NODES_MIN = 200;
    /** After so long without a change, the state is at rest. */
    private static final long REST_MS = 1_000;

    private static final long UNITS_PER_ROW = 20;
    /** A tenth of a second, which is enough for the first reservations of a large fleet. */
    private static final long CREDIT_MAX = 500_000;
    /** {@link Extra} work may use the credit above this. */
    private static final long CREDIT_KEPT = CREDIT_MAX * 3 / 4;
    /** After 4 ms, the leader turns to its other duties. */
    private static final long CYCLE_UNITS = 20_000;
    /**
     * The units of a cycle in which all reservations may be missing, and any capacity that is offered meanwhile could
     * be lost.
     */
    private static final long FIRST_CYCLE_UNITS = 10 * CYCLE_UNITS;

    private static final long ALLOWANCE_PER_MS = 1;
    private static final long ALLOWANCE_PER_END = 100;
    private static final long ALLOWANCE_MAX = 20_000;

    private final Allowance gains = new Allowance();
    private final Allowance wideChoices = new Allowance();
    private final Allowance retries = new Allowance();
    private int holdersMax = HOLDERS_MAX;
    private long credit = CREDIT_MAX;
    private long cycleLeft;
    private boolean isFirstCycle = true;
    private long lastMs = Long.MAX_VALUE;
    private long changedMs;
    private boolean hasRows;
    private boolean hasEnds;
    private long spentUnits;

    /** Work that never runs out in a busy fleet. Each kind has a small allowance, so that none starves another. */
    enum Extra {
        /** A holder with a valid booking searches for a better one. */
        GAIN,
        /** Competitors with many lines, of which some hold nodes already, choose again. */
        WIDE_CHOICE,
        /** A job for which nothing could come free tries again. */
        RETRY
    }

    /**
     * The units that one {@link SchedulePass} may spend. A step may begin below a limit, and end above it.
     *
     * @param units the limit of all its work
     * @param gainUnits the allowance of {@link Extra#GAIN}
     * @param spareUnits up to this total, searches for a gain need no allowance
     */
    record Limits(long units, long gainUnits, long spareUnits) {
        boolean allowsMore(long spentUnits) {
            return spentUnits < units;
        }

        boolean allowsGain(long spentUnits, long spentOnGains) {
            return allowsMore(spentUnits) && (spentOnGains < gainUnits || spentUnits < spareUnits);
        }
    }

    private static final class Allowance {
        private long units = ALLOWANCE_MAX;

        void earn(long earned) {
            units = Math.min(ALLOWANCE_MAX, units + earned);
        }
    }

    private Allowance allowanceOf(Extra extra) {
        return switch (extra) {
            case GAIN -> gains;
            case WIDE_CHOICE -> wideChoices;
            case RETRY -> retries;
        };
    }

    void beginCycle(long nowMs, int nodeCount) {
        long passedMs = Math.min(CREDIT_MAX, Math.max(0, nowMs - lastMs));
        long restMs = Math.min(passedMs, Math.max(0, nowMs - changedMs - REST_MS));
        long busyUnits = Math.min(UNITS_PER_MS, Math.max(NODES_MIN, nodeCount) / NODES_PER_UNIT);
        credit = Math.min(CREDIT_MAX, credit + restMs * UNITS_PER_MS + (passedMs - restMs) * busyUnits);
        long earned = passedMs * ALLOWANCE_PER_MS + (hasEnds ? ALLOWANCE_PER_END : 0);
        gains.earn(earned);
        wideChoices.earn(earned);
        retries.earn(earned);
        hasEnds = false;
        lastMs = nowMs;
        changedMs = hasRows ? nowMs : changedMs;
        hasRows = false;
        cycleLeft = isFirstCycle ? FIRST_CYCLE_UNITS : CYCLE_UNITS;
        isFirstCycle = false;
    }

    /**
     * How many jobs may hold nodes from now on. That follows the credit in steps of a quarter, and falls only with a
     * change, so a queue at rest never gives up reservations that it would make again.
     */
    int holdersMax(boolean hasChanged) {
        int target = (int) Math.max(HOLDERS_MIN, Math.min(HOLDERS_MAX, 2 * HOLDERS_MAX * credit / CREDIT_MAX));
        if (target == HOLDERS_MAX || 4 * target >= 5 * holdersMax || (hasChanged && 5 * target <= 4 * holdersMax)) {
            holdersMax = target;
        }
        return holdersMax;
    }

    /** All reservations may be missing in the next cycle. */
    void beginAnew() {
        isFirstCycle = true;
    }

    void onRows(int count) {
        credit = Math.min(CREDIT_MAX, credit + count * UNITS_PER_ROW);
        hasRows |= count > 0;
    }

    /** An allocation has ended. All ends of a duty cycle earn as one, since they are also planned for as one. */
    void onEnd() {
        hasEnds = true;
    }

    /** Whether the next step may begin. Its cost is known only afterwards, and may leave a debt. */
    boolean allowsMore() {
        return credit > 0 && cycleLeft > 0;
    }

    Limits limits() {
        return new Limits(Math.min(credit, cycleLeft), gains.units, credit - CREDIT_KEPT);
    }

    boolean hasHalfOfCycle() {
        return cycleLeft > CYCLE_UNITS / 2;
    }

    /** Whether a step may begin that could also wait. */
    boolean allows(Extra extra) {
        return allowsMore() && (hasAllowance(extra) || credit > CREDIT_KEPT);
    }

    boolean hasAllowance(Extra extra) {
        return allowanceOf(extra).units > 0;
    }

    /** Charges the allowance with the units that were {@linkplain #spend spent} on such a step. */
    void charge(Extra extra, long units) {
        allowanceOf(extra).units -= hasAllowance(extra) ? units : 0;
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

    /** The cost of all planning so far, independent of the machine. */
    long spentUnits() {
        return spentUnits;
    }
}
