package dev.steppe.raft.recovery;

import dev.steppe.base.Api;

/** Result of a backup. */
@Api
public sealed interface BackupVerdict {
    /**
     * The backup is complete, forced and read back.
     *
     * @param clusterId group of the member
     * @param memberId the member
     * @param snapshotIndex last entry of its snapshot; 0 if there is none
     * @param lastIndex last entry in the backup: at least the last that was forced when the backup began
     * @param lastTerm term of the last entry
     */
    record BackedUp(long clusterId, int memberId, long snapshotIndex, long lastIndex, long lastTerm)
            implements BackupVerdict {}

    /** There is no backup; no server will start on the incomplete directory, which may be deleted. */
    record Refused(String sentence) implements BackupVerdict {}
}
