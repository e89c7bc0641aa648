package dev.steppe.keyvalue;

/** The value of a row is not what its table stores: it is damaged, or has a version that this build does not know. */
public final class UnreadableRow extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableRow(String key, IllegalArgumentException cause) {
        super("the stored value of " + key + " cannot be read: " + cause.getMessage(), cause, false, false);
    }
}
