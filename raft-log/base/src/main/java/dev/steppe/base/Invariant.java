package dev.steppe.base;

/**
 * Creates the exception for a broken invariant: {@code throw Invariant.broken("forced beyond sent: forced, next",
 * forced, next)}. The checks are never switched off; whoever catches {@link InvariantBroken} stops the server.
 */
public final class Invariant {
    private Invariant() {}

    /** The exception to throw; {@code what} names the numbers in their order. */
    public static InvariantBroken broken(String what, long first) {
        return new InvariantBroken(what + " = " + first);
    }

    /** The exception to throw; {@code what} names the numbers in their order. */
    public static InvariantBroken broken(String what, long first, long second) {
        return new InvariantBroken(what + " = " + first + ", " + second);
    }

    /** The exception to throw; {@code what} names the numbers in their order. */
    public static InvariantBroken broken(String what, long first, long second, long third) {
        return new InvariantBroken(what + " = " + first + ", " + second + ", " + third);
    }

    /** The exception to throw; {@code what} names the violated invariant, {@code where} the object. */
    public static InvariantBroken broken(String what, String where) {
        return new InvariantBroken(what + ": " + where);
    }
}
