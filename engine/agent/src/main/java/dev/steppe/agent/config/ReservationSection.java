package dev.steppe.agent.config;

import dev.steppe.jobspec.Times;
import dev.steppe.model.config.ReservationConfig;
import org.jspecify.annotations.Nullable;

/** Reads the block {@code server.reservation}. */
final class ReservationSection {
    private static final String AFTER = "after";
    private static final String BY_PRIORITY = "by_priority";

    private ReservationSection() {}

    /** Null if the block sets nothing. */
    static @Nullable ReservationConfig read(ConfigSection section) {
        boolean isSet = section.isUnread(AFTER) || section.isUnread(BY_PRIORITY);
        boolean byPriority = section.flag(BY_PRIORITY, true);
        String after = section.text(AFTER, "never");
        long afterMs = after.equals("never") ? ReservationConfig.NEVER : Times.durationMs(after);
        if (!after.equals("never") && (afterMs < 0 || afterMs > ReservationConfig.AFTER_MAX_MS)) {
            section.problem(AFTER, "must be a duration such as \"10m\", of at most 8760h, or \"never\"");
            return null;
        }
        return isSet ? new ReservationConfig(afterMs, byPriority) : null;
    }
}
