package dev.steppe.raft.api;

/**
 * Receives the outcome of a membership change or a leadership transfer, once. Called on an agent of the server: must
 * not block; exceptions are logged.
 */
public interface ChangeListener {
    /** Done: the membership is committed, or another member leads. */
    void onDone();

    /** Refused or failed; nothing is in progress any more. {@code reason} is written for people. */
    void onRefused(String reason);

    /**
     * Refused for now: the same request may be accepted when another change has ended, or when a learner has caught up.
     * Calls {@link #onRefused} by default.
     */
    default void onRefusedForNow(String reason) {
        onRefused(reason);
    }

    /** Leadership or the server ended before the outcome was known. */
    void onUnknown(String reason);
}
