package dev.steppe.realgroup.member;

/** A known bug that the checks of a run must detect, or none. */
public enum Flaw {
    NONE,
    /** Every member answers reads immediately from its own state. */
    READS_WITHOUT_ASKING_OTHERS,
    /** A member that considers itself leader answers reads immediately. */
    LEADER_READS_WITHOUT_ASKING_OTHERS,
    /** Writes are acknowledged when they are appended, before they are committed. */
    ACKNOWLEDGES_BEFORE_COMMIT,
    /** Commands of sessions are proposed without their session, so that every repetition is applied. */
    FORGETS_SESSIONS
}
