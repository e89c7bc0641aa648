package dev.steppe.sim;

import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A kind of simulation. Its generators only draw steps, and the world only executes them.
 *
 * @param <S> what stays the same during a run
 */
public interface World<S extends Record> {
    /** The text of its scenes. */
    SceneFormat<S> format();

    /** Draws the setup for a course that {@linkplain Course#isDrawn is drawn}. */
    S drawSetup(Course course);

    /**
     * Runs from empty disks to rest.
     *
     * @param faultsMs simulated duration of the phase with steps
     * @param lines receives a line for each event; null for none
     */
    SeedOutcome play(S setup, Course course, long faultsMs, @Nullable PrintWriter lines);

    /** Runs what the generators draw for {@code seed}. */
    default SeedOutcome play(long seed, long faultsMs) {
        Course course = Course.random(seed);
        return play(drawSetup(course), course, faultsMs, null);
    }

    /** Runs a scene. */
    default SeedOutcome play(Scene<S> scene) {
        return play(scene.setup(), Course.of(scene.steps()), scene.faultsMs(), null);
    }

    /** Smaller setups, smallest first, in which the {@link Shrinker} tries the steps that they allow. */
    default List<S> smallerSetups(S setup) {
        return List.of();
    }
}
