package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.effort.Effort;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.Scene;
import dev.steppe.sim.Seeds;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With the mixed workload, a region keeps its rules, whatever happens to its servers, nodes and jobs. */
class MixedSimulationTest {
    private static final long FAULTS_MS = 40_000;

    @Test
    void movesSurviveAsTextWithAndWithoutAJobThatGetsTheRoom() throws ParseException {
        List<Move> moves = List.of(new Move(new Allocation.Slot(JobKey.of("job"), "web", 1), "a", "b"));
        Scene<Setup> scene = new Scene<>(
                Setup.CALM,
                FAULTS_MS,
                List.of(
                        new Scene.Timed(1, new Action.Queue(moves, false, null)),
                        new Scene.Timed(2, new Action.Queue(moves, true, JobKey.of("large")))));
        assertEquals(scene, EngineSimulation.FORMAT.read(EngineSimulation.FORMAT.write(scene)));
    }

    @Test
    @Tag("campaign")
    void sceneReplaysItsSeed() {
        Seeds.assertReplays(EngineSimulation.MIXED, 8, 5_000);
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        Seeds.assertClean(EngineSimulation.MIXED, Seeds.fresh(), Effort.times(3), FAULTS_MS);
    }

    @Test
    @Tag("campaign")
    void sameSeedGivesSameRun() {
        Seeds.assertRepeats(EngineSimulation.MIXED, 8, 5_000);
    }

    @Test
    @Tag("extended")
    void keepsRulesInSeedsThatUseEveryFeature() {
        Map<String, Long> coverage = Seeds.assertClean(EngineSimulation.MIXED, 1, 60, FAULTS_MS);
        assertNotEquals(0L, coverage.getOrDefault(Findings.label(EngineMark.EVALUATED_AT_REST), 0L));
        for (EngineMark mark : EngineMark.ONLY_MIXED) {
            assertNotEquals(0L, coverage.getOrDefault(Findings.label(mark), 0L), mark.name());
        }
    }

    @ParameterizedTest
    @CsvSource({"QM1, PL16", "QM2, PL17", "QM3, PL18", "QM4, PL13"})
    @Tag("extended")
    void findsKnownMistakes(String mutant, String rule) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, MixedSimulationTest.class, "100"));
    }

    /** The first violation up to this seed. Runs in the program of a mutant. */
    static String violatedRule(String lastSeed) {
        return Seeds.firstViolatedRule(List.of(EngineSimulation.MIXED), Long.parseLong(lastSeed), FAULTS_MS);
    }
}
