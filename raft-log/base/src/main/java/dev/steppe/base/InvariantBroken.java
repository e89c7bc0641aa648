package dev.steppe.base;

/** An invariant was violated. Nothing recovers from it; the server stops, with the numbers in the message. */
public final class InvariantBroken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvariantBroken(String message) {
        super(message);
    }
}
