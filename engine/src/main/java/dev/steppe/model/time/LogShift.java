package dev.steppe.model.time;

/**
 * What the state of a region adds to index, term and log time of every entry of its Raft log. The rows of a restored
 * snapshot were written by another log, which may have been far ahead; with the shift, later entries continue above
 * both logs, and Raft itself need not know of the restore.
 *
 * <ul>
 *   <li>The index continues 2^20 above the highest of the region's index, the snapshot's index, and a minimum in the
 *       command. For that minimum, agents add 10 to the snapshot's index for each millisecond of its age, up to a year,
 *       to cover entries that a lost region wrote after the save.
 *   <li>The term continues above that of the region and of every allocation, so plans of earlier terms are refused.
 *   <li>Log time continues at the later of the two times.
 * </ul>
 *
 * @param restoreIndex shifted index of the last restore, at which every row has changed whatever its own index says
 * @param fenceEndMs shifted log time until which commands are refused, because a leader may have derived them from the
 *     state before the restore; 0 once a leader has begun on the restored state
 */
public record LogShift(long index, long term, long logTimeMs, long restoreIndex, long fenceEndMs) {
    /** No snapshot was ever restored. */
    public static final LogShift NONE = new LogShift(0, 0, 0, 0, 0);

    /** A copy without a fence. */
    public LogShift unfenced() {
        return new LogShift(index, term, logTimeMs, restoreIndex, 0);
    }
}
