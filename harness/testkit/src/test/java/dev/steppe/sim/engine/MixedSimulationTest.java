package dev.steppe.sim.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.sim.Course;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With the mixed workload, a region keeps its rules in every seed that {@code known-violations.txt} does not list. */
class MixedSimulationTest {

    private static final long FAULTS_MS = 40_000;

    private static SeedOutcome play(long seed, long faultsMs) {
        return EngineRun.mixed(seed, Course.random(seed), null).play(faultsMs);
    }

    /** The rule that each listed seed violates. */
    private static SortedMap<Long, String> knownViolations() throws IOException {
        SortedMap<Long, String> rules = new TreeMap<>();
        try (InputStream list = MixedSimulationTest.class.getResourceAsStream("known-violations.txt")) {
            new String(Objects.requireNonNull(list).readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.split(" ", 3))
                    .forEach(words -> rules.put(Long.parseLong(words[0]), words[1]));
        }
        return rules;
    }

    /** Returns the coverage of the seeds. */
    private static Map<String, Long> assertOnlyKnownViolations(LongStream seeds) throws IOException {
        SortedMap<Long, String> known = knownViolations();
        Map<String, Long> coverage = new TreeMap<>();
        seeds.forEach(seed -> {
            SeedOutcome outcome = play(seed, FAULTS_MS);
            outcome.coverage().forEach((mark, count) -> coverage.merge(mark, count, Long::sum));
            SeedOutcome.Failure failure = outcome.failure();
            assertEquals(
                    known.get(seed), failure == null ? null : failure.invariant(), "seed " + seed + ": " + failure);
        });
        return coverage;
    }

    @Test
    void sameSeedGivesSameRun() {
        assertEquals(play(8, 5_000), play(8, 5_000));
    }

    @Test
    @Tag("campaign")
    void keepsRulesInSeedsThatUseEveryFeature() throws IOException {
        Map<String, Long> coverage = assertOnlyKnownViolations(LongStream.rangeClosed(1, 12));
        for (EngineMark mark : EngineMark.ONLY_MIXED) {
            assertNotEquals(0L, coverage.getOrDefault(Findings.label(mark), 0L), mark.name());
        }
    }

    @Test
    @Tag("campaign")
    void eachListedSeedStillViolatesItsRule() throws IOException {
        assertOnlyKnownViolations(knownViolations().keySet().stream().mapToLong(Long::longValue));
    }

    @Test
    @Tag("extended")
    void keepsRulesInMoreSeeds() throws IOException {
        assertOnlyKnownViolations(LongStream.rangeClosed(13, 100));
    }

    @ParameterizedTest
    @CsvSource({"QM1, PL16", "QM2, PL17", "QM3, PL18", "QM4, PL13"})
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
