package dev.steppe.sim;

import dev.steppe.base.InvariantBroken;
import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.Nemesis;
import dev.steppe.fault.SeededRandom;
import dev.steppe.sim.SeedOutcome.Failure;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs one group, from empty disks to a majority that has converged. */
final class RaftRun implements World<RaftSetup> {
    static final RaftRun WORLD = new RaftRun();

    private static final long FOUNDING_NS = TimeUnit.MINUTES.toNanos(1);

    private final SceneFormat<RaftSetup> format = new SceneFormat<>(
            "raft", RaftSetup.class, List.of(Fault.class, Request.class), List.of(RaftSetup.CALM), RaftRun::objection);

    private RaftRun() {}

    private static String objection(RaftSetup setup, Scene.Step step) {
        if (!(step instanceof Scene.Timed timed)) {
            return "every step of this world begins with \"at\"";
        }
        // The checker must know beforehand whether a lease may serve a stale read.
        boolean mayJump = setup.swarm().nemeses().contains(Nemesis.CLOCK_JUMP);
        return timed.action() instanceof Fault.JumpClock && !mayJump ? "the swarm's nemeses lack clock-jump" : "";
    }

    @Override
    public SceneFormat<RaftSetup> format() {
        return format;
    }

    @Override
    public RaftSetup drawSetup(Course course) {
        return RaftSetup.draw(course.seed(), course.random());
    }

    @Override
    public SeedOutcome play(RaftSetup setup, Course course, long faultsMs, @Nullable PrintWriter lines) {
        Trace trace = new Trace(lines);
        RaftWorld world = new RaftWorld(setup.swarm(), new SeededRandom(setup.seed()).split(), setup.settings(), trace);
        world.tell(setup.toString());
        Failure failure = null;
        try {
            world.openAll();
            // A group starts when all its first voters have connected; faults come later.
            world.run(FOUNDING_NS, world::isFounded);
            Clients clients = new Clients(world);
            clients.start();
            playSteps(world, course, faultsMs);
            new LivenessPhase(world, clients).run();
        } catch (InvariantViolated violation) {
            failure = new Failure(violation.invariant(), violation.detail(), trace.eventCount());
        } catch (InvariantBroken broken) {
            failure = new Failure("P7", String.valueOf(broken.getMessage()), trace.eventCount());
        }
        if (failure != null) {
            world.tell("violated " + failure.invariant() + ": " + failure.detail());
        }
        world.conclude();
        return new SeedOutcome(failure, trace.hash(), trace.eventCount(), world.nowNs(), world.coverage.byLabel());
    }

    private static void playSteps(RaftWorld world, Course course, long faultsMs) {
        Script script = new Script(course, action -> {
            if (action instanceof Fault fault) {
                new FaultInjector(world).inject(fault);
            } else {
                new Operator(world).request((Request) action);
            }
        });
        long startNs = world.nowNs();
        script.play(faultsMs, atMs -> world.run(startNs + TimeUnit.MILLISECONDS.toNanos(atMs), () -> false), () -> {
            new RandomFaults(world, course.random().split()).start(script);
            if (world.swarm.operation().requestGapNs() > 0) {
                new RandomRequests(world, script, course.random().split()).start();
            }
        });
    }
}
