package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.JobShape;
import dev.steppe.benchmarks.fixture.ClientRegion;
import dev.steppe.server.SteppedRegion;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The scenes of {@link RegionBenchmark} whose cost must not follow the fleet, for the gate's counts: single rounds in a
 * fixed order, on nodes that all differ. Its times are those of cold code.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3)
@Measurement(iterations = 5)
@Fork(1)
public class CliffBenchmark {
    private static final int JOB_SIZE = 3;
    private static final int JOB_COUNT = 4;

    /** The first four are shapes of jobs. */
    public enum Cliff {
        SPREAD,
        CONSTRAINT,
        AFFINITY,
        PINNED,
        MUST_WAIT,
        EVICTION,
        JOIN,
        FIRST_TO_WAIT,
        QUOTA_EVICTION,
        PINNED_MUST_WAIT
    }

    @Param
    public Cliff cliff;

    /** See {@link Fleet}. */
    @Param("own1k")
    public String fleet;

    private ClientRegion region;
    private RegionScenes.Scene scene;

    @Setup
    public void open() {
        region = new ClientRegion(SteppedRegion.builder(), Fleet.named(fleet));
        RegionScenes scenes = new RegionScenes(region, Fleet.named(fleet));
        scene = switch (cliff) {
            case MUST_WAIT -> scenes.of(RegionScenes.Event.BLOCKED_JOB);
            case EVICTION -> scenes.of(RegionScenes.Event.EVICTING_JOB);
            case JOIN -> scenes.of(RegionScenes.Event.JOIN_WITH_SYSTEM_JOBS);
            case FIRST_TO_WAIT -> scenes.of(RegionScenes.Event.FIRST_BLOCKED_JOB);
            case QUOTA_EVICTION -> scenes.of(RegionScenes.Event.EVICTING_FOR_QUOTA);
            case PINNED_MUST_WAIT -> scenes.of(RegionScenes.Event.BLOCKED_PINNED_JOB);
            default -> scenes.submissions(JobShape.valueOf(cliff.name()), JOB_SIZE, JOB_COUNT);
        };
    }

    @TearDown(Level.Iteration)
    public void checkAndUndo() {
        scene.checkAndUndo().run();
        region.report();
    }

    @TearDown
    public void close() {
        region.close();
    }

    /** Four jobs of a shape, or one event. */
    @Benchmark
    public void play() {
        scene.play().run();
    }
}
