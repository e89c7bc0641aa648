package dev.steppe.agent.config;

import java.util.List;

/**
 * How the addresses of {@code retry_join} are tried.
 *
 * @param intervalMs the pause after a failed attempt; 0 = none is set
 * @param maxCount the attempts after the first; 0 = no limit
 */
public record RetryConfig(long intervalMs, int maxCount) {
    static final String INTERVAL = "retry_interval";
    static final String MAX = "retry_max";

    /** Nomad's, so that a limit lasts as long as its author expects. */
    private static final long DEFAULT_INTERVAL_MS = 30_000;

    private static final int COUNT_MAX = 1_000_000;
    private static final long INTERVAL_MAX_MS = 24 * 3_600_000;

    /** Later sections win. */
    static RetryConfig read(List<ConfigSection> sections) {
        long intervalMs = 0;
        int maxCount = 0;
        for (ConfigSection section : sections) {
            long configuredMs = section.timeMs(INTERVAL, -1);
            if (configuredMs == 0 || configuredMs > INTERVAL_MAX_MS) {
                section.problem(INTERVAL, "must be between 1ms and 24h");
            }
            intervalMs = configuredMs > 0 ? configuredMs : intervalMs;
            maxCount = section.whole(MAX, 0, COUNT_MAX, maxCount);
        }
        return new RetryConfig(intervalMs == 0 && maxCount > 0 ? DEFAULT_INTERVAL_MS : intervalMs, maxCount);
    }

    /** The time from the first attempt to the last; 0 = no limit. */
    long timeoutMs() {
        return intervalMs * maxCount;
    }
}
