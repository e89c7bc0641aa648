package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tries every order of messages and events within a bound. */
class BoundedSearchTest {
    private static final long FAULTS_MS = 9_000;

    private static boolean isOfMessage(String name) {
        return name.startsWith("message");
    }

    private static boolean isAny(String name) {
        return isOfMessage(name) || name.matches("(entry|event|allocation|release) .*");
    }

    /** The setting of one, two or three regions; the other choices are positions in {@link Setting}. */
    private static SortedMap<String, Integer> setting(int regionCount, int maxParallel, int policy) {
        SortedMap<String, Integer> base = new TreeMap<>();
        base.put("regions 1", regionCount - 1);
        base.put("max_parallel 1", (maxParallel + regionCount) % (regionCount + 1));
        base.put("on_failure 1", policy);
        base.put("auto_revert 1", 1);
        return base;
    }

    private static long search(SortedMap<String, Integer> base, Predicate<String> isTried, int deviationsMax) {
        BoundedSearch search = new BoundedSearch(FAULTS_MS, isTried);
        assertNull(search.search(base, deviationsMax), base.toString());
        return search.runCount();
    }

    @Test
    void findsNothingOnACalmDay() {
        for (int regionCount = 1; regionCount <= 3; regionCount++) {
            search(setting(regionCount, 1, 0), BoundedSearchTest::isAny, 0);
        }
    }

    /** Each message late, lost or twice, each entry slow or the last of its leader, each event at each moment. */
    @Test
    @Tag("extended")
    void keepsRulesWhateverSingleThingGoesWrongInUpToThreeRegions() {
        long runCount = 0;
        for (int regionCount = 1; regionCount <= 3; regionCount++) {
            for (int maxParallel = 0; maxParallel <= regionCount; maxParallel++) {
                for (int policy = 0; policy < 3; policy++) {
                    runCount += search(setting(regionCount, maxParallel, policy), BoundedSearchTest::isAny, 1);
                }
            }
        }
        assertTrue(runCount > 10_000, "only " + runCount + " runs");
    }

    @Test
    @Tag("extended")
    void keepsRulesWhateverTwoMessagesOfTwoRegionsAreLateLostOrTwice() {
        assertTrue(search(setting(2, 1, 0), BoundedSearchTest::isOfMessage, 2) > 10_000);
    }
}
