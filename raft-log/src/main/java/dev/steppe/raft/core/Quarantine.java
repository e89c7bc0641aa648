package dev.steppe.raft.core;

/** Whether the content of a data directory can be trusted. */
public enum Quarantine {
    /** The directory can be trusted: the member votes and counts. */
    NONE,
    /**
     * Unexplained bytes were found after the last whole batch. The member counts again once a leader has restored it,
     * or after it has heard no leader for two longest election time-outs, because all may have lost power at once.
     */
    DOUBTFUL,
    /** Acknowledged entries may be missing. The member counts again only once a leader has restored it. */
    DAMAGED,
    /**
     * The directory is an older copy of itself: intact, but without later votes and acknowledged entries. The member
     * counts again only once a leader has restored it.
     */
    RESTORED,
    /**
     * The directory was just created, and nobody knows whether this member had another one before. The member counts
     * once the group is found to be new ({@link Bootstrap}), or once a leader has restored it.
     */
    BLANK
}
