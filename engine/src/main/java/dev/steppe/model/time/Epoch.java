package dev.steppe.model.time;

/**
 * A stretch of the log in which log time and wall clock advance together. Each leader begins an epoch, because log time
 * stands still while a region has no leader, and another one if its wall clock is set.
 *
 * @param firstIndex the entry that began the epoch
 * @param logTimeMs log time of that entry
 * @param originMs Unix milliseconds that correspond to log time 0
 * @param salt random; tells the entries of this epoch from those that had the same indexes in a history that was lost,
 *     for instance by restoring a backup
 */
public record Epoch(long firstIndex, long logTimeMs, long originMs, long salt) {
    /** Unix milliseconds of a log time, as the leader of this epoch saw it. */
    public long wallMs(long atLogTimeMs) {
        return originMs + atLogTimeMs;
    }
}
