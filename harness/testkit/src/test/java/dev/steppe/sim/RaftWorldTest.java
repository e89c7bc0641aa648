package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftWorldTest {
    private static final long SAFETY_NS = TimeUnit.SECONDS.toNanos(8);
    private static final int CAMPAIGN_SEEDS = 80;

    private static SortedMap<String, Long> play(long firstSeed, int count) {
        SortedMap<String, Long> coverage = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            SeedOutcome outcome = RaftRun.play(seed, SAFETY_NS, null);
            outcome.coverage().forEach((mark, met) -> coverage.merge(mark, met, Long::sum));
            if (outcome.failure() != null) {
                failures.add("seed " + seed + ": " + outcome.failure());
            }
        }
        assertEquals(List.of(), failures);
        return coverage;
    }

    /** In this seed, a request of a member's wiped directory is refused while that member leads with a new one. */
    @Test
    @Tag("campaign")
    void takesNoRefusalOfAnEarlierTermForLostEntries() {
        play(2_004_068, 1);
    }

    /** Plays on until every mark is met: one that stays missing means that a fault is no longer effective. */
    @Test
    @Tag("extended")
    void holdsInSeedsThatMeetEveryMark() {
        SortedSet<String> missing = unmet(play(300_001, CAMPAIGN_SEEDS));
        // Only one seed in hundreds meets certain marks, so two such seeds come first.
        PrimitiveIterator.OfLong seeds = LongStream.concat(
                        LongStream.of(300_707, 300_224), LongStream.rangeClosed(300_001 + CAMPAIGN_SEEDS, 301_000))
                .iterator();
        while (!missing.isEmpty() && seeds.hasNext()) {
            missing.retainAll(unmet(play(seeds.nextLong(), 1)));
        }
        assertEquals(Set.of(), missing);
    }

    private static SortedSet<String> unmet(SortedMap<String, Long> coverage) {
        SortedSet<String> marks = new TreeSet<>(coverage.keySet());
        marks.removeIf(mark -> coverage.get(mark) > 0);
        return marks;
    }

    /**
     * Seeds that once revealed a bug: data before a partly written segment was not forced (1000898); damage during a
     * quarantine was forgotten at its end (1013733); a doubtful member was not counted among those that had forced an
     * entry (1012547); a vote request was sent after its sender had become a voter again (1013437); a hash (1003104)
     * and a removal (20038230) were sent in a term that was not forced; the checker mistook a response to a new disk
     * for a second vote (5002911); a member that caught up through an old membership left its leader for good (904052).
     */
    @ParameterizedTest
    @ValueSource(longs = {904_052, 1_000_898, 1_003_104, 1_012_547, 1_013_437, 1_013_733, 5_002_911, 20_038_230})
    @Tag("campaign")
    void keepsRulesForSeedsThatOnceRevealedABug(long seed) {
        assertNull(RaftRun.play(seed, SAFETY_NS, null).failure());
    }

    /** CI derives the property from the commit, so that each commit meets other histories. */
    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        int count = Effort.times(50);
        assertEquals(count, play(Long.getLong("steppe.firstSeed", 1), count).get("core-converged"));
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void sameSeedGivesSameRun() {
        for (long seed = 1; seed <= Effort.times(2); seed++) {
            SeedOutcome first = RaftRun.play(seed, SAFETY_NS, null);
            assertNull(first.failure());
            SeedOutcome second = RaftRun.play(seed, SAFETY_NS, null);
            assertEquals(first.traceHash(), second.traceHash());
            assertNotEquals(
                    first.traceHash(),
                    RaftRun.play(seed + 1_000, SAFETY_NS, null).traceHash());
            assertTrue(first.eventCount() > 100 && first.virtualNs() >= SAFETY_NS);
        }
    }
}
