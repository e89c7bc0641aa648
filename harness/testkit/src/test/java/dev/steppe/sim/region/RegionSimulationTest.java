package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.effort.Effort;
import dev.steppe.sim.Seeds;
import dev.steppe.sim.World;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rollouts keep their promises whatever happens to messages, leaders, regions and allocations, and so do clients. */
class RegionSimulationTest {
    private static final long FAULTS_MS = 60_000;
    private static final int MARK_SEEDS_MAX = 2_000;

    static List<World<?>> worlds() {
        return RegionSimulation.WORLDS;
    }

    @ParameterizedTest
    @MethodSource("worlds")
    @Tag("campaign")
    void sceneReplaysItsSeed(World<?> world) {
        Seeds.assertReplays(world, 1, 10_000);
    }

    @ParameterizedTest
    @MethodSource("worlds")
    @Tag("campaign")
    @Tag("effort")
    void keepsRulesForFreshSeeds(World<?> world) {
        Seeds.assertClean(world, Seeds.fresh(), Effort.times(8), FAULTS_MS);
    }

    @ParameterizedTest
    @MethodSource("worlds")
    @Tag("campaign")
    void sameSeedGivesSameRun(World<?> world) {
        Seeds.assertRepeats(world, 7, FAULTS_MS);
    }

    /** Plays on until every mark is met: one that stays missing means that a fault is no longer effective. */
    @Test
    @Tag("extended")
    void keepsRulesInSeedsThatMeetEveryMark() {
        SortedSet<String> missing = new TreeSet<>();
        Stream.of(RegionMark.values()).forEach(mark -> missing.add(mark.label()));
        for (long seed = 1; seed <= MARK_SEEDS_MAX && !missing.isEmpty(); seed++) {
            for (World<?> world : worlds()) {
                SortedMap<String, Long> coverage = Seeds.assertClean(world, seed, 1, FAULTS_MS);
                missing.removeIf(mark -> coverage.get(mark) > 0);
            }
        }
        assertEquals(Set.of(), missing);
    }
}
