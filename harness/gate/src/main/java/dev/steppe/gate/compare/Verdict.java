package dev.steppe.gate.compare;

import java.util.Locale;

/** What a gate says about a metric, and about all of them. */
public enum Verdict {
    /** Not worse than its threshold allows. */
    PASS,
    /** Worse, and not by chance; or a benchmark of the head build failed. */
    REGRESSION,
    /** The measurements do not tell. */
    UNCLEAR;

    /** As it is written in documents. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
