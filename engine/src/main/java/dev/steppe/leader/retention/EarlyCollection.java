package dev.steppe.leader.retention;

import dev.steppe.metrics.StateUsage;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the {@link GarbageCollector} removes ended rows before their retention is over, and up to which entry.
 * Near the budget, each pass collects the oldest third of the remaining history, until the state is small enough. After
 * a purge in a large state, a pass collects the rows that purged jobs have left. Owned by the collector. Time is log
 * time.
 *
 * <p>A pass reads all rows, so after a pass that has collected all history the collector rests. The rest ends early
 * when so much history has become old enough that it pays for the next pass, as it does all the time at full speed.
 *
 * <p>A state that is found full has not grown under this budget: it comes from an upgrade, a smaller heap or a restore.
 * Its rows keep their retention, so that the operator can choose between a larger heap and deleting them.
 */
final class EarlyCollection implements ReclaimableSpace {
    /** The minimum age of a collected row: a client that has submitted a job is about to read its evaluation. */
    static final long AGE_MIN_MS = 2_000;
    /** The delay between a purge and its pass. By then the tasks of the purged job have mostly ended. */
    static final long PURGE_DELAY_MS = 10_000;
    /**
     * After a pass that has reached all history, the collector rests this many times as long as the pass took. That
     * bounds its share of the leader's time.
     */
    private static final int REST_FACTOR = 4;
    /** A rest ends once the history that is old enough exceeds the size of the state divided by this number. */
    private static final int WORTHWHILE_SHARE = 8;
    /** How much older than {@link #AGE_MIN_MS} a row may be before it counts as old enough. */
    private static final long AGE_STEP_MS = 250;

    private final LongSupplier budgetBytes;
    private final HistoryMeter meter = new HistoryMeter();
    /** The entries that are not old enough yet, oldest first. */
    private final ArrayDeque<Point> aging = new ArrayDeque<>();
    /** An entry that is at least {@link #AGE_MIN_MS} old. */
    private Point aged = Point.NONE;
    /** The entry up to which the current or last pass collects all history; null if it collects only a part. */
    private @Nullable Point reaching;
    /** The history that had ended by the last entry that a pass has reached, as {@link #meter} counts it. */
    private long takenBytes;
    /** The size of the state at {@link #unseenIndex}, until a pass has reached that entry. */
    private long unseenBytes;
    /** The last entry whose journal was not read. */
    private long unseenIndex;

    private long seenIndex;

    private long knownBudgetBytes;
    private long knownShiftIndex;
    private long foundFullIndex;

    private long cutoffIndex;
    private long beganMs;
    private long endedMs;
    private long restUntilMs;
    private boolean isDemanded;
    private boolean wasFruitless;
    private long purgeDueMs = Long.MAX_VALUE;
    private long lastPurgeMs;

    /**
     * One early pass.
     *
     * @param cutoffIndex rows count as old that were last changed by this entry or before
     * @param isOfPurgedJobs the pass spares the rows of jobs that exist
     */
    record Pass(long cutoffIndex, boolean isOfPurgedJobs) {}

    /** An entry, when it was the newest, and how much history had ended by then. */
    private record Point(long index, long atMs, long endedBytes) {
        static final Point NONE = new Point(0, 0, 0);
    }

    EarlyCollection(LongSupplier budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    /** This server leads from {@code nowMs} on. */
    void start(StateView view, long nowMs) {
        knownBudgetBytes = StateBudget.UNLIMITED;
        foundFullIndex = 0;
        aged = Point.NONE;
        aging.clear();
        aging.add(new Point(view.index(), nowMs, meter.endedBytes()));
        takenBytes = meter.endedBytes();
        missJournals(view);
        isDemanded = false;
        wasFruitless = false;
        cutoffIndex = 0;
        reaching = null;
        purgeDueMs = Long.MAX_VALUE;
    }

    /** Returns how many allocations and runs have ended since the previous view, according to the journal. */
    int onView(StateView view) {
        if (view.index() <= seenIndex) {
            return 0;
        } else if (view.journal().sinceIndex() != seenIndex) {
            missJournals(view);
        }
        seenIndex = view.index();
        return meter.add(view);
    }

    private void missJournals(StateView view) {
        seenIndex = view.index();
        unseenIndex = view.index();
        unseenBytes = view.sizeBytes();
    }

    @Override
    public long endedBytes() {
        return meter.endedBytes() - takenBytes;
    }

    @Override
    public long possibleBytes() {
        return endedBytes() + unseenBytes;
    }

    @Override
    public void demand() {
        isDemanded = true;
    }

    void onPurge(StateView view, long nowMs) {
        if (purgeDueMs != Long.MAX_VALUE || view.sizeBytes() > budgetBytes.getAsLong() / 8) {
            purgeDueMs = Math.min(purgeDueMs, nowMs + PURGE_DELAY_MS);
            lastPurgeMs = nowMs;
        }
    }

    /** Called in every duty cycle. */
    void onTime(StateView view, long nowMs) {
        long bytes = budgetBytes.getAsLong();
        boolean isFound = bytes < knownBudgetBytes || view.shift().index() != knownShiftIndex;
        if (isFound && view.sizeBytes() > StateUsage.admissionMarkOf(bytes)) {
            foundFullIndex = view.index();
            takenBytes = meter.endedBytes();
            unseenBytes = 0;
        }
        knownBudgetBytes = bytes;
        knownShiftIndex = view.shift().index();
        while (!aging.isEmpty() && nowMs >= aging.getFirst().atMs() + AGE_MIN_MS) {
            aged = aging.removeFirst();
        }
        Point newest = aging.isEmpty() ? aged : aging.getLast();
        if (view.index() > newest.index() && nowMs >= newest.atMs() + AGE_STEP_MS) {
            aging.add(new Point(view.index(), nowMs, meter.endedBytes()));
        }
    }

    /** The entry at which the state was last found full; 0 = never. Rows that have not changed since are spared. */
    long foundFullIndex() {
        return foundFullIndex;
    }

    /** Begins the pass that is due; null if none is. */
    @Nullable
    Pass begin(StateView view, long nowMs) {
        if (nowMs >= purgeDueMs) {
            purgeDueMs = nowMs < lastPurgeMs + PURGE_DELAY_MS ? lastPurgeMs + PURGE_DELAY_MS : Long.MAX_VALUE;
            return new Pass(aged.index(), true);
        }
        boolean isLarge = view.sizeBytes() > StateUsage.collectionMarkOf(budgetBytes.getAsLong());
        if (!(isLarge || isDemanded) || isResting(view, nowMs)) {
            return null;
        }
        // Counted from the newest entry, so that the cutoff reaches the aged entry in few passes. A request that waits
        // must not wait for many passes through a past of which nothing is left.
        long thirdIndex = cutoffIndex + (view.index() - cutoffIndex) / 3 + 1;
        cutoffIndex = isDemanded && wasFruitless ? aged.index() : Math.min(aged.index(), thirdIndex);
        reaching = cutoffIndex == aged.index() ? aged : null;
        beganMs = nowMs;
        isDemanded = false;
        return new Pass(cutoffIndex, false);
    }

    private boolean isResting(StateView view, long nowMs) {
        if (reaching == null || aged.endedBytes() - takenBytes > view.sizeBytes() / WORTHWHILE_SHARE) {
            return false;
        }
        boolean isUrgent = isDemanded && aged.index() > cutoffIndex;
        return nowMs < restUntilMs || (!isUrgent && nowMs < endedMs + AGE_MIN_MS);
    }

    /** How a pass has ended. */
    enum Result {
        COLLECTED,
        FOUND_NOTHING,
        /** A command was lost, so history is left. */
        INCOMPLETE
    }

    /** Ends a pass that is not {@linkplain Pass#isOfPurgedJobs of purged jobs}. */
    void end(Result result, long nowMs) {
        Point reached = reaching;
        if (reached != null && result != Result.INCOMPLETE) {
            takenBytes = Math.max(takenBytes, reached.endedBytes());
            unseenBytes = reached.index() >= unseenIndex ? 0 : unseenBytes;
        }
        wasFruitless = result == Result.FOUND_NOTHING;
        endedMs = nowMs;
        restUntilMs = nowMs + REST_FACTOR * (nowMs - beganMs);
    }
}
