package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.JobShape;
import dev.steppe.benchmarks.fixture.ClientRegion;
import dev.steppe.benchmarks.fixture.Costs;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.model.job.Job;
import dev.steppe.server.SteppedRegion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;

/**
 * A whole server on one thread, with its log in memory: leader, planner, applier, log and apply. After each invocation
 * a fixture checks that the work was done and takes it back, so that the region stays as it was. The result
 * {@code allocatedBytes} is for one operation.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class RegionBenchmark {
    private static final int JOBS_AT_ONCE = 16;
    private static final int WAITING_JOBS = 256;

    /** The life of the region and its scene. */
    @State(Scope.Thread)
    public abstract static class Region {
        /** See {@link Fleet}. */
        @Param("racks10k")
        public String fleet;

        private ClientRegion region;
        private RegionScenes.Scene played;

        abstract RegionScenes.Scene sceneOf(RegionScenes scenes);

        @Setup(Level.Trial)
        public void open() {
            region = new ClientRegion(SteppedRegion.builder(), Fleet.named(fleet));
            played = sceneOf(new RegionScenes(region, Fleet.named(fleet)));
        }

        /** The first round after a collection also fills the planner's caches, so it is not measured. */
        @Setup(Level.Iteration)
        public void collect() {
            region.collect();
            played.play().run();
            checkAndUndo();
        }

        @TearDown(Level.Invocation)
        public void checkAndUndo() {
            played.checkAndUndo().run();
            region.report();
        }

        @TearDown(Level.Trial)
        public void close() {
            region.close();
        }

        void play(int operationCount, Costs.Allocated allocated) {
            allocated.measure(operationCount, played.play());
        }
    }

    /** An empty fleet, and new jobs. */
    @State(Scope.Thread)
    public static class Jobs extends Region {
        @Param({"SAME", "SIZES", "CONSTRAINT", "PINNED", "AFFINITY", "SPREAD", "ALL"})
        public JobShape shape;

        /** Allocations of a job. */
        @Param("3")
        public int jobSize;

        @Override
        RegionScenes.Scene sceneOf(RegionScenes scenes) {
            return scenes.submissions(shape, jobSize, JOBS_AT_ONCE);
        }
    }

    /** A job, from its submission until its plan is applied. Sixteen jobs come at once. */
    @Benchmark
    @OperationsPerInvocation(JOBS_AT_ONCE)
    public void submit(Jobs jobs, Costs.Allocated allocated) {
        jobs.play(JOBS_AT_ONCE, allocated);
    }

    /** A fleet that is prepared for an event. */
    @State(Scope.Thread)
    public static class Events extends Region {
        @Param
        public RegionScenes.Event scene;

        @Override
        RegionScenes.Scene sceneOf(RegionScenes scenes) {
            return scenes.of(scene);
        }
    }

    /** One event, until the server has done all that follows from it. */
    @Benchmark
    public void react(Events events, Costs.Allocated allocated) {
        events.play(1, allocated);
    }

    /** A running service. */
    @State(Scope.Thread)
    public static class Service extends Region {
        @Param
        public RegionScenes.Change change;

        @Override
        RegionScenes.Scene sceneOf(RegionScenes scenes) {
            return scenes.update(change);
        }
    }

    /** One allocation in the update of a service of 1,000, with the reports of its client. */
    @Benchmark
    @OperationsPerInvocation(RegionScenes.SERVICE_SIZE)
    public void update(Service service, Costs.Allocated allocated) {
        service.play(RegionScenes.SERVICE_SIZE, allocated);
    }

    /** A queue that only grows, and the heap that it keeps. The log is in files, which are no part of the heap. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Backlog {
        /** See {@link Costs}. */
        public double keptBytes;

        /** Not public, since it is no counter. */
        @Param("racks10k")
        String fleet;

        private Path directory;
        private ClientRegion region;
        private RegionScenes scenes;
        private long bytesBefore;

        @Setup(Level.Trial)
        public void open() throws IOException {
            directory = Files.createTempDirectory("steppe-benchmark-");
            TemporaryDirectories.add(directory);
            region = new ClientRegion(SteppedRegion.builder().directory(directory), Fleet.named(fleet));
            scenes = new RegionScenes(region, Fleet.named(fleet));
        }

        @Setup(Level.Iteration)
        public void weighBefore() {
            bytesBefore = Costs.liveBytes();
        }

        @TearDown(Level.Iteration)
        public void weighAfter(BenchmarkParams run) {
            region.report();
            keptBytes = Costs.share(run) * (Costs.liveBytes() - bytesBefore) / WAITING_JOBS;
        }

        @TearDown(Level.Trial)
        public void close() throws IOException {
            region.close();
            TemporaryDirectories.delete(directory);
        }
    }

    /** A job that has to wait, for its {@code keptBytes}. */
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @Warmup(iterations = 1)
    @Measurement(iterations = 3)
    @OperationsPerInvocation(WAITING_JOBS)
    public void enqueue(Backlog backlog) {
        List<Job> jobs =
                Stream.generate(backlog.scenes::tooLarge).limit(WAITING_JOBS).toList();
        backlog.region.submit(jobs);
        jobs.forEach(backlog.scenes::requireWaiting);
    }
}
