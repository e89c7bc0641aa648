package dev.steppe.model.time;

/**
 * What the state of a region adds to index, term and log time of every entry of its Raft log. The rows of a restored
 * snapshot were written by another log, which may have been far ahead; with the shift, later entries continue above
 * both logs, and Raft itself need not know of the restore.
 *
 * @param restoreIndex shifted index of the last restore, at which every row has changed whatever its own index says
 * @param fenceEndMs shifted log time until which commands are refused, because a leader may have derived them from the
 *     state before the restore; 0 once a leader has begun on the restored state
 */
public record LogShift(long index, long term, long logTimeMs, long restoreIndex, long fenceEndMs) {
    /** No snapshot was ever restored. */
    public static final LogShift NONE = new LogShift(0, 0, 0, 0, 0);

    /** The same without a fence. */
    public LogShift unfenced() {
        return new LogShift(index, term, logTimeMs, restoreIndex, 0);
    }
}
