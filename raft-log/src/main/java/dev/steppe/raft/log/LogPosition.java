package dev.steppe.raft.log;

/**
 * An entry's position in the history of a group. Identifies the last entry of a snapshot, and the entry after which a
 * truncated log begins.
 *
 * @param index of the entry, from 1; 0 in {@link #ORIGIN}
 * @param term of the entry
 * @param chainCrc chain checksum at the entry, see {@link EntryChain}
 * @param logTimeMs log time of the entry in milliseconds
 */
public record LogPosition(long index, long term, int chainCrc, long logTimeMs) {
    /** Before the first entry. */
    public static final LogPosition ORIGIN = new LogPosition(0, 0, EntryChain.ORIGIN, 0);

    /** Refuses a negative index, and a term that contradicts the index. */
    public LogPosition {
        if (index < 0 || term < 0 || (index == 0) != (term == 0)) {
            throw new IllegalArgumentException("a log position is invalid: index " + index + ", term " + term);
        }
    }
}
