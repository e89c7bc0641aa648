package dev.steppe.check;

/** A rule in {@code engine/docs/internals/checks.md} was broken. */
public final class InvariantViolated extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    /**
     * A violation.
     *
     * @param invariant ID of the rule
     * @param detail a message with the numbers
     */
    public InvariantViolated(String invariant, String detail) {
        super(detail);
        this.invariant = invariant;
    }

    /** ID of the rule. */
    public String invariant() {
        return invariant;
    }

    /** A message with the numbers. */
    public String detail() {
        return String.valueOf(getMessage());
    }

    static void unless(boolean holds, String invariant, String detail, long first, long second) {
        if (!holds) {
            throw new InvariantViolated(invariant, detail + " = " + first + ", " + second);
        }
    }

    static void unless(boolean holds, String invariant, String detail, long first, long second, long third) {
        if (!holds) {
            throw new InvariantViolated(invariant, detail + " = " + first + ", " + second + ", " + third);
        }
    }
}
