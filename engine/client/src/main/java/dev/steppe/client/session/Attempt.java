package dev.steppe.client.session;

/** A request that is repeated when it fails or is due again. Owned by the session's thread. */
final class Attempt {
    private boolean isOpen;
    private long dueMs = Long.MIN_VALUE;

    boolean begin(long nowMs) {
        boolean begins = !isOpen && nowMs >= dueMs;
        isOpen |= begins;
        return begins;
    }

    void makeDue() {
        dueMs = Long.MIN_VALUE;
    }

    void end(long newDueMs) {
        isOpen = false;
        dueMs = newDueMs;
    }
}
