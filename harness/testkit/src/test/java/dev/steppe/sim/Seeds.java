package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.steppe.sim.SeedOutcome.Failure;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Plays seeds of a world. */
public final class Seeds {
    private Seeds() {}

    /** CI derives it from the commit, so that each commit meets other histories. */
    public static long fresh() {
        return Long.getLong("steppe.firstSeed", 1);
    }

    /** Asserts that the seeds keep the rules and that their scenes survive as text. Returns their coverage. */
    public static <S extends Record> SortedMap<String, Long> assertClean(
            World<S> world, long firstSeed, int count, long faultsMs) {
        SortedMap<String, Long> coverage = new TreeMap<>();
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            SeedOutcome outcome = draw(world, seed, faultsMs).outcome();
            outcome.coverage().forEach((mark, met) -> coverage.merge(mark, met, Long::sum));
        }
        return coverage;
    }

    /** Asserts that the text of a seed's scene replays the same events, and that the steps matter. */
    public static <S extends Record> void assertReplays(World<S> world, long seed, long faultsMs) {
        Drawn<S> drawn = draw(world, seed, faultsMs);
        SeedOutcome replay = world.play(drawn.scene());
        assertEquals(drawn.outcome().traceHash(), replay.traceHash(), "seed " + seed);
        assertEquals(drawn.outcome().eventCount(), replay.eventCount(), "seed " + seed);
        assertTrue(drawn.scene().steps().stream().anyMatch(Scene.Timed.class::isInstance), "seed " + seed + " is idle");
    }

    /** Asserts that a seed determines its run, and that the next seed has another. */
    public static void assertRepeats(World<?> world, long seed, long faultsMs) {
        SeedOutcome outcome = world.play(seed, faultsMs);
        assertEquals(outcome, world.play(seed, faultsMs));
        assertNotEquals(outcome.traceHash(), world.play(seed + 1, faultsMs).traceHash());
    }

    /** The rule that the first failing seed from 1 on violates; empty if none does. Does not shrink it. */
    public static String firstViolatedRule(List<World<?>> worlds, long lastSeed, long faultsMs) {
        for (long seed = 1; seed <= lastSeed; seed++) {
            for (World<?> world : worlds) {
                Failure failure = world.play(seed, faultsMs).failure();
                if (failure != null) {
                    return failure.invariant();
                }
            }
        }
        return "";
    }

    /** {@code scene} was read from its text. */
    private record Drawn<S extends Record>(SeedOutcome outcome, Scene<S> scene) {}

    private static <S extends Record> Drawn<S> draw(World<S> world, long seed, long faultsMs) {
        Course course = Course.random(seed);
        S setup = world.drawSetup(course);
        SeedOutcome outcome = world.play(setup, course, faultsMs, null);
        Scene<S> scene = new Scene<>(setup, faultsMs, course.steps());
        if (outcome.failure() != null) {
            Failure failure = Shrinker.shrink(world, scene, outcome.failure());
            fail("seed " + seed + ": " + failure.detail() + "\n" + failure.scene());
        }
        Scene<S> read =
                assertDoesNotThrow(() -> world.format().read(world.format().write(scene)), "seed " + seed);
        assertEquals(scene, read, "seed " + seed);
        return new Drawn<>(outcome, read);
    }
}
