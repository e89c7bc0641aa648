package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.base.OperatingFault;
import dev.steppe.effort.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job converges by its own evaluations, however the events of its nodes, clients and operator overlap. */
class DenseHistoryTest {
    private static final int EVENT_COUNT = 256;

    /** CI derives the property from the commit, so that each commit meets other histories. */
    @Test
    @Tag("campaign")
    @Tag("effort")
    void convergesWithoutTheSweep() throws OperatingFault {
        long firstSeed = Long.getLong("steppe.firstSeed", 0);
        assertClean(firstSeed, firstSeed + Effort.times(12));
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
