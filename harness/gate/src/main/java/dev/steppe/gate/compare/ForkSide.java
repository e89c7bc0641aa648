package dev.steppe.gate.compare;

import java.util.Locale;

/** One of the two builds that a gate compares. */
public enum ForkSide {
    BASE,
    HEAD;

    /** As it is written in messages and the names of files. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
