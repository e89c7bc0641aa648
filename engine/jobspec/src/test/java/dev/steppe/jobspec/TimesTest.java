package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moments as people write them. */
final class TimesTest {
    private static final long NOON_MS = 1_780_315_200_000L; // 2026-06-01T12:00:00Z

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-06-01T12:00:00Z",
                "2026-06-01 12:00:00Z",
                "2026-06-01t12:00z",
                "2026-06-01T12:00:00+0000",
                "2026-06-01 12:00:00+00",
                "2026-06-01 12:00:00 UTC",
                "2026-06-01 14:00:00.000 +0200 CEST",
                "2026-06-01T07:30:00-04:30",
            })
    void readsMomentsInEverySpelling(String text) {
        assertEquals(NOON_MS, Times.momentMs(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2026-06-01", "2026-06-01 12:00:00", "01/06/2026 12:00", "noon", "12:00:00Z", "T", " "})
    void rejectsAmbiguousTimes(String text) {
        assertEquals(-1, Times.momentMs(text));
    }
}
