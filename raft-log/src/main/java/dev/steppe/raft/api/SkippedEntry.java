package dev.steppe.raft.api;

/**
 * One log entry that no member applies, by an operator's decision. Index and term identify it: no two entries of a
 * group have both in common.
 *
 * @param index 1 or more
 * @param term term of the entry, 1 or more
 */
public record SkippedEntry(long index, long term) {
    /** Refuses an index or term below 1. */
    public SkippedEntry {
        if (index < 1 || term < 1) {
            throw new IllegalArgumentException(
                    "the index and term of an entry must be 1 or more, not index " + index + " of term " + term);
        }
    }
}
