package dev.steppe.sim.region;

import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Simulation;
import java.io.PrintWriter;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The world of several regions, for {@link Simulation}. */
public final class RegionSimulation {
    private RegionSimulation() {}

    /** {@link Simulation#run} for this world. */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return Simulation.run(
                (seed, seedLines) -> play(seed, safetyNs, seedLines), firstSeed, seedCount, lines, narrator);
    }

    /**
     * Runs one seed.
     *
     * @param safetyNs simulated duration of the phase with faults
     * @param lines receives a line for each event; null for none
     */
    static SeedOutcome play(long seed, long safetyNs, @Nullable PrintWriter lines) {
        long faultsMs = TimeUnit.NANOSECONDS.toMillis(safetyNs);
        Course course = Course.random(seed);
        RegionRun run = new RegionRun(course, Rates.of(seed), faultsMs, lines);
        Failure failure = run.play();
        if (failure != null) {
            failure = withSteps(failure, course.deviations(), faultsMs);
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
    private static Failure withSteps(Failure failure, SortedMap<String, Integer> deviations, long faultsMs) {
        SortedMap<String, Integer> shortest = Shrinker.shrink(deviations, candidate -> {
            Failure other = replay(candidate, faultsMs).play();
            return other != null && other.invariant().equals(failure.invariant());
        });
        RegionRun run = replay(shortest, faultsMs);
        run.play();
        return new Failure(
                failure.invariant(),
                failure.detail(),
                failure.atEvent(),
                run.world().steps());
    }

    private static RegionRun replay(SortedMap<String, Integer> deviations, long faultsMs) {
        return new RegionRun(Course.of(deviations), Rates.NONE, faultsMs, null);
    }
}
