package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.time.Timeline;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leadership begins at log time 1,000. */
final class EpochStarterTest {
    private static final long ORIGIN_MS = 5_000_000;
    private static final int LEVEL = ApplyRule.NEWEST_LEVEL;

    private final ManualLog log = new ManualLog();
    private long originMs = ORIGIN_MS;
    private final EpochStarter epochs = new EpochStarter(log.proposals, () -> originMs + log.nowMs, () -> 9);

    @Test
    void beginsAnEpochWithEachLeadership() {
        epochs.lead(LEVEL, log.nowMs);
        epochs.lead(LEVEL, log.nowMs);

        assertEquals(Collections.nCopies(2, new Command.BeginEpoch(ORIGIN_MS, 9)), log.open());
    }

    @Test
    void waitsForTheLevelThatKeepsATimeline() {
        epochs.lead(1, log.nowMs);
        assertEquals(List.of(), log.open());

        assertEquals(1, epochs.doWork(2, log.nowMs));
    }

    @Test
    void correctsADriftOfMoreThanASecondOnceAMinute() {
        epochs.lead(LEVEL, log.nowMs);
        log.commit();

        assertEquals(0, check(60_000, 1_000));
        assertEquals(0, check(59_999, -1_001));
        assertEquals(1, check(1, -1_001));

        assertEquals(List.of(new Command.BeginEpoch(ORIGIN_MS - 1_001, 9)), log.open());
    }

    @Test
    void followsTwoJumpsAMinuteAtOnce() {
        epochs.lead(LEVEL, log.nowMs);

        assertEquals(0, check(1, Timeline.SKEW_MAX_MS));
        assertEquals(1, check(1, Timeline.SKEW_MAX_MS + 1));
        assertEquals(1, check(1, 0));
        assertEquals(0, check(1, 500_000));
        assertEquals(1, check(60_000, 500_000));
        assertEquals(1, check(1, 0));
    }

    private int check(long passedMs, long offsetMs) {
        log.nowMs += passedMs;
        originMs = ORIGIN_MS + offsetMs;
        return epochs.doWork(LEVEL, log.nowMs);
    }
}
