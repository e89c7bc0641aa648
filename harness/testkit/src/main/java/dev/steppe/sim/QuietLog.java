package dev.steppe.sim;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Silences the log of Steppe until {@link #restore}: warnings about simulated faults would bury the report. */
public final class QuietLog {
    private final Logger logger = Logger.getLogger("dev.steppe");
    private final @Nullable Level level = logger.getLevel();

    public QuietLog() {
        logger.setLevel(Level.OFF);
    }

    public void restore() {
        logger.setLevel(level);
    }
}
