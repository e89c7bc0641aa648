package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.effort.Effort;
import dev.steppe.sim.SeedOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollouts keep their promises whatever happens to messages, leaders, regions and allocations, and so do clients. */
class RegionSimulationTest {
    private static final long FAULTS_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int CAMPAIGN_SEEDS = 60;
    private static final int CAMPAIGN_SEEDS_MAX = 400;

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

    /** CI derives the property from the commit, so that each commit meets other histories. */
    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        play(Long.getLong("steppe.firstSeed", 1), Effort.times(20));
    }

    /** In these seeds, an agent or its machine ends between the signal of a restart and the end of the task. */
    @Test
    @Tag("campaign")
    void finishesTheRestartThatAnEarlierClientBegan() {
        play(911_339, 1);
        play(920_572, 1);
    }

    /** In this seed, a damaged disk leaves a client the record of a run before the latest. */
    @Test
    @Tag("campaign")
    void startsNoRunOfAnOutdatedRecord() {
        play(941_285, 1);
    }

    /** In this seed, a client that has lost its record and was rebooted finds a failed run, and no server. */
    @Test
    @Tag("campaign")
    void restartsNoFoundRunBeforeAServerConfirmsIt() {
        play(2_000_904, 1);
    }

    /** In this seed, a draining node reports an unknown allocation, and is silent again before it is ready. */
    @Test
    @Tag("campaign")
    void waitsForLostAfterFromTheLatestDisconnect() {
        play(951_630, 1);
    }

    /** In this seed, a failed allocation is replaced beside the canary of its slot, which is then promoted. */
    @Test
    @Tag("campaign")
    void stopsOneOfTwoCurrentAllocationsInASlot() {
        play(100_030, 1);
    }

    /** In this seed, an agent stops a task, and a power cut then takes the whole record of its allocation. */
    @Test
    @Tag("campaign")
    void doesNotFailATaskThatAnUnrecordedSignalEnded() {
        play(7_001_543, 1);
    }

    /** In this seed, a global and a local token revoke the same token while its region has no leader. */
    @Test
    @Tag("campaign")
    void keepsTheFirstOfTwoConcurrentRevocations() {
        play(8_000_854, 1);
    }

    /** In this seed, a deposed leader finishes staging a version that its successor withdraws. */
    @Test
    @Tag("campaign")
    void startsNothingThatTheNextLeaderWithdraws() {
        play(9_000_681, 1);
    }

    /**
     * In this seed, a draining node is wiped while its region is away, and the next leader misses it a minute later.
     */
    @Test
    @Tag("campaign")
    void rollsOutOnceAWipedNodeIsMissed() {
        play(1_000_687, 1);
    }

    @Test
    @Tag("campaign")
    void sameSeedGivesSameRun() {
        long hash = RegionSimulation.play(7, FAULTS_NS, null).traceHash();
        assertEquals(hash, RegionSimulation.play(7, FAULTS_NS, null).traceHash());
        assertNotEquals(hash, RegionSimulation.play(8, FAULTS_NS, null).traceHash());
    }

    /** Plays on until every mark is met: one that stays missing means that a fault is no longer effective. */
    @Test
    @Tag("extended")
    void keepsRulesInSeedsThatMeetEveryMark() {
        long firstSeed = 100_000;
        SortedMap<String, Long> missing = play(firstSeed, CAMPAIGN_SEEDS);
        missing.values().removeIf(count -> count > 0);
        for (int i = CAMPAIGN_SEEDS; i < CAMPAIGN_SEEDS_MAX && !missing.isEmpty(); i++) {
            SortedMap<String, Long> coverage = play(firstSeed + i, 1);
            missing.keySet().removeIf(mark -> coverage.getOrDefault(mark, 0L) > 0);
        }
        assertEquals(Map.of(), missing);
    }
}
