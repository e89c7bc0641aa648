package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import java.util.List;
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
        return isOfMessage(name) || name.equals(BoundedSearch.EVENTS) || name.matches("(entry|allocation|release) .*");
    }

    /** One, two or three regions that revert a failed release. */
    private static Setting setting(int regionCount, int maxParallel, OnFailure policy) {
        Setting calm = Setting.calm(regionCount);
        RolloutStrategy strategy = RolloutStrategy.of(maxParallel, policy);
        return new Setting(
                calm.regions(), calm.counts(), strategy, true, 0, 20_000, 0, 12_000, true, false, calm.group());
    }

    private static long search(Setting setting, Predicate<String> isTried, int stepsMax) {
        BoundedSearch search = new BoundedSearch(setting, FAULTS_MS, isTried);
        assertNull(search.search(stepsMax), setting.toString());
        return search.runCount();
    }

    @Test
    void findsNothingOnACalmDay() {
        for (int regionCount = 1; regionCount <= 3; regionCount++) {
            search(setting(regionCount, 1, OnFailure.DEFAULT), BoundedSearchTest::isAny, 0);
        }
    }

    /** Each message late, lost or twice, each entry slow or the last of its leader, each event at each moment. */
    @Test
    @Tag("extended")
    void keepsRulesWhateverSingleThingGoesWrongInUpToThreeRegions() {
        long runCount = 0;
        for (int regionCount = 1; regionCount <= 3; regionCount++) {
            for (int maxParallel = 0; maxParallel <= regionCount; maxParallel++) {
                for (OnFailure policy : List.of(OnFailure.DEFAULT, OnFailure.FAIL_ALL, OnFailure.FAIL_LOCAL)) {
                    runCount += search(setting(regionCount, maxParallel, policy), BoundedSearchTest::isAny, 1);
                }
            }
        }
        assertTrue(runCount > 10_000, "only " + runCount + " runs");
    }

    @Test
    @Tag("extended")
    void keepsRulesWhateverTwoMessagesOfTwoRegionsAreLateLostOrTwice() {
        assertTrue(search(setting(2, 1, OnFailure.DEFAULT), BoundedSearchTest::isOfMessage, 2) > 10_000);
    }
}
