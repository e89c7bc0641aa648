package dev.steppe.keyvalue;

/**
 * The value of a row is not what its table stores: it is damaged, or has a version that this build does not know.
 *
 * <p>Reading such a row throws this exception, except where all servers must reach the same result. There, an
 * unreadable namespace or quota admits nothing new until it is rewritten, a scaling history counts as empty, a lock
 * remains while its variable exists, and autopilot removes no server.
 */
public final class UnreadableRow extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableRow(String key, IllegalArgumentException cause) {
        super("the stored value of " + key + " cannot be read: " + cause.getMessage(), cause, false, false);
    }
}
