package dev.steppe.raft.snapshot;

/**
 * The last entry that a snapshot contains.
 *
 * @param index its index, from 1
 * @param term its term, from 1
 * @param chainCrc its chain checksum, with which the next entry can be checked after this one was truncated
 * @param logTimeMs its log time in milliseconds, not negative
 */
public record SnapshotPosition(long index, long term, int chainCrc, long logTimeMs) {
    /** Refuses values that no entry can have. */
    public SnapshotPosition {
        if (index < 1 || term < 1 || logTimeMs < 0) {
            throw new IllegalArgumentException("a snapshot position is invalid: index, term, log time = " + index + ", "
                    + term + ", " + logTimeMs);
        }
    }
}
