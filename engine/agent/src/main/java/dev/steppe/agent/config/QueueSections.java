package dev.steppe.agent.config;

import dev.steppe.jobspec.Times;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The blocks {@code server.reservation}, {@code server.queue_policy} and {@code server.time_limits}; each is null if it
 * sets nothing. What a block omits is as in a new region.
 */
public record QueueSections(
        @Nullable ReservationConfig reservation,
        @Nullable QueuePolicy policy,
        @Nullable TimeLimitPolicy timeLimits) {
    private static final String AFTER = "after";
    private static final String BY_PRIORITY = "by_priority";
    private static final String SMALL_FIRST = "small_first";
    private static final String SHARE_HALF_LIFE = "share_half_life";
    private static final String DEFAULT = "default";
    private static final String MAX = "max";
    private static final String NEVER = "never";
    private static final String OFF = "off";

    static QueueSections read(ConfigSection server) {
        return new QueueSections(
                reservationOf(server.section("reservation")),
                policyOf(server.section("queue_policy")),
                timeLimitsOf(server.section("time_limits")));
    }

    private static @Nullable ReservationConfig reservationOf(ConfigSection section) {
        boolean isSet = section.isUnread(AFTER) || section.isUnread(BY_PRIORITY);
        boolean byPriority = section.flag(BY_PRIORITY, ReservationConfig.DEFAULT.byPriority());
        long afterMs = timeMs(section, AFTER, ReservationConfig.DEFAULT.afterMs(), NEVER, ReservationConfig.NEVER);
        return isSet ? new ReservationConfig(afterMs, byPriority) : null;
    }

    private static @Nullable QueuePolicy policyOf(ConfigSection section) {
        boolean isSet = section.isUnread(SMALL_FIRST) || section.isUnread(SHARE_HALF_LIFE);
        long smallFirstMs = timeMs(section, SMALL_FIRST, QueuePolicy.DEFAULT.smallFirstMs(), OFF, 0);
        long halfLifeMs = timeMs(section, SHARE_HALF_LIFE, QueuePolicy.DEFAULT.shareHalfLifeMs(), OFF, 0);
        return isSet ? QueuePolicy.ofMillis(smallFirstMs, halfLifeMs) : null;
    }

    private static @Nullable TimeLimitPolicy timeLimitsOf(ConfigSection section) {
        boolean isSet = section.isUnread(DEFAULT) || section.isUnread(MAX);
        long defaultMs = timeMs(section, DEFAULT, 0, OFF, 0);
        long maxMs = timeMs(section, MAX, 0, OFF, 0);
        if (maxMs != 0 && defaultMs > maxMs) {
            section.problem(DEFAULT, "must not be above max");
            return null;
        }
        return isSet ? TimeLimitPolicy.ofMillis(defaultMs, maxMs) : null;
    }

    /** A duration, or {@code word}, which stands for {@code wordMs}. */
    private static long timeMs(ConfigSection section, String name, long defaultMs, String word, long wordMs) {
        String text = section.text(
                name, defaultMs == wordMs ? word : Duration.ofMillis(defaultMs).toHours() + "h");
        if (text.equals(word)) {
            return wordMs;
        }
        long timeMs = Times.durationMs(text);
        if (timeMs < 0 || timeMs > QueuePolicy.TIME_MAX_MS) {
            section.problem(name, "must be a duration such as \"10m\", of at most 8760h, or \"" + word + "\"");
            return defaultMs;
        }
        return timeMs;
    }
}
