package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.sim.Mutants;
import dev.steppe.sim.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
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
        private Search() {}

        static String violatedRule(String faultsMs) {
            return Seeds.firstViolatedRule(RegionSimulation.WORLDS, SEEDS_MAX, Long.parseLong(faultsMs));
        }
    }
}
