package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.DecisionBenchmark;
import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.PlaceWorld;
import dev.steppe.benchmarks.baseline.PageCopyLoop;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * A placement by the planner and by plain loops, beside a copy of a megabyte. Deprecated: {@link DecisionBenchmark}
 * measures the same, for any shape of job.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(3)
@State(Scope.Thread)
public class PlaceBenchmark {
    private static final int JOB_SIZE = 64;

    /** See {@link Fleet}. */
    @Param({"fleet1k", "fleet10k"})
    public String fleet;

    private final PageCopyLoop copy = new PageCopyLoop(100, 10_000);
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private PlaceWorld world;
    private IntToLongFunction byPower;
    private IntToLongFunction byTable;

    @Setup
    public void makeWorld() {
        world = new PlaceWorld(Fleet.named(fleet), JOB_SIZE);
        byPower = world.searchLoop(false);
        byTable = world.searchLoop(true);
    }

    private static long round(IntToLongFunction placer) {
        return IntStream.range(0, PlaceWorld.ROUND / JOB_SIZE).mapToLong(placer).sum();
    }

    /** The planner. */
    @Benchmark
    @OperationsPerInvocation(PlaceWorld.ROUND)
    public long plan() {
        return round(job -> world.plan(planner, job));
    }

    /** The plain loop with the formula. */
    @Benchmark
    @OperationsPerInvocation(PlaceWorld.ROUND)
    public long loopWithPower() {
        return round(byPower);
    }

    /** The plain loop with a table instead of the formula. */
    @Benchmark
    @OperationsPerInvocation(PlaceWorld.ROUND)
    public long loopWithTable() {
        return round(byTable);
    }

    /** Copies a megabyte, page by page. */
    @Benchmark
    public byte[][] copyOfAMegabyte() {
        return copy.copy();
    }
}
