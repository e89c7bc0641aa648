package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.effort.Effort;
import dev.steppe.sim.Course;
import dev.steppe.sim.SeedOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A region schedules correctly, whatever happens to its servers, nodes and jobs. */
class EngineSimulationTest {
    private static final long FAULTS_MS = 40_000;
    private static final long SHORT_FAULTS_MS = 5_000;

    private static SeedOutcome play(long seed, long faultsMs) {
        return new EngineRun(Setup.of(seed), Course.random(seed), null).play(faultsMs);
    }

    private static SortedMap<String, Long> playAll(long firstSeed, int count) {
        SortedMap<String, Long> coverage = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            SeedOutcome outcome = play(seed, FAULTS_MS);
            outcome.coverage().forEach((mark, met) -> coverage.merge(mark, met, Long::sum));
            if (outcome.failure() != null) {
                failures.add("seed " + seed + ": " + outcome.failure());
            }
        }
        assertEquals(List.of(), failures);
        return coverage;
    }

    @Test
    void sameSeedGivesSameRun() {
        SeedOutcome outcome = play(2, SHORT_FAULTS_MS);
        assertEquals(null, outcome.failure());
        assertEquals(outcome, play(2, SHORT_FAULTS_MS));
        assertNotEquals(outcome.traceHash(), play(3, SHORT_FAULTS_MS).traceHash());
    }

    /** CI derives the property from the commit, so that each commit meets other histories. */
    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        SortedMap<String, Long> coverage = playAll(Long.getLong("steppe.firstSeed", 1), Effort.times(10));
        assertNotEquals(0L, coverage.getOrDefault("allocation-placed", 0L));
        assertNotEquals(0L, coverage.getOrDefault("plan-took-shortcut", 0L));
    }

    /** In this seed, one group of a job is blocked while another waits for the client of a lost allocation. */
    @Test
    @Tag("campaign")
    void expectsNoReplacementWhileAClientMayStillRunTheAllocation() {
        playAll(2_000_269, 1);
    }

    /** In this seed, a job is purged and submitted again before a client has read it, and its deployment fails. */
    @Test
    @Tag("campaign")
    void leavesNoAllocationOfAPurgedJobPending() {
        playAll(3_003_288, 1);
    }

    /** In this seed, a forced drain gets a deadline while the entry that moves its allocations is on its way. */
    @Test
    @Tag("campaign")
    void movesAllocationsByTheDrainThatTheLeaderSaw() {
        playAll(4_003_261, 1);
    }

    /** In this seed, a promoted canary fails for good, and a younger allocation with its name was stopped. */
    @Test
    @Tag("campaign")
    void keepsAFailedAllocationThatCountsForItsGroup() {
        playAll(5_001_356, 1);
    }

    /** In this seed, a group that lacks allocations loses others, which have {@code stop_on_client_after}. */
    @Test
    @Tag("campaign")
    void placesMissingAllocationsWhileLostOnesEnd() {
        playAll(5_002_206, 1);
    }

    /** In this seed, a job that was purged and submitted again waits for the ports of its own old allocations. */
    @Test
    @Tag("campaign")
    void reservesNoNodeForTheEndOfAServiceThatStays() {
        playAll(13_003_288, 1);
    }

    /** In this seed, the log of a new leader accepts a registration while its apply agent is stalled. */
    @Test
    @Tag("campaign")
    void waitsForANodeThatRegisteredBeforeTheAgentsLed() {
        playAll(13_003_669, 1);
    }

    /** A mark that stays missing means that a fault or a request is no longer effective. */
    @Test
    @Tag("extended")
    void keepsRulesInSeedsThatMeetEveryMark() {
        SortedMap<String, Long> missing = playAll(1_000, 200);
        missing.values().removeIf(count -> count > 0);
        assertEquals(Map.of(), missing);
    }

    @Test
    void reportsARunThatNeverEnds() {
        EngineRun run = new EngineRun(Setup.of(2), Course.of(new TreeMap<>()), null);
        SeedOutcome outcome = run.play(() -> {
            run.world().allowEvents(1_000);
            spin(run.world());
            run.world().run(1);
        });
        assertEquals("LIVENESS", Objects.requireNonNull(outcome.failure()).invariant());
    }

    private static void spin(EngineWorld world) {
        world.after(0, () -> spin(world));
    }
}
