package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.sim.SeedOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollouts keep their promises whatever happens to messages, leaders, regions and allocations, and so do clients. */
class RegionSimulationTest {
    private static final long FAULTS_NS = TimeUnit.SECONDS.toNanos(60);

    private static SortedMap<String, Long> play(long firstSeed, int count) {
        SortedMap<String, Long> coverage = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            SeedOutcome outcome = RegionSimulation.play(seed, FAULTS_NS, null);
            outcome.coverage().forEach((mark, met) -> coverage.merge(mark, met, Long::sum));
            if (outcome.failure() != null) {
                failures.add("seed " + seed + ": " + outcome.failure());
            }
        }
        assertEquals(List.of(), failures);
        return coverage;
    }

    @Test
    void keepsRulesForSomeSeeds() {
        play(1, 6);
    }

    @Test
    void sameSeedGivesSameRun() {
        long hash = RegionSimulation.play(7, FAULTS_NS, null).traceHash();
        assertEquals(hash, RegionSimulation.play(7, FAULTS_NS, null).traceHash());
        assertNotEquals(hash, RegionSimulation.play(8, FAULTS_NS, null).traceHash());
    }

    /** The seeds are fixed, and so are the marks: a missing mark means that a fault is no longer effective. */
    @Test
    @Tag("campaign")
    void keepsRulesInSeedsThatMeetEveryMark() {
        SortedMap<String, Long> coverage = play(100_000, 70);
        assertEquals(
                List.of(),
                coverage.keySet().stream()
                        .filter(mark -> coverage.get(mark) == 0)
                        .toList());
    }

    @Test
    @Tag("extended")
    void keepsRulesForManySeeds() {
        play(1_000_000, 3_000);
    }
}
