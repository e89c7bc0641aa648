package dev.steppe.sim.region;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Silences the log of Steppe until {@link #restore}: warnings about simulated faults would bury the report. */
final class QuietLog {
    private final Logger logger = Logger.getLogger("dev.steppe");
    private final @Nullable Level level = logger.getLevel();

    QuietLog() {
        logger.setLevel(Level.OFF);
    }

    void restore() {
        logger.setLevel(level);
    }
}
