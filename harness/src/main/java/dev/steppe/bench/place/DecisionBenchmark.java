package dev.steppe.bench.place;

import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.ThreadParams;

/**
 * The planner alone, or a plain loop in its place. An operation is the whole evaluation of one job of a
 * {@link PlaceWorld}: the planner follows a new view, reconciles the job, finds nodes, and writes the plan. The result
 * {@code allocations} is the same for one allocation. Each of JMH's threads is one planner.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(3)
public class DecisionBenchmark {
    /** The loops know neither single nodes, nor ports, nor named amounts, nor several preferences or groups. */
    private static final Set<JobShape> WITHOUT_LOOP =
            EnumSet.of(JobShape.AMOUNT, JobShape.PINNED, JobShape.ALL, JobShape.SERVICE, JobShape.MIXED);

    /** Each {@link GroupLoop} has a copy of all nodes. */
    private static final int GROUP_LOOPS = 16;

    /** Steppe, or a baseline. */
    public enum Placer {
        PLANNER,
        /** {@link BestFitLoop} with scores from a table. Ignores preferences. */
        TABLE_LOOP,
        /** {@link BestFitLoop} with the formula. Ignores preferences. */
        FORMULA_LOOP,
        /** {@link GroupLoop}, which has the planner's scores, on the first 16 jobs. */
        GROUP_LOOP
    }

    /** See {@link Fleet}. */
    @Param("fleet10k")
    public String fleet;

    /** The allocated share of the fleet's memory or CPU, whichever is higher. */
    @Param("75")
    public int loadPercent;

    @Param("BATCH")
    public JobShape shape;

    /** Allocations of a job. */
    @Param("64")
    public int jobSize;

    @Param({"PLANNER", "TABLE_LOOP"})
    public Placer placer;

    private PlaceWorld world;

    /** Records the jobs. */
    @Setup
    public void record(BenchmarkParams run) {
        if (placer != Placer.PLANNER && WITHOUT_LOOP.contains(shape)) {
            throw new IllegalArgumentException("no loop places the shape " + shape + ": choose the placer PLANNER");
        }
        world = new PlaceWorld(Fleet.named(fleet), loadPercent, shape, jobSize, run.getThreads());
    }

    /** Counts placed allocations, so that JMH reports the score for one of them as well. */
    @State(Scope.Thread)
    @AuxCounters
    public static class Placed {
        public long allocations;
    }

    /** The placer of one thread, and its next job. */
    @State(Scope.Thread)
    public static class Turn {
        private IntToLongFunction placing;
        private int jobCount;
        private int stride;
        private int job;

        /** Creates the placer. */
        @Setup
        public void begin(DecisionBenchmark scene, ThreadParams thread) {
            PlaceWorld world = scene.world;
            stride = thread.getThreadCount();
            job = thread.getThreadIndex();
            jobCount = scene.placer == Placer.GROUP_LOOP
                    ? GROUP_LOOPS * stride
                    : world.steps().size();
            placing = switch (scene.placer) {
                case PLANNER -> {
                    Planner planner = new Planner(PlannerConfig.DEFAULT.at(job, stride));
                    yield number -> world.plan(planner, number);
                }
                case TABLE_LOOP -> world.searchLoop(true);
                case FORMULA_LOOP -> world.searchLoop(false);
                case GROUP_LOOP -> {
                    List<GroupLoop> loops = world.steps().subList(0, jobCount).stream()
                            .map(step -> new GroupLoop(step, Fleet.named(scene.fleet), scene.shape))
                            .toList();
                    yield number -> world.requireAll(number, loops.get(number).place());
                }
            };
        }
    }

    /** Places the next job. */
    @Benchmark
    public long decide(Turn turn, Placed placed) {
        turn.job = (turn.job + turn.stride) % turn.jobCount;
        placed.allocations += world.placeCount(turn.job);
        return turn.placing.applyAsLong(turn.job);
    }
}
