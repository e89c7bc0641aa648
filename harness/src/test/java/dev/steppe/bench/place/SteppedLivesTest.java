package dev.steppe.bench.place;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class SteppedLivesTest {
    private static final int JOB_COUNT = 16;

    private static SteppedLives.LogUse play() throws Exception {
        try (SteppedLives lives = new SteppedLives(3, 100)) {
            SteppedLives.LogUse use = lives.play(JOB_COUNT, SteppedLives.Arrival.PACED);

            assertTrue(lives.placementCount() > JOB_COUNT);
            assertEquals(0, lives.view().jobCount());
            return use;
        }
    }

    @Test
    void jobsLiveUntilTheirCollectionAndWriteTheSameEachTime() throws Exception {
        SteppedLives.LogUse use = play();

        assertTrue(use.forceCount() >= JOB_COUNT && use.entryCount() >= use.forceCount(), use::toString);
        assertEquals(use, play());
    }
}
