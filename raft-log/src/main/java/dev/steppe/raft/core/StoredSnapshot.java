package dev.steppe.raft.core;

import dev.steppe.raft.quorum.Membership;

/**
 * A snapshot file on this member's disk.
 *
 * @param index last entry that it contains
 * @param term term of that entry
 * @param totalBytes length of the file
 * @param membership the membership in force at that entry
 */
public record StoredSnapshot(long index, long term, long totalBytes, Membership membership) {
    /** Refuses an empty file and index 0. */
    public StoredSnapshot {
        if (index < 1 || term < 1 || totalBytes < 1) {
            throw new IllegalArgumentException(
                    "a stored snapshot is invalid: index " + index + ", term " + term + ", " + totalBytes + " bytes");
        }
    }
}
