package dev.steppe.sim;

import dev.steppe.base.InvariantBroken;
import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.sim.SeedOutcome.Failure;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs one seed of the simulation, from empty disks to a majority that has converged. */
final class RaftRun {
    private static final long FOUNDING_NS = TimeUnit.MINUTES.toNanos(1);

    private RaftRun() {}

    /**
     * Runs one seed.
     *
     * @param safetyNs simulated duration of the fault phase
     * @param lines receives a line for each event; null for none
     */
    static SeedOutcome play(long seed, long safetyNs, @Nullable PrintWriter lines) {
        return play(seed, Swarm.draw(new SeededRandom(seed)), safetyNs, lines);
    }

    /** As above, with the given configuration. */
    static SeedOutcome play(long seed, Swarm swarm, long safetyNs, @Nullable PrintWriter lines) {
        SeededRandom random = new SeededRandom(seed).split();
        Trace trace = new Trace(lines);
        RaftWorld world = new RaftWorld(swarm, random, RandomSettings.of(seed), trace);
        world.tell(swarm.toString());
        Failure failure = null;
        try {
            world.openAll();
            // A group starts when all its first voters have connected; faults come later.
            world.run(FOUNDING_NS, world::isFounded);
            Clients clients = new Clients(world);
            clients.start();
            FaultInjector faults = new FaultInjector(world);
            faults.start();
            if (world.settings.isSpeculative()) {
                faults.isolateLeaders();
            }
            if (swarm.operation().requestGapNs() > 0) {
                new Operator(world).start();
            }
            world.run(safetyNs, () -> false);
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
        return new SeedOutcome(
                seed, failure, trace.hash(), trace.eventCount(), world.nowNs(), world.coverage.byLabel());
    }
}
