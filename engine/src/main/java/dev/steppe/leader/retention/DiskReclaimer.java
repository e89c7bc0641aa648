package dev.steppe.leader.retention;

/**
 * Frees the disk after the state has shrunk to half. Snapshots are otherwise due by the length of the log, so a quiet
 * region would keep the files of its largest state for good. A server keeps two snapshots and the log between them, so
 * it takes two, and the leader writes an entry between them. Owned by the leader agent of every server.
 */
public final class DiskReclaimer {
    /** A smaller shrinkage is not worth a snapshot. */
    static final long SHRINK_MIN_BYTES = 8 << 20;
    /** How long the state must have stopped shrinking, and the pause between the further steps. */
    static final long PAUSE_MS = 5_000;

    private final Runnable snapshot;
    private final Runnable emptyEntry;
    private long peakBytes;
    private long lowBytes = Long.MAX_VALUE;
    private long dueMs;
    /** The index at which the first snapshot was requested; 0 unless the second is awaited. */
    private long firstIndex;

    /** {@code emptyEntry} does nothing on a follower. */
    public DiskReclaimer(Runnable snapshot, Runnable emptyEntry) {
        this.snapshot = snapshot;
        this.emptyEntry = emptyEntry;
    }

    /** Called in every duty cycle with the size and the index of the newest view. */
    public void onCycle(long sizeBytes, long index, long nowMs) {
        peakBytes = Math.max(peakBytes, sizeBytes);
        boolean hasShrunk = peakBytes - sizeBytes >= Math.max(SHRINK_MIN_BYTES, sizeBytes);
        if (hasShrunk && sizeBytes < lowBytes - lowBytes / 16) {
            lowBytes = sizeBytes;
            dueMs = nowMs + PAUSE_MS;
        }
        if (nowMs < dueMs) {
            return;
        }
        lowBytes = Long.MAX_VALUE;
        if (hasShrunk) {
            snapshot.run();
            peakBytes = sizeBytes;
            firstIndex = index;
            dueMs = nowMs + PAUSE_MS;
        } else if (firstIndex != 0 && index > firstIndex) {
            snapshot.run();
            firstIndex = 0;
        } else if (firstIndex != 0) {
            emptyEntry.run();
            dueMs = nowMs + PAUSE_MS;
        }
    }
}
