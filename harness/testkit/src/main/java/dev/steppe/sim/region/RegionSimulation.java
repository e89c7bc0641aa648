package dev.steppe.sim.region;

import dev.steppe.sim.Course;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Shrinker;
import dev.steppe.sim.Simulation;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The world of several regions, for {@link Simulation}.
 *
 * <p>It runs the engine's agents on a simplified log that commits in order.
 */
public final class RegionSimulation {
    private static final int SHRINKING_RUNS_MAX = 200;

    /** Creates the runs of one kind. */
    interface Scenario {
        SimRun create(Course course, Rates rates, long faultsMs, @Nullable PrintWriter lines);
    }

    private RegionSimulation() {}

    /** {@link Simulation#run} for this world. */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return Simulation.run(
                (seed, seedLines) -> play(seed, safetyNs, seedLines), firstSeed, seedCount, lines, narrator);
    }

    /**
     * Runs one seed: rollouts, and then replication in a world of its own.
     *
     * @param safetyNs simulated duration of the phase with faults
     * @param lines receives a line for each event; null for none
     */
    static SeedOutcome play(long seed, long safetyNs, @Nullable PrintWriter lines) {
        SeedOutcome rollouts = play(RegionRun::new, seed, safetyNs, lines);
        if (rollouts.failure() != null) {
            return rollouts;
        }
        SeedOutcome replication = play(ReplicationRun::new, seed, safetyNs, lines);
        SortedMap<String, Long> coverage = new TreeMap<>(rollouts.coverage());
        replication.coverage().forEach((mark, count) -> coverage.merge(mark, count, Long::sum));
        return new SeedOutcome(
                seed,
                replication.failure(),
                31 * rollouts.traceHash() + replication.traceHash(),
                rollouts.eventCount() + replication.eventCount(),
                rollouts.virtualNs() + replication.virtualNs(),
                coverage);
    }

    /** Runs one seed of one scenario. */
    static SeedOutcome play(Scenario scenario, long seed, long safetyNs, @Nullable PrintWriter lines) {
        long faultsMs = TimeUnit.NANOSECONDS.toMillis(safetyNs);
        Course course = Course.random(seed);
        SimRun run = scenario.create(course, Rates.of(seed), faultsMs, lines);
        Failure failure = run.play();
        if (failure != null) {
            failure = withSteps(scenario, failure, course.deviations(), faultsMs);
        }
        return new SeedOutcome(
                seed,
                failure,
                run.trace().hash(),
                run.trace().eventCount(),
                run.world().nowNs(),
                run.world().coverage());
    }

    /** The failure with the steps of a shorter run that breaks the same rule. */
    private static Failure withSteps(
            Scenario scenario, Failure failure, SortedMap<String, Integer> deviations, long faultsMs) {
        SortedMap<String, Integer> shortest =
                Shrinker.shrink(deviations, List.of(Setting.REGIONS), SHRINKING_RUNS_MAX, candidate -> {
                    Failure other = replay(scenario, candidate, faultsMs).play();
                    return other != null && other.invariant().equals(failure.invariant());
                });
        SimRun run = replay(scenario, shortest, faultsMs);
        run.play();
        return new Failure(
                failure.invariant(),
                failure.detail(),
                failure.atEvent(),
                run.world().steps());
    }

    private static SimRun replay(Scenario scenario, SortedMap<String, Integer> deviations, long faultsMs) {
        return scenario.create(Course.of(deviations), Rates.NONE, faultsMs, null);
    }
}
