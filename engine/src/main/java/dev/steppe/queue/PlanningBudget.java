package dev.steppe.queue;

/**
 * Bounds the leader's work on reservations. It counts units instead of reading a clock, so that the queue stays
 * deterministic. The times below assume 0.2 µs for a unit; cold code on a slow processor takes up to 0.7. A search of
 * the fleet costs two or three for each node. Owned by {@link ReservationTracker}.
 *
 * <p>Planning may take a tenth of the time, and a part of what the leader spends on rows anyway. While the state keeps
 * changing, most plans are soon outdated, so it then gets no more than about ten searches a second. The less credit is
 * left, the fewer jobs reserve, since each holder also costs with each change of its nodes; offers and submissions go
 * on. Planning that only improves valid reservations has much smaller allowances of its own, most of which the ends of
 * allocations earn.
 */
final class PlanningBudget {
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
    /** After 4 ms, the leader turns to its other duties. */
    private static final long CYCLE_UNITS = 20_000;
    /** While all reservations may be missing, and any capacity that is offered meanwhile could be lost. */
    private static final long FIRST_CYCLE_UNITS = 10 * CYCLE_UNITS;

    private static final long OPTIONAL_UNITS_PER_MS = 1;
    private static final long OPTIONAL_UNITS_PER_END = 100;
    private static final long OPTIONAL_MAX = 20_000;
    /** The bounds of {@link #holdersMax}, which is highest with half of the credit. */
    private static final int HOLDERS_MIN = 4;

    private static final int HOLDERS_MAX = 256;

    /** See {@link #sideHoldersMax}. */
    private static final int SIDE_HOLDERS_MAX = 16;

    /** One side place is lost for each debt of what a busy state earns in this time. */
    private static final long SIDE_HOLDER_DEBT_MS = 100;

    private int holdersMax = HOLDERS_MAX;
    private int sideHoldersMax = SIDE_HOLDERS_MAX;
    private long busyUnits = 1; // earned in a millisecond
    private long credit = CREDIT_MAX;
    private long optionalCredit = OPTIONAL_MAX;
    private long choiceCredit = OPTIONAL_MAX;
    private long retryCredit = OPTIONAL_MAX / 2;
    private long circleCredit = OPTIONAL_MAX;
    private long cycleLeft;
    private boolean isFirstCycle = true;
    private long lastMs = Long.MAX_VALUE;
    private long changedMs;
    private boolean hasRows;
    private boolean hasEnds;
    private long spentUnits;

    /** Optional work, and the credit that it must leave to the more useful kinds. */
    enum Option {
        /** The first holder of its requirements may find earlier nodes. */
        FIRST_IMPROVEMENT(-OPTIONAL_MAX),
        IMPROVEMENT(0);

        private final long floor;

        Option(long floor) {
            this.floor = floor;
        }
    }

    void beginCycle(long nowMs, int nodeCount) {
        long passedMs = Math.min(CREDIT_MAX, Math.max(0, nowMs - lastMs));
        long restMs = Math.min(passedMs, Math.max(0, nowMs - changedMs - REST_MS));
        busyUnits = Math.min(UNITS_PER_MS, Math.max(NODES_MIN, nodeCount) / NODES_PER_UNIT);
        credit = Math.min(CREDIT_MAX, credit + restMs * UNITS_PER_MS + (passedMs - restMs) * busyUnits);
        long optionalUnits = passedMs * OPTIONAL_UNITS_PER_MS + (hasEnds ? OPTIONAL_UNITS_PER_END : 0);
        optionalCredit = Math.min(OPTIONAL_MAX, optionalCredit + optionalUnits);
        choiceCredit = Math.min(OPTIONAL_MAX, choiceCredit + optionalUnits);
        retryCredit = Math.min(OPTIONAL_MAX / 2, retryCredit + optionalUnits);
        circleCredit = Math.min(OPTIONAL_MAX, circleCredit + optionalUnits);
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

    /** How many {@linkplain HolderPlaces side places} there are besides. That too falls only with a change. */
    int sideHoldersMax(boolean hasChanged) {
        int target = (int) Math.max(0, SIDE_HOLDERS_MAX + Math.min(0, credit) / (SIDE_HOLDER_DEBT_MS * busyUnits));
        sideHoldersMax = hasChanged ? target : Math.max(target, sideHoldersMax);
        return Math.min(sideHoldersMax, HOLDERS_MAX - holdersMax);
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

    boolean allows(Option option) {
        return optionalCredit > option.floor;
    }

    /** Whether competitors with many lines, of which some hold nodes already, may choose again. */
    boolean allowsWideChoice() {
        return choiceCredit > 0;
    }

    /** Units that were {@linkplain #spend spent} on such a choice. */
    void countAsWideChoice(long units) {
        choiceCredit -= units;
    }

    /**
     * Whether jobs that could not fit may try again. They reserve nothing until then, so improvements, which never run
     * out in a busy fleet, must not use up their credit.
     */
    boolean allowsRetry() {
        return retryCredit > 0;
    }

    /** Units that were {@linkplain #spend spent} on such attempts. */
    void countAsRetry(long units) {
        retryCredit -= units;
    }

    /** Whether a {@link CircleSearch} may begin. It reads all claims, so it is rarer the more there are. */
    boolean allowsCircleSearch() {
        return circleCredit > 0;
    }

    void spendOnCircleSearch(long units) {
        spend(units);
        circleCredit -= units;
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
