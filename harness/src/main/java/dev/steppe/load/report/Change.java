package dev.steppe.load.report;

import java.util.Locale;

/** How a figure differs between two runs. */
enum Change {
    BETTER,
    WORSE,
    /** No difference beyond the noise. */
    SAME,
    /** A run lacks the figure. */
    UNKNOWN;

    /** Equal builds differ by this much from run to run, even on a quiet machine. */
    static final int NOISE_PCT = 10;

    static Change of(double before, double after, boolean isHigherBetter) {
        if (Double.isNaN(before) || Double.isNaN(after)) {
            return UNKNOWN;
        }
        if (100 * Math.max(before, after) <= (100 + NOISE_PCT) * Math.min(before, after)) {
            return SAME;
        }
        return (after > before) == isHigherBetter ? BETTER : WORSE;
    }

    /** The word in documents. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The word in tables, which mark only a difference. */
    String mark() {
        return this == BETTER || this == WORSE ? text() : "";
    }
}
