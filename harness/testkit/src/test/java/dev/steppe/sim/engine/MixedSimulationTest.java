package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.effort.Effort;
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

/** With the mixed workload, a region keeps its rules, whatever happens to its servers, nodes and jobs. */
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
    @Tag("extended")
    void keepsRulesInSeedsThatUseEveryFeature() {
        Map<String, Long> coverage = assertClean(LongStream.rangeClosed(1, 12));
        assertNotEquals(0L, coverage.getOrDefault(Findings.label(EngineMark.EVALUATED_AT_REST), 0L));
        for (EngineMark mark : EngineMark.ONLY_MIXED) {
            assertNotEquals(0L, coverage.getOrDefault(Findings.label(mark), 0L), mark.name());
        }
    }

    /** CI derives the property from the commit, so that each commit meets other histories. */
    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        long firstSeed = Long.getLong("steppe.firstSeed", 13);
        assertClean(LongStream.range(firstSeed, firstSeed + Effort.times(10)));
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
