package dev.steppe.feasible;

import org.jspecify.annotations.Nullable;

/** Parses booleans as written in node attributes ({@code engine/docs/reference/feasibility.md#drivers}). */
final class BooleanText {
    private BooleanText() {}

    /** The value; null if the text is not a boolean. */
    static @Nullable Boolean of(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> Boolean.TRUE;
            case "0", "f", "F", "false", "FALSE", "False" -> Boolean.FALSE;
            default -> null;
        };
    }
}
