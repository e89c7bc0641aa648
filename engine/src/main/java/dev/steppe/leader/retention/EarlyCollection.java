package dev.steppe.leader.retention;

import dev.steppe.metrics.StateUsage;
import dev.steppe.state.StateView;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the {@link GarbageCollector} removes ended rows before their retention is over, and up to which entry.
 * Near the budget, each pass takes the oldest third of the remaining history, until the state is small enough. After a
 * purge in a large state, a pass takes the rows that purged jobs have left. Owned by the collector. Time is log time.
 *
 * <p>A state that is found full has not grown under this budget: it comes from an upgrade, a smaller heap or a restore.
 * Its rows keep their retention, so that the operator can choose between a larger heap and deleting them.
 */
final class EarlyCollection {
    /** Rows stay so long in any case: a client that has submitted a job is about to read its evaluation. */
    static final long AGE_MIN_MS = 2_000;
    /** By then the tasks of a purged job have mostly ended. */
    static final long PURGE_DELAY_MS = 10_000;
    /** Passes that find all history gone take at most this part of the leader's time. */
    private static final int REST_FACTOR = 4;

    private final LongSupplier budgetBytes;
    /** An entry that is at least {@link #AGE_MIN_MS} old. */
    private long agedIndex;
    /** The entry that will be that old at {@link #agingUntilMs}. */
    private long agingIndex;

    private long knownBudgetBytes;
    private long knownShiftIndex;
    private long foundFullIndex;

    private long agingUntilMs;
    private long cutoffIndex;
    private long beganMs;
    private long restUntilMs;
    private long purgeDueMs = Long.MAX_VALUE;
    private long lastPurgeMs;

    /**
     * One early pass.
     *
     * @param cutoffIndex rows count as old that were last changed by this entry or before
     * @param isOfPurgedJobs the pass spares the rows of jobs that exist
     */
    record Pass(long cutoffIndex, boolean isOfPurgedJobs) {}

    EarlyCollection(LongSupplier budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    /** This server leads from {@code nowMs} on. */
    void start(StateView view, long nowMs) {
        knownBudgetBytes = StateBudget.UNLIMITED;
        foundFullIndex = 0;
        agedIndex = 0;
        agingIndex = view.index();
        agingUntilMs = nowMs + AGE_MIN_MS;
        cutoffIndex = 0;
        restUntilMs = 0;
        purgeDueMs = Long.MAX_VALUE;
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
        }
        knownBudgetBytes = bytes;
        knownShiftIndex = view.shift().index();
        if (nowMs >= agingUntilMs) {
            agedIndex = agingIndex;
            agingIndex = view.index();
            agingUntilMs = nowMs + AGE_MIN_MS;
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
            beganMs = nowMs;
            return new Pass(agedIndex, true);
        }
        if (nowMs < restUntilMs || view.sizeBytes() <= StateUsage.collectionMarkOf(budgetBytes.getAsLong())) {
            return null;
        }
        beganMs = nowMs;
        // Counted from the newest entry, so that the cutoff reaches the aged entry in few passes.
        cutoffIndex = Math.min(agedIndex, cutoffIndex + (view.index() - cutoffIndex) / 3 + 1);
        return new Pass(cutoffIndex, false);
    }

    void end(long nowMs) {
        restUntilMs = cutoffIndex == agedIndex ? Math.max(agingUntilMs, nowMs + REST_FACTOR * (nowMs - beganMs)) : 0;
    }
}
