package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.effort.Effort;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.Seeds;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Workers do all work of their pipelines, in order and within the limit, whatever happens to calls and servers. */
final class PipelineSimulationTest {
    private static final long FAULTS_MS = 20_000;
    private static final long SHORT_FAULTS_MS = 4_000;

    @Test
    void keepsRulesInShortRuns() {
        Map<String, Long> coverage = Seeds.assertClean(PipelineSimulation.WORLD, 1, 2, SHORT_FAULTS_MS);
        assertNotEquals(0L, coverage.get(Findings.label(PipelineMark.DEPENDENT_STARTED)));
    }

    @Test
    @Tag("campaign")
    void sceneReplaysItsSeed() {
        Seeds.assertReplays(PipelineSimulation.WORLD, 3, SHORT_FAULTS_MS);
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        Seeds.assertClean(PipelineSimulation.WORLD, Seeds.fresh(), Effort.times(3), FAULTS_MS);
    }

    /** A mark that stays missing means that a fault or a request is no longer effective. */
    @Test
    @Tag("extended")
    void keepsRulesInSeedsThatMeetEveryMark() {
        Map<String, Long> missing = Seeds.assertClean(PipelineSimulation.WORLD, 1, 300, FAULTS_MS);
        missing.values().removeIf(count -> count > 0);
        assertEquals(Map.of(), missing);
    }

    @ParameterizedTest
    @CsvSource({
        "WM1, W1",
        "WM2, W9",
        "WM3, W9",
        "WM4, W3",
        "WM5, W2",
        "WM6, W10",
        "WM7, W11",
        "WM8, W12",
        "WM9, W13",
        "WM10, W16",
        "WM11, W20",
        "WM12, W6",
        "WM13, W21"
    })
    @Tag("extended")
    void findsKnownMistakes(String mutant, String rule) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, PipelineSimulationTest.class, "300"));
    }

    /** The first violation up to this seed. Runs in the program of a mutant. */
    static String violatedRule(String lastSeed) {
        return Seeds.firstViolatedRule(List.of(PipelineSimulation.WORLD), Long.parseLong(lastSeed), FAULTS_MS);
    }
}
