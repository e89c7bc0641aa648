package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.PlaceWorld;
import dev.steppe.benchmarks.baseline.PageCopyLoop;
import dev.steppe.benchmarks.fixture.Fleets;
import java.util.concurrent.TimeUnit;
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
 * The cost of a placement as part of an evaluation: a new view is shown, the job is reconciled, a node is found, and
 * the rows of the plan are written. Workload: {@link PlaceWorld}. Baselines: a loop over every node
 * ({@code baseline.BestFitLoop}) and a copy of a megabyte. Expected: {@code benchmarks/MEASUREMENTS.md}.
 *
 * <p>{@code java -jar benchmarks/target/benchmarks.jar PlaceBenchmark}; {@link DecisionMain} compares CPU time.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(3)
@State(Scope.Thread)
public class PlaceBenchmark {
    private static final int JOB_SIZE = 64;
    private static final int COPY_PAGES = 100;
    private static final int COPY_PAGE_BYTES = 10_000;

    /** See {@link dev.steppe.benchmarks.fixture.Fleets}. */
    @Param({"fleet1k", "fleet10k"})
    public String fleet;

    private final PageCopyLoop copy = new PageCopyLoop(COPY_PAGES, COPY_PAGE_BYTES);
    private PlaceWorld world;

    @Setup
    public void makeWorld() {
        world = new PlaceWorld(Fleets.nodeCount(fleet), JOB_SIZE);
    }

    /** The planner. */
    @Benchmark
    @OperationsPerInvocation(PlaceWorld.ROUND)
    public int plan() {
        return world.plan();
    }

    /** The plain loop with the formula. */
    @Benchmark
    @OperationsPerInvocation(PlaceWorld.ROUND)
    public long loopWithPower() {
        return world.loop(false);
    }

    /** The plain loop with a table instead of the formula. */
    @Benchmark
    @OperationsPerInvocation(PlaceWorld.ROUND)
    public long loopWithTable() {
        return world.loop(true);
    }

    /** Copies a megabyte, page by page. */
    @Benchmark
    public byte[][] copyOfAMegabyte() {
        return copy.copy();
    }
}
