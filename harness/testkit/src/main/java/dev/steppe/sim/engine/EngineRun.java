package dev.steppe.sim.engine;

import dev.steppe.base.InvariantBroken;
import dev.steppe.check.InvariantViolated;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.sim.Course;
import dev.steppe.sim.Fault;
import dev.steppe.sim.QuietLog;
import dev.steppe.sim.Script;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Trace;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One run, from empty disks to a region at rest. It executes the steps of its course. */
final class EngineRun {
    private static final long RESERVATIONS_END_MS = 5_000;

    private final EngineWorld world;
    private final SimFleet fleet;
    private final JobOperator jobs;
    private final RestPhase rest;
    private final Script script;
    private boolean isPrepared;

    /** {@code lines} receives a line for each event; null for none. */
    EngineRun(Setup setup, Course course, @Nullable PrintWriter lines) {
        world = new EngineWorld(setup, course, new Trace(lines));
        fleet = new SimFleet(world);
        jobs = new JobOperator(world);
        rest = new RestPhase(world, fleet, jobs);
        script = new Script(course, this::execute);
    }

    /** Plays the steps of the course for {@code faultsMs}, and then runs until the region is at rest. */
    SeedOutcome play(long faultsMs) {
        if (!world.course().isDrawn()) {
            return play(() -> playSteps(faultsMs, () -> {}));
        }
        EngineGenerator generator = new EngineGenerator(this, script);
        return play(generator::prepare, () -> playSteps(faultsMs, generator::start));
    }

    /** Runs {@code faultPhase} after the given steps, and then until the region is at rest. */
    SeedOutcome play(Runnable faultPhase) {
        return play(() -> {}, faultPhase);
    }

    private SeedOutcome play(Runnable preparation, Runnable faultPhase) {
        Failure failure = null;
        QuietLog quiet = new QuietLog();
        try {
            world.start();
            script.prepare(preparation);
            fleet.awaitRegistration();
            isPrepared = true;
            world.course().calm(false);
            if (!world.setup().hasServerFaults()) {
                rest.watchQueue();
            }
            faultPhase.run();
            rest.run();
            if (world.setup().isMixed()) {
                endReservations();
            }
            rest.evaluateAll();
        } catch (InvariantViolated violation) {
            failure = world.failure(violation);
        } catch (InvariantBroken broken) {
            failure = world.failure(new InvariantViolated("P7", String.valueOf(broken.getMessage())));
        } finally {
            quiet.restore();
        }
        return world.outcome(failure);
    }

    private void playSteps(long faultsMs, Runnable generator) {
        long startNs = world.group().nowNs();
        script.play(
                faultsMs,
                atMs -> world.runUntil(startNs + TimeUnit.MILLISECONDS.toNanos(atMs), () -> false),
                generator);
    }

    /** Without reservations and kept room, no job may wait beside a node that has capacity for it. */
    private void endReservations() {
        jobs.releaseRoom();
        jobs.propose(new Command.WriteKeyValues(
                List.of(QueueSettings.OF_REGION.put("", ReservationConfig.OFF, Command.ANY_INDEX))));
        world.run(RESERVATIONS_END_MS, () -> Reservations.configOf(world.view()).equals(ReservationConfig.OFF));
        rest.awaitRest();
    }

    /** Executes an {@link Action}, a {@link Fault} or a {@link Command}. A given command is awaited. */
    void execute(Record step) {
        boolean isLong = step instanceof Action.Submit || step instanceof Action.Join;
        world.tell("step", isLong ? step.toString() : EngineSimulation.FORMAT.write(step));
        if (step instanceof Action action) {
            action.applyTo(this);
        } else if (step instanceof Fault fault) {
            world.group().inject(fault);
        } else if (isPrepared) {
            world.propose((Command) step);
        } else {
            fleet.awaitRegistration();
            jobs.configure((Command) step);
        }
    }

    EngineWorld world() {
        return world;
    }

    SimFleet fleet() {
        return fleet;
    }

    JobOperator jobs() {
        return jobs;
    }
}
