package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.effort.Effort;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RaftWorldTest {
    private static final long FAULTS_MS = 8_000;
    private static final int MARK_SEEDS_MAX = 5_000;

    @Test
    @Tag("campaign")
    void sceneReplaysItsSeed() {
        Seeds.assertReplays(RaftRun.WORLD, 1, 3_000);
        Seeds.assertReplays(RaftRun.WORLD, 2, 3_000);
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        int count = Effort.times(8);
        assertEquals(
                count,
                Seeds.assertClean(RaftRun.WORLD, Seeds.fresh(), count, FAULTS_MS)
                        .get("core-converged"));
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void sameSeedGivesSameRun() {
        for (long seed = 1; seed <= Effort.times(2); seed++) {
            Seeds.assertRepeats(RaftRun.WORLD, seed, FAULTS_MS);
        }
    }

    /** Plays on until every mark is met: one that stays missing means that a fault is no longer effective. */
    @Test
    @Tag("extended")
    void holdsInSeedsThatMeetEveryMark() {
        SortedSet<String> missing = unmetIn(1);
        for (long seed = 2; seed <= MARK_SEEDS_MAX && !missing.isEmpty(); seed++) {
            missing.retainAll(unmetIn(seed));
        }
        assertEquals(Set.of(), missing);
    }

    private static SortedSet<String> unmetIn(long seed) {
        SortedMap<String, Long> coverage = Seeds.assertClean(RaftRun.WORLD, seed, 1, FAULTS_MS);
        SortedSet<String> marks = new TreeSet<>(coverage.keySet());
        marks.removeIf(mark -> coverage.get(mark) > 0);
        return marks;
    }
}
