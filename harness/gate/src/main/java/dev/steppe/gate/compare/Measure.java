package dev.steppe.gate.compare;

import java.util.Locale;

/** What a fork is run for. */
public enum Measure {
    /** Amounts of work, which do not depend on the machine or its load. */
    COUNTS,
    /** Durations and rates, which need a calm machine. */
    TIMES;

    /** As it is written in options and documents. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
