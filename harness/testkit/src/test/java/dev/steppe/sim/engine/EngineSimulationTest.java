package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.Effort;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.Seeds;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A region schedules correctly, whatever happens to its servers, nodes and jobs. */
class EngineSimulationTest {
    private static final long FAULTS_MS = 40_000;
    private static final long SHORT_FAULTS_MS = 5_000;

    @Test
    void sceneReplaysItsSeed() {
        Seeds.assertReplays(EngineSimulation.BASIC, 2, SHORT_FAULTS_MS);
    }

    @Test
    @Tag("campaign")
    void sameSeedGivesSameRun() {
        Seeds.assertRepeats(EngineSimulation.BASIC, 2, SHORT_FAULTS_MS);
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds() {
        SortedMap<String, Long> coverage =
                Seeds.assertClean(EngineSimulation.BASIC, Seeds.fresh(), Effort.times(4), FAULTS_MS);
        assertNotEquals(0L, coverage.getOrDefault("allocation-placed", 0L));
    }

    /** Only some seeds have such a plan, so a few fresh ones may have none. */
    @Test
    @Tag("campaign")
    void comparesTheShortcutOfApplyWithTheLongWay() {
        assertTrue(LongStream.rangeClosed(9, 40)
                .mapToObj(seed -> Seeds.assertClean(EngineSimulation.BASIC, seed, 1, SHORT_FAULTS_MS))
                .anyMatch(coverage -> coverage.getOrDefault("plan-took-shortcut", 0L) > 0));
    }

    /** A mark that stays missing means that a fault or a request is no longer effective. */
    @Test
    @Tag("extended")
    void keepsRulesInSeedsThatMeetEveryMark() {
        SortedMap<String, Long> missing = Seeds.assertClean(EngineSimulation.BASIC, 1_000, 200, FAULTS_MS);
        missing.values().removeIf(count -> count > 0);
        assertEquals(Map.of(), missing);
    }

    @Test
    void reportsARunThatNeverEnds() {
        EngineRun run = CalmRuns.of(3);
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
