package dev.steppe.sim;

import java.util.Map;

/**
 * The ranges of the numbers that determine the time and memory of a replay. Every scene that the generators draw must
 * lie within them, or a failed seed could not be replayed. The manual's page on {@code sim} lists them.
 */
final class SceneLimits {
    /** One hour, which is also the longest phase of a seed. */
    static final long TIME_MAX_MS = 3_600_000;

    private static final Map<String, Long> MAX_BY_FIELD = Map.ofEntries( // look-up only
            Map.entry("durationMs", TIME_MAX_MS),
            Map.entry("afterMs", TIME_MAX_MS),
            Map.entry("unreachableMs", TIME_MAX_MS),
            Map.entry("byMs", TIME_MAX_MS),
            Map.entry("count", 10_000L),
            Map.entry("clientCount", 1_000L),
            Map.entry("counts", 10L),
            Map.entry("canaryCount", 10L),
            Map.entry("plannerCount", 16L),
            Map.entry("voterCount", 9L),
            Map.entry("spareCount", 9L),
            Map.entry("payloadMaxBytes", 1L << 20),
            Map.entry("imageBytes", 1L << 20));

    private SceneLimits() {}

    /** Throws {@link IllegalArgumentException} if the field has a range, and the value lies outside it. */
    static void check(String field, long value) {
        Long max = MAX_BY_FIELD.get(field);
        if (max != null && (value < 0 || value > max)) {
            throw new IllegalArgumentException(field + " must be from 0 to " + max + ", not " + value);
        }
    }
}
