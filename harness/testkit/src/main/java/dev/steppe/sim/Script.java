package dev.steppe.sim;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Passes the actions of a {@link Course} to a world, each at its time. Generators run only if the course is drawn. They
 * may read the world, but change it only through {@link #act}, which records the action.
 *
 * <p>Generators have an agenda of their own, and every action precedes the world's events of the same instant.
 * Therefore the world sees no difference between a drawn run and its replay.
 */
public final class Script {
    private final Course course;
    private final Consumer<Record> world;
    private final EventQueue agenda = new EventQueue();
    private boolean hasBegun;
    private long nowMs;

    /** {@code world} executes an action. */
    public Script(Course course, Consumer<Record> world) {
        this.course = course;
        this.world = world;
    }

    /** Plays the actions that are {@link Scene.Given}, which {@code generator} draws. */
    public void prepare(Runnable generator) {
        if (course.isDrawn()) {
            generator.run();
            return;
        }
        for (Scene.Step step : course.steps()) {
            if (step instanceof Scene.Given given) {
                world.accept(given.action());
            }
        }
    }

    /**
     * Plays the actions that are {@link Scene.Timed}.
     *
     * @param runUntil runs the world's events before this many milliseconds of the phase have passed
     * @param generator draws the first actions, and schedules later draws with {@link #after}
     */
    public void play(long faultsMs, LongConsumer runUntil, Runnable generator) {
        hasBegun = true;
        if (course.isDrawn()) {
            after(0, generator);
        }
        for (Scene.Step step : course.steps()) {
            if (step instanceof Scene.Timed timed) {
                after(timed.atMs(), () -> world.accept(timed.action()));
            }
        }
        while (agenda.nextNs() <= TimeUnit.MILLISECONDS.toNanos(faultsMs)) {
            nowMs = TimeUnit.NANOSECONDS.toMillis(agenda.nextNs());
            runUntil.accept(nowMs);
            agenda.doNext();
        }
        runUntil.accept(faultsMs);
    }

    /** For generators: records the action, and has the world execute it now. */
    public void act(Record action) {
        course.steps().add(hasBegun ? new Scene.Timed(nowMs, action) : new Scene.Given(action));
        world.accept(action);
    }

    /** For generators: schedules a draw, which is dropped if the phase ends first. */
    public void after(long delayMs, Runnable draw) {
        agenda.at(TimeUnit.MILLISECONDS.toNanos(nowMs + delayMs), draw);
    }
}
