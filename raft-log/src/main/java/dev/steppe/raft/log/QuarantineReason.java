package dev.steppe.raft.log;

/**
 * Why a server neither votes nor counts until a leader that was elected without it has restored it. Stored with term
 * and vote, so that it survives restarts.
 */
public enum QuarantineReason {
    /** The server votes and counts. */
    NONE(0),
    /**
     * Unexplained bytes after the last whole batch: either a power loss interrupted a batch that was never
     * acknowledged, or an acknowledged batch was damaged.
     */
    DOUBTFUL(1),
    /** Something that the server had acknowledged is missing. */
    DAMAGED(2),
    /** The directory was just created; nobody knows yet whether this server had another one before. */
    BLANK(3),
    /** The directory is an older copy of itself: intact, but without later votes and acknowledged entries. */
    RESTORED(4);

    private final long code;

    QuarantineReason(long code) {
        this.code = code;
    }

    /** The stored value. */
    long code() {
        return code;
    }

    /** The constant for {@code code}; an unknown code is from a newer release and counts as {@link #DAMAGED}. */
    static QuarantineReason ofCode(long code) {
        if (code == NONE.code) {
            return NONE;
        }
        if (code == BLANK.code) {
            return BLANK;
        }
        if (code == RESTORED.code) {
            return RESTORED;
        }
        return code == DOUBTFUL.code ? DOUBTFUL : DAMAGED;
    }
}
