package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.sim.Course;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With the mixed workload, a region keeps its rules, whatever happens to its servers, nodes and jobs. */
@Tag("simulation")
class MixedSimulationTest {

    private static final long FAULTS_MS = 40_000;

    private static SeedOutcome play(long seed, long faultsMs) {
        return EngineRun.mixed(seed, Course.random(seed), null).play(faultsMs);
    }

    /** Returns the coverage of the seeds. */
    private static Map<String, Long> assertClean(LongStream seeds) {
        Map<String, Long> coverage = new TreeMap<>();
        seeds.forEach(seed -> {
            SeedOutcome outcome = play(seed, FAULTS_MS);
            outcome.coverage().forEach((mark, count) -> coverage.merge(mark, count, Long::sum));
            assertNull(outcome.failure(), "seed " + seed);
        });
        return coverage;
    }

    @Test
    void sameSeedGivesSameRun() {
        assertEquals(play(8, 5_000), play(8, 5_000));
    }

    @Test
    @Tag("campaign")
    void keepsRulesInSeedsThatUseEveryFeature() {
        Map<String, Long> coverage = assertClean(LongStream.rangeClosed(1, 12));
        assertNotEquals(0L, coverage.getOrDefault(Findings.label(EngineMark.EVALUATED_AT_REST), 0L));
        for (EngineMark mark : EngineMark.ONLY_MIXED) {
            assertNotEquals(0L, coverage.getOrDefault(Findings.label(mark), 0L), mark.name());
        }
    }

    /**
     * In this order: under a quota with shares, waiters woke each other for ever (two seeds); a waiter left its node
     * for a better share; a reconnected allocation was drained and left missing; canaries reserved what only their
     * promotion would free; an evicted allocation was lost during its shutdown, and only the sweep replaced it; a gang
     * restarted without a member that had failed in a drain; a reservation awaited services instead of batch work; a
     * replaced allocation was stopped only by the sweep; the grant of a job whose planner hung kept a node from a job
     * ahead; a failed deployment left lost allocations missing while lower names were free (two seeds); a canary
     * reserved the quota of its own service; a tight gang fitted only by chance; a reserved quota could no longer come
     * free; a waiter reserved too late after the job ahead had started; a sysbatch job reserved nothing; a promoted
     * canary was lost after its deployment had failed; a reservation counted on what another namespace took back; the
     * drain of an unhealthy allocation let its version spread.
     */
    @ParameterizedTest
    @ValueSource(
            longs = {
                1713, 1820, 2051, 2149, 2371, 2604, 3799, 600361, 700123, 800437, 801743, 802128, 1000049, 1021192,
                1030425, 1061835, 1100798, 1118004, 1120366, 1141180, 1159376, 1170903, 1181085, 1185908, 1190073,
                1192795, 1192907, 1210178, 1222023, 1230047, 1237805, 1251537, 1274427
            })
    @Tag("campaign")
    void keepsRulesInSeedsOfPastFailures(long seed) {
        assertClean(LongStream.of(seed));
    }

    /** CI derives the property from the commit, so that each commit meets other histories. */
    @Test
    @Tag("campaign")
    void keepsRulesForFreshSeeds() {
        long firstSeed = Long.getLong("steppe.firstSeed", 13);
        assertClean(LongStream.range(firstSeed, firstSeed + 4));
    }

    @Test
    @Tag("extended")
    void keepsRulesInMoreSeeds() {
        assertClean(LongStream.rangeClosed(13, 100));
    }

    @ParameterizedTest
    @CsvSource({"QM1, PL16", "QM2, PL17", "QM3, PL18", "QM4, PL23"})
    @Tag("extended")
    void findsKnownMistakes(String mutant, String rule) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, MixedSimulationTest.class, "100"));
    }

    /** The first violation up to this seed. Runs in the program of a mutant. */
    static String violatedRule(String lastSeed) {
        return LongStream.rangeClosed(1, Long.parseLong(lastSeed))
                .mapToObj(seed -> play(seed, FAULTS_MS).failure())
                .filter(Objects::nonNull)
                .map(SeedOutcome.Failure::invariant)
                .findFirst()
                .orElse("none");
    }
}
