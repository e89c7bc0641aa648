package dev.steppe.leader.retention;

/**
 * Bounds the replay after a restart. The log is so compact that its length between two snapshots holds millions of
 * jobs, so a snapshot is also due after a number of written rows. Owned by the leader agent of every server.
 */
public final class ReplayLimiter {
    /**
     * The fewest written rows that cause a snapshot: about what 150,000 jobs of one allocation write from submission to
     * collection.
     */
    static final long ROWS_MIN = 2_000_000;
    /** A larger state waits longer, so that snapshots take a bounded share of the work. Growth alone causes none. */
    static final long STATE_BYTES_PER_ROW = 16;

    private final Runnable snapshot;
    private long writtenCount;

    public ReplayLimiter(Runnable snapshot) {
        this.snapshot = snapshot;
    }

    /** Called for each view with the rows of its journal and the size of its state. */
    public void onView(int rowCount, long sizeBytes) {
        writtenCount += rowCount;
        if (writtenCount >= Math.max(ROWS_MIN, sizeBytes / STATE_BYTES_PER_ROW)) {
            writtenCount = 0;
            snapshot.run();
        }
    }
}
