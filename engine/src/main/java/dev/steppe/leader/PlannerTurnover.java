package dev.steppe.leader;

/**
 * Finds when an idle planner should hand over to its successor. Its caches refer to the views that it has planned on,
 * and so keep rows on the heap that were removed since, outside the budget of the state. Owned by the planner agent.
 */
final class PlannerTurnover {
    private static final long REMOVED_MIN_BYTES = 4 << 20;
    /** Rows that are overwritten do not show in the size of the state. */
    private static final long IDLE_ENTRIES_MAX = 1 << 14;

    private long sizeBytes;
    private long removedBytes;

    /** Called in every duty cycle with the size of the newest view. */
    void onSize(long newSizeBytes) {
        removedBytes += Math.max(0, sizeBytes - newSizeBytes);
        sizeBytes = newSizeBytes;
    }

    /**
     * Whether the planner should hand over now.
     *
     * @param idleEntryCount the entries since the view of the last plan
     */
    boolean isRenewalDue(long idleEntryCount) {
        return removedBytes > Math.max(REMOVED_MIN_BYTES, sizeBytes / 4) || idleEntryCount > IDLE_ENTRIES_MAX;
    }

    void onRenewal() {
        removedBytes = 0;
    }
}
