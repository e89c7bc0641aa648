package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.sim.Course;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome.Failure;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation of regions finds every mistake in {@code src/mutants} of engine and client but those of scheduling.
 */
class RegionMutantTest {
    private static final long FAULTS_MS = 60_000;
    private static final int SEEDS_MAX = 5_000;

    /** It shows in about one run of a thousand, and only after the faults, whose phase would be wasted time. */
    private static final String SHOWS_AT_REST = "RM4";

    private static List<String> mutants() throws Exception {
        return Mutants.killedBy("sim.region.RegionMutantTest.findsKnownMistakes");
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("extended")
    void findsKnownMistakes(String mutant) throws Exception {
        long faultsMs = mutant.equals(SHOWS_AT_REST) ? 1_000 : FAULTS_MS;
        Object rule = Mutants.violatedRule(mutant, Search.class, Long.toString(faultsMs));
        assertNotEquals("", rule, mutant + " survives " + SEEDS_MAX + " seeds");
    }

    /** The seeds of {@link RegionSimulation}, which would take longer to shrink a failure than to find it. */
    static final class Search {
        private static final List<RegionSimulation.Scenario> SCENARIOS = List.of(RegionRun::new, ReplicationRun::new);

        private Search() {}

        static String violatedRule(String faultsMs) {
            for (long seed = 1; seed <= SEEDS_MAX; seed++) {
                for (RegionSimulation.Scenario scenario : SCENARIOS) {
                    Failure failure = scenario.create(
                                    Course.random(seed), Rates.of(seed), Long.parseLong(faultsMs), null)
                            .play();
                    if (failure != null) {
                        return failure.invariant();
                    }
                }
            }
            return "";
        }
    }

    /** A checker that excuses a case must still find the mistake that is most like it. */
    @ParameterizedTest
    @CsvSource({"RM21, S16, 100030", "TM9, TK9, 19"})
    @Tag("campaign")
    void findsTheMistakeBesideEachExemption(String mutant, String rule, String seed) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, RegionMutantTest.class, seed));
        assertEquals("", violatedRule(seed));
    }

    static String violatedRule(String seedText) {
        long seed = Long.parseLong(seedText);
        Failure failure = new RegionRun(Course.random(seed), Rates.of(seed), FAULTS_MS, null).play();
        return failure == null ? "" : failure.invariant();
    }
}
