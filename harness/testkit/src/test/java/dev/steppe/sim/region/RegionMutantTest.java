package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.sim.Course;
import dev.steppe.sim.MutantLoader;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome.Failure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation of regions finds every mistake in {@code src/mutants} of engine and client but those of scheduling.
 */
class RegionMutantTest {
    private static final long FAULTS_NS = TimeUnit.SECONDS.toNanos(60);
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
        try (MutantLoader loader = Mutants.open(mutant)) {
            long faultsNs = mutant.equals(SHOWS_AT_REST) ? TimeUnit.SECONDS.toNanos(1) : FAULTS_NS;
            Map<?, ?> tree = loader.run(RegionSimulation.class, 1, -SEEDS_MAX, faultsNs, null, line -> {});
            List<?> failed = (List<?>) Objects.requireNonNull(tree.get("failedSeeds"));
            assertFalse(failed.isEmpty(), mutant + " survives " + SEEDS_MAX + " seeds");
        }
    }

    /** A checker that excuses a case must still find the mistake that is most like it. */
    @ParameterizedTest
    @CsvSource({"RM21, S16, 100030", "TM9, TK9, 12"})
    @Tag("campaign")
    void findsTheMistakeBesideEachExemption(String mutant, String rule, String seed) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, RegionMutantTest.class, seed));
        assertEquals("", violatedRule(seed));
    }

    static String violatedRule(String seedText) {
        long seed = Long.parseLong(seedText);
        long faultsMs = TimeUnit.NANOSECONDS.toMillis(FAULTS_NS);
        Failure failure = new RegionRun(Course.random(seed), Rates.of(seed), faultsMs, null).play();
        return failure == null ? "" : failure.invariant();
    }
}
