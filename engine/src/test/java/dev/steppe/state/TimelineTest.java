package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.time.Epoch;
import dev.steppe.model.time.Timeline;
import org.junit.jupiter.api.Test;

final class TimelineTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long ORIGIN_MS = 500_000 * HOUR_MS;

    private final StateStore store = new StateStore();

    @Test
    void recordsNothingBeforeTheFirstEpoch() {
        store.recordTime(1, 100);
        assertSame(Timeline.NONE, store.commit(1, 100).timeline());
    }

    @Test
    void letsEntriesOfOneMomentShareAMark() {
        store.begin(new Epoch(1, 0, ORIGIN_MS, 7));
        store.recordTime(2, 100);
        store.recordTime(3, 109);
        store.recordTime(4, 110);
        Timeline timeline = store.commit(4, 110).timeline();

        assertEquals(3, timeline.markCount());
        assertEquals(ORIGIN_MS + 100, timeline.writtenMs(3));
        assertEquals(ORIGIN_MS + 110, timeline.writtenMs(4));
    }

    @Test
    void keepsEarlierTimesWhenLogTimeHasStoodStill() {
        store.begin(new Epoch(1, 0, ORIGIN_MS, 7));
        store.recordTime(2, 100);
        store.begin(new Epoch(4, 100, ORIGIN_MS + HOUR_MS, 8));
        store.recordTime(5, 200);
        Timeline timeline = store.commit(5, 200).timeline();

        assertEquals(ORIGIN_MS + 100, timeline.writtenMs(2));
        assertEquals(ORIGIN_MS + 100, timeline.wallMs(100));
        assertEquals(ORIGIN_MS + 900, timeline.wallMs(900, 2));
        assertEquals(ORIGIN_MS + HOUR_MS + 200, timeline.writtenMs(5));
        assertEquals(ORIGIN_MS + HOUR_MS + 200, timeline.wallMs(200));
        assertEquals(7, timeline.salt(3));
        assertEquals(8, timeline.salt(4));
    }

    @Test
    void estimatesEntriesBeforeTheFirstEpochAndGivesThemNoSalt() {
        store.tx().mark(10, 5_000);
        store.begin(new Epoch(20, 9_000, ORIGIN_MS, 7));
        Timeline timeline = store.commit(20, 9_000).timeline();

        assertEquals(ORIGIN_MS + 5_000, timeline.writtenMs(12));
        assertEquals(0, timeline.salt(19));
    }

    @Test
    void keepsOnlyTheMarksOfRowsAfterAnHourAndLeavesOlderViewsAlone() {
        store.begin(new Epoch(1, 0, ORIGIN_MS, 7));
        for (int index = 2; index < 10_000; index++) {
            if (index == 500 || index == 7_000) {
                store.tx().putKeyValue("key", Opaque.NONE, index);
            }
            store.recordTime(index, 100L * index);
        }
        Timeline before = store.commit(9_999, 999_900).timeline();
        store.recordTime(10_000, HOUR_MS);
        Timeline after = store.commit(10_000, HOUR_MS).timeline();

        assertEquals(4, after.markCount());
        assertEquals(ORIGIN_MS + 50_000, after.writtenMs(500));
        assertEquals(ORIGIN_MS + 700_000, after.writtenMs(7_000));
        assertEquals(ORIGIN_MS + HOUR_MS, after.writtenMs(10_000));
        assertEquals(ORIGIN_MS + 200, before.writtenMs(2));
    }
}
