package dev.steppe.raft.api;

/**
 * Receives the outcome of a request to close a session, once. Called on an agent of the server: must not block;
 * exceptions are logged.
 */
public interface SessionClosing {
    /**
     * The session is open on no replica: it was closed now or before. None of its commands will be applied from now on.
     */
    void onClosed();

    /** Certainly not closed; {@code reason} is written for people. */
    void onLost(String reason);

    /** The session may or may not be closed. Try again: closing a session twice is harmless. */
    void onUnknown(String reason);
}
