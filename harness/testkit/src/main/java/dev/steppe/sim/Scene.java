package dev.steppe.sim;

import java.util.List;

/**
 * A run as a value: a world replays it without any generator. {@link SceneFormat} has its text.
 *
 * @param setup what stays the same during the run
 * @param faultsMs simulated duration of the phase with steps; afterwards the world must come to rest
 * @param steps in the order in which they happen
 */
public record Scene<S extends Record>(S setup, long faultsMs, List<Step> steps) {
    /** Takes an ordered copy. */
    public Scene {
        steps = List.copyOf(steps);
    }

    /** One thing that happens. A step whose subject is absent at its time does nothing, so any step can be left out. */
    public sealed interface Step {}

    /** An action that prepares the world, before any fault. */
    public record Given(Record action) implements Step {}

    /** An action {@code atMs} after the phase with steps has begun. */
    public record Timed(long atMs, Record action) implements Step {}

    /**
     * How the world reacts at a point, instead of calmly.
     *
     * @param point a stream of the {@link Course} and a number in it, such as {@code entry in tokyo 12}
     */
    public record Reaction(String point, String choice) implements Step {}
}
