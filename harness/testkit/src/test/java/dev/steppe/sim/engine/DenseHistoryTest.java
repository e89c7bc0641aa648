package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job converges by its own evaluations, however the events of its nodes, clients and operator overlap. */
@Tag("simulation")
class DenseHistoryTest {
    private static final int EVENT_COUNT = 256;

    @Test
    void convergesWithoutTheSweep() throws OperatingFault {
        assertClean(0, 2);
    }

    @Test
    @Tag("campaign")
    void convergesWithoutTheSweepInMoreHistories() throws OperatingFault {
        assertClean(2, 20);
    }

    /**
     * In this order, no evaluation followed: the first report on a disconnected node; a longer {@code lost_after}; the
     * end of an outdated system or batch allocation; the closing of a node under a waiting update of a system job or a
     * service.
     */
    @ParameterizedTest
    @ValueSource(longs = {26, 346, 1839, 2473, 43, 4877})
    @Tag("campaign")
    void convergesInSeedsOfPastFailures(long seed) throws OperatingFault {
        assertClean(seed, seed + 1);
    }

    @Test
    @Tag("extended")
    void convergesWithoutTheSweepInManyHistories() throws OperatingFault {
        assertClean(20, 5_000);
    }

    private static void assertClean(long firstSeed, long endSeed) throws OperatingFault {
        for (long seed = firstSeed; seed < endSeed; seed++) {
            if (violation(seed, eventsOf(seed)) != null) {
                try (DenseHistory history = new DenseHistory(seed, view -> {})) {
                    assertNull(history.play(shortest(seed)), "seed " + seed + ": " + history.steps());
                }
            }
        }
    }

    static List<Long> eventsOf(long seed) {
        return new SplittableRandom(seed).longs(EVENT_COUNT).boxed().toList();
    }

    static @Nullable String violation(long seed, List<Long> events) throws OperatingFault {
        try (DenseHistory history = new DenseHistory(seed, view -> {})) {
            return history.play(events);
        }
    }

    /** The events of a failing seed without those that the failure does not need. */
    static List<Long> shortest(long seed) throws OperatingFault {
        List<Long> events = eventsOf(seed);
        for (int length = EVENT_COUNT / 2; length > 0; length /= 2) {
            for (int end = events.size(); end >= length; end -= length) {
                List<Long> fewer = new ArrayList<>(events);
                fewer.subList(end - length, end).clear();
                events = violation(seed, fewer) == null ? events : fewer;
            }
        }
        return events;
    }
}
