package dev.steppe.raft.recovery;

/** Result of creating a new group from an old member. */
public sealed interface ForceNewClusterVerdict {
    /**
     * The new group is complete, forced and read back.
     *
     * @param oldClusterId identity of the old group
     * @param memberId the only member, with its old id unless another was requested
     * @param directoryId id of the new directory
     * @param snapshotIndex last entry of its snapshot; 0 if there is none
     * @param lastIndex last entry that was kept
     * @param lastTerm term of the last entry
     * @param isTailLeft whether there were unexplained bytes after the last entry; they were not copied
     */
    record Rescued(
            long oldClusterId,
            int memberId,
            long directoryId,
            long snapshotIndex,
            long lastIndex,
            long lastTerm,
            boolean isTailLeft)
            implements ForceNewClusterVerdict {}

    /** The new group cannot be created; no server will start on the new directory, which may be deleted. */
    record Refused(String sentence) implements ForceNewClusterVerdict {}
}
