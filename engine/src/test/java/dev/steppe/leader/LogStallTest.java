package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log that always has an entry which is not committed. */
final class LogStallTest {
    private final ManualLog log = new ManualLog();
    private final LogStall stall = new LogStall(log);
    private long clockMs = -5_000;

    @BeforeEach
    void begin() {
        log.uncommittedCount = 1;
        stall.check(clockMs);
    }

    @Test
    void findsAStallAfterTenSecondsAndForgetsItWithTheNextCommit() {
        pass(LogStall.UNCOMMITTED_MS - 100);
        assertNull(stall.reason());
        pass(100);
        assertEquals(Refusal.of(RefusalCode.LOG_STALLED, 1), stall.reason());

        log.skip(1);

        assertNull(stall.reason());
        pass(LogStall.UNCOMMITTED_MS);
        assertNull(stall.reason());
    }

    @Test
    void takesAPauseOfTheProcessForNoStall() {
        stall.check(clockMs + 3_600_000);

        assertNull(stall.reason());
    }

    private void pass(long durationMs) {
        for (long endMs = clockMs + durationMs; clockMs < endMs; ) {
            clockMs += 100;
            stall.check(clockMs);
        }
    }
}
