package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Six planners, and a backlog of 50 ms. */
final class PlannerScalingTest {
    private final PlannerScaling scaling = new PlannerScaling(6, 50);
    private int heldUpCount;

    private List<Integer> countsAt(boolean waits, int nodeCount, Integer... timesMs) {
        return Stream.of(timesMs)
                .map(nowMs -> {
                    scaling.update(waits, heldUpCount, true, nodeCount, nowMs);
                    return scaling.activeCount();
                })
                .toList();
    }

    @Test
    void doublesForEachBacklogAndHalvesAfterEachSecondWithoutOne() {
        assertEquals(List.of(1, 1, 2, 2, 4, 6, 6), countsAt(true, 1, 1_000, 1_049, 1_050, 1_099, 1_100, 1_150, 1_200));
        assertEquals(List.of(6, 3, 3, 1), countsAt(false, 1, 2_199, 2_200, 3_199, 4_200));
    }

    @Test
    void aQueueThatBecomesEmptyIsNoBacklog() {
        countsAt(true, 1, 0, 40);
        countsAt(false, 1, 41);

        assertEquals(List.of(1, 1, 2), countsAt(true, 1, 60, 109, 110));
    }

    @Test
    void waitsLongerInALargeFleet() {
        assertEquals(List.of(1, 1, 2), countsAt(true, 100_000, 0, 149, 150));
    }

    @Test
    void addsNoPlannerWhileHalfOfThemWaitForTheLogAndGivesUpThoseThatAllDo() {
        assertEquals(List.of(1, 2, 4), countsAt(true, 1, 0, 50, 100));

        heldUpCount = 2;
        assertEquals(List.of(4, 4, 4), countsAt(true, 1, 150, 1_000, 2_000));
        heldUpCount = 3;
        assertEquals(List.of(4, 2), countsAt(true, 1, 2_950, 3_000));
        heldUpCount = 0;
        assertEquals(List.of(2, 4), countsAt(true, 1, 3_049, 3_050));
    }
}
