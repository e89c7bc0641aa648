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

/**
 * The world of one region's engine, for {@link Simulation}. Its {@link #run} plays the basic workload, whose histories
 * the regression seeds depend on.
 *
 * <p>It has two workloads:
 *
 * <ul>
 *   <li>The mixed workload runs on 6 to 17 nodes, which are shrunk until jobs contend for them. Jobs run for seconds,
 *       and periodic jobs launch every six. The operator also changes quotas, weights, reservations and single-writer
 *       volumes, and lets large and small jobs contend for one node. Clients send task states before their reports. Two
 *       in five seeds also have amounts, limits and dependencies, and hold jobs, shrink nodes and rebalance.
 *   <li>Only the basic workload has reserved cores, and regions that begin at an older apply level. The regression
 *       seeds play it.
 * </ul>
 *
 * <p>A run that does not come to rest within 15 million events violates {@code LIVENESS}.
 */
public final class EngineSimulation {
    /** A run takes far longer than one of rollouts, so fewer are tried. */
    private static final int SHRINKING_RUNS_MAX = 60;

    private EngineSimulation() {}

    /** The same world with the mixed workload. */
    public static final class Mixed {
        private Mixed() {}

        /** {@link Simulation#run} for this world. */
        public static Map<String, Object> run(
                long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
            return Simulation.run(
                    (seed, seedLines) -> play(EngineRun::mixed, seed, safetyNs, seedLines),
                    firstSeed,
                    seedCount,
                    lines,
                    narrator);
        }
    }

    private interface Runs {
        EngineRun create(long seed, Course course, @Nullable PrintWriter lines);
    }

    /** {@link Simulation#run} for this world. */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        Runs basic = (seed, course, seedLines) -> new EngineRun(Setup.of(seed), course, seedLines);
        return Simulation.run(
                (seed, seedLines) -> play(basic, seed, safetyNs, seedLines), firstSeed, seedCount, lines, narrator);
    }

    private static SeedOutcome play(Runs runs, long seed, long safetyNs, @Nullable PrintWriter lines) {
        long faultsMs = TimeUnit.NANOSECONDS.toMillis(safetyNs);
        Course course = Course.random(seed);
        SeedOutcome outcome = runs.create(seed, course, lines).play(faultsMs);
        Failure failure = outcome.failure();
        if (failure == null) {
            return outcome;
        }
        SortedMap<String, Integer> shortest =
                Shrinker.shrink(course.deviations(), List.of(), SHRINKING_RUNS_MAX, candidate -> {
                    Failure other = runs.create(seed, Course.of(candidate), null)
                            .play(faultsMs)
                            .failure();
                    return other != null && other.invariant().equals(failure.invariant());
                });
        EngineRun shortRun = runs.create(seed, Course.of(shortest), null);
        shortRun.play(faultsMs);
        Failure withSteps = new Failure(failure.invariant(), failure.detail(), failure.atEvent(), shortRun.steps());
        return new SeedOutcome(
                seed, withSteps, outcome.traceHash(), outcome.eventCount(), outcome.virtualNs(), outcome.coverage());
    }
}
