package dev.steppe.sim.engine;

import dev.steppe.base.InvariantBroken;
import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.sim.Course;
import dev.steppe.sim.QuietLog;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Trace;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run, from empty disks to a region at rest. */
final class EngineRun {
    /** The time to the next chance of an event: events may follow each other before the first has had its effect. */
    private static final List<Long> GAPS_MS = List.of(400L, 0L, 3L, 30L);

    /** About the time from a request to its plan. */
    private static final long PLANNING_MS = 15;

    private static final long RESERVATIONS_END_MS = 5_000;
    private static final int SEED_COUNT = 1 << 30;

    private final EngineWorld world;
    private final SimFleet fleet;
    private final JobOperator jobs;
    private final @Nullable MixedOperator mixed;
    private final RestPhase rest;

    /** A run with the basic workload. {@code lines} receives a line for each event; null for none. */
    EngineRun(Setup setup, Course course, @Nullable PrintWriter lines) {
        this(setup, null, course, lines);
    }

    private EngineRun(Setup setup, @Nullable MixedWork work, Course course, @Nullable PrintWriter lines) {
        world = new EngineWorld(setup, work, course, new Trace(lines));
        fleet = new SimFleet(world);
        jobs = new JobOperator(world, fleet);
        mixed = work == null ? null : new MixedOperator(world, fleet, jobs, work);
        rest = new RestPhase(world, fleet, jobs);
    }

    /** A run with the mixed workload. */
    static EngineRun mixed(long seed, Course course, @Nullable PrintWriter lines) {
        return new EngineRun(Setup.mixed(seed), new MixedWork(seed), course, lines);
    }

    /** Runs with random events for {@code faultsMs}, and then until the region is at rest. */
    SeedOutcome play(long faultsMs) {
        Setup.Rates rates = world.setup().rates();
        return play(() -> {
            NodeOperator nodes = new NodeOperator(world, fleet);
            Consumer<SeededRandom> act = mixed == null ? jobs::act : mixed::act;
            repeat("job event", rates.job(), random -> {
                act.accept(random);
                if (random.hits(rates.node())) {
                    world.after(random.between(1, PLANNING_MS), () -> nodes.invalidatePlans(random));
                }
            });
            repeat("node event", rates.node(), nodes::act);
            repeat("server fault", rates.server(), world.faults()::strike);
            if (BudgetOperator.actsIn(world.setup())) {
                repeat("budget", BudgetOperator.RATE, new BudgetOperator(world)::act);
            }
            world.run(faultsMs);
        });
    }

    /** Runs {@code faultPhase} once the nodes are registered, and then until the region is at rest. */
    SeedOutcome play(Runnable faultPhase) {
        Failure failure = null;
        QuietLog quiet = new QuietLog();
        try {
            world.start();
            fleet.start();
            if (mixed != null) {
                mixed.start();
            }
            world.course().calm(false);
            if (world.setup().isCalm()) {
                rest.watchQueue();
            }
            faultPhase.run();
            rest.run();
            if (mixed != null) {
                // Without reservations, no job may wait beside a node that has capacity for it.
                mixed.reserve(ReservationConfig.OFF);
                world.run(
                        RESERVATIONS_END_MS,
                        () -> Reservations.configOf(world.view()).equals(ReservationConfig.OFF));
                rest.awaitRest();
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

    EngineWorld world() {
        return world;
    }

    SimFleet fleet() {
        return fleet;
    }

    JobOperator jobs() {
        return jobs;
    }

    /** What has happened so far, a line each. */
    List<String> steps() {
        return world.steps();
    }

    /** The choice of the course is the seed of the event, so an event stays the same when others are left out. */
    private void repeat(String stream, int permille, Consumer<SeededRandom> event) {
        int choice = world.course().choose(stream, permille, SEED_COUNT);
        long gapMs = GAPS_MS.get(0);
        if (choice > 0) {
            SeededRandom random = new SeededRandom(choice);
            gapMs = random.of(GAPS_MS);
            event.accept(random);
        }
        if (!world.isResting()) {
            world.after(gapMs, () -> repeat(stream, permille, event));
        }
    }
}
