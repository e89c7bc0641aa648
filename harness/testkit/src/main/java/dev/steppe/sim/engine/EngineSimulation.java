package dev.steppe.sim.engine;

import dev.steppe.sim.Course;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Shrinker;
import dev.steppe.sim.Simulation;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The world of one region's engine, for {@link Simulation}. */
public final class EngineSimulation {
    /** A run takes far longer than one of rollouts, so fewer are tried. */
    private static final int SHRINKING_RUNS_MAX = 60;

    private EngineSimulation() {}

    /** {@link Simulation#run} for this world. */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        long faultsMs = TimeUnit.NANOSECONDS.toMillis(safetyNs);
        return Simulation.run(
                (seed, seedLines) -> play(seed, faultsMs, seedLines), firstSeed, seedCount, lines, narrator);
    }

    private static SeedOutcome play(long seed, long faultsMs, @Nullable PrintWriter lines) {
        Setup setup = Setup.of(seed);
        Course course = Course.random(seed);
        SeedOutcome outcome = new EngineRun(setup, course, lines).play(faultsMs);
        Failure failure = outcome.failure();
        if (failure == null) {
            return outcome;
        }
        SortedMap<String, Integer> shortest =
                Shrinker.shrink(course.deviations(), List.of(), SHRINKING_RUNS_MAX, candidate -> {
                    Failure other = new EngineRun(setup, Course.of(candidate), null)
                            .play(faultsMs)
                            .failure();
                    return other != null && other.invariant().equals(failure.invariant());
                });
        EngineRun shortRun = new EngineRun(setup, Course.of(shortest), null);
        shortRun.play(faultsMs);
        Failure withSteps = new Failure(failure.invariant(), failure.detail(), failure.atEvent(), shortRun.steps());
        return new SeedOutcome(
                seed, withSteps, outcome.traceHash(), outcome.eventCount(), outcome.virtualNs(), outcome.coverage());
    }
}
