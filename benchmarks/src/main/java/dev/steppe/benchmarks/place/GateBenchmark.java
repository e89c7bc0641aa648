package dev.steppe.benchmarks.place;

import dev.steppe.base.OperatingFault;
import dev.steppe.bench.place.BatchWork;
import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.CommandWriter;
import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.JobShape;
import dev.steppe.bench.place.PlaceWorld;
import dev.steppe.bench.place.SteppedLives;
import dev.steppe.bench.task.SteppedTasks;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import dev.steppe.server.planning.ServerWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.runner.IterationType;

/**
 * What {@code steppe gate} compares between two builds of Steppe: quick, and with counters that are equal on every
 * machine, since all work is done in one thread in a fixed order. Workload: {@link Churn} on 1,000 nodes.
 *
 * <p>A gate starts many short JVMs, which would measure the JIT compiler. So the forks inline less, and each warm-up
 * iteration begins with a fixed amount of further work, unless the gate only counts.
 *
 * <p>{@code java -jar benchmarks/target/benchmarks.jar GateBenchmark}. Baseline: the other build.
 */
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 10, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
        value = 3,
        jvmArgsAppend = {
            "-XX:+UseSerialGC",
            "-Xms512m",
            "-Xmn64m",
            "-XX:MaxInlineLevel=6",
            "-XX:InlineSmallCode=800",
            "-XX:FreqInlineSize=100"
        })
public class GateBenchmark {
    private static final long SEED = 20_261_224;
    private static final Fleet FLEET = new Fleet(Fleet.Kind.FLEET, 1_000, SEED);
    private static final int LOAD_PERCENT = 75;
    private static final int PLANNERS = 2;
    private static final int JOB_SIZE = 64;
    private static final int STEPS = 32;
    private static final int PLACEMENTS = STEPS * PLANNERS * JOB_SIZE;
    private static final int WARM_UP_STEPS = 5 * STEPS;
    private static final int WARM_UP_DECISIONS = 5_000;
    private static final int LOG_NODES = 128;
    private static final int LARGE_JOBS = 16;
    private static final int LONE_JOBS = 256;
    private static final int WARM_UP_REPLAYS = 20;
    private static final int LIFE_NODES = 200;
    private static final int LIFE_JOBS = 256;
    private static final int LIFE_TASKS = 512;

    /** Whether the iteration is to get the JIT compiler further. */
    private static boolean warmsCompiler(IterationParams iteration) {
        return iteration.getType() == IterationType.WARMUP && !Boolean.getBoolean("steppe.gate.counting");
    }

    /** A region with a log, in which as many allocations end as are placed. */
    @State(Scope.Thread)
    public static class Region {
        private final LogUse use = new LogUse();
        private final BatchWork work = new BatchWork(SEED + 1, 1, JOB_SIZE, true);
        private Path directory = Path.of("");
        private CommandWriter writer;
        private Churn churn;

        /** Fills the fleet. The log is in memory where possible, since a disk would decide about the time. */
        @Setup
        public void fill() throws IOException {
            Path memory = Path.of("/dev/shm");
            directory = Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "steppe-gate-")
                    : Files.createTempDirectory("steppe-gate-");
            TemporaryDirectories.add(directory);
            writer = CommandWriter.open(
                    SteppedRegion.builder().directory(directory).planners(0).watch(use), FLEET);
            churn = new Churn(SEED, writer, LOAD_PERCENT, PLANNERS, new BatchWork(SEED, 1, JOB_SIZE, true));
        }

        /** Lengthens a warm-up iteration. */
        @Setup(Level.Iteration)
        public void warmUp(IterationParams iteration) {
            if (warmsCompiler(iteration)) {
                churn.steps(work, WARM_UP_STEPS);
            }
        }

        /** Deletes the log. */
        @TearDown
        public void delete() throws IOException {
            writer.close();
            TemporaryDirectories.delete(directory);
        }
    }

    /** What the log has written so far. */
    private static final class LogUse implements ServerWatch {
        private long bytes;
        private long forces;
        private long lastIndex;

        @Override
        public void written(int memberId, long index, int byteCount) {
            bytes += byteCount;
            lastIndex = index;
        }

        @Override
        public void forced(int memberId, long tookNs) {
            forces++;
        }
    }

    /** Does not depend on the machine. */
    @AuxCounters(AuxCounters.Type.EVENTS)
    @State(Scope.Thread)
    public static class Counters {
        /** With all headers, and the entries that end allocations. */
        public double logBytesPerPlacement;

        public double forcesPerCommit;
        public double visitedNodesPerPlacement;
        /** Plans that another planner's plan had made invalid, wholly or in part. */
        public double rejectedPlans;
    }

    /** Jobs are submitted, planned, committed to the log and applied, while as many allocations end. */
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @OutputTimeUnit(TimeUnit.NANOSECONDS)
    @OperationsPerInvocation(PLACEMENTS)
    public void commit(Region region, Counters counters) {
        LogUse use = region.use;
        Churn churn = region.churn;
        long bytes = use.bytes;
        long forces = use.forces;
        long index = use.lastIndex;
        long visited = churn.visitedNodeCount();
        long rejected = churn.rejectedPlanCount();
        churn.steps(region.work, STEPS);
        counters.logBytesPerPlacement = (double) (use.bytes - bytes) / PLACEMENTS;
        counters.forcesPerCommit = (double) (use.forces - forces) / (use.lastIndex - index);
        counters.visitedNodesPerPlacement = (double) (churn.visitedNodeCount() - visited) / PLACEMENTS;
        counters.rejectedPlans = churn.rejectedPlanCount() - rejected;
    }

    /** A region that has the nodes and the settings of the mixed workload, and no job. */
    @State(Scope.Thread)
    public static class Lives {
        @Param
        public SteppedLives.Arrival arrival;

        private SteppedLives lives;

        /** Opens a new region, so that all iterations do the same. */
        @Setup(Level.Iteration)
        public void open() throws OperatingFault {
            lives = new SteppedLives(SEED, LIFE_NODES);
        }

        /** Drops the region. */
        @TearDown(Level.Iteration)
        public void close() {
            lives.close();
        }
    }

    /** What the whole life of a job writes. Does not depend on the machine. */
    @AuxCounters(AuxCounters.Type.EVENTS)
    @State(Scope.Thread)
    public static class LifeCounters {
        public double entriesPerJob;
        public double forcesPerJob;
        public double logBytesPerJob;
    }

    /** Mixed jobs are submitted, run, updated, stopped and collected, on nodes that report their tasks. */
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @OutputTimeUnit(TimeUnit.NANOSECONDS)
    @OperationsPerInvocation(LIFE_JOBS)
    public void lives(Lives region, LifeCounters counters) {
        SteppedLives.LogUse use = region.lives.play(LIFE_JOBS, region.arrival);
        counters.entriesPerJob = (double) use.entryCount() / LIFE_JOBS;
        counters.forcesPerJob = (double) use.forceCount() / LIFE_JOBS;
        counters.logBytesPerJob = (double) use.writtenBytes() / LIFE_JOBS;
    }

    /** An engine with one worker, and no task. */
    @State(Scope.Thread)
    public static class Tasks {
        @Param
        public SteppedTasks.Ending ending;

        private SteppedTasks tasks;

        /** Opens a new engine, so that all iterations do the same. */
        @Setup(Level.Iteration)
        public void open() throws OperatingFault {
            tasks = new SteppedTasks();
        }

        /** Drops the engine. */
        @TearDown(Level.Iteration)
        public void close() {
            tasks.close();
        }
    }

    /** What the whole life of a task writes. Does not depend on the machine. */
    @AuxCounters(AuxCounters.Type.EVENTS)
    @State(Scope.Thread)
    public static class TaskCounters {
        public double entriesPerTask;
    }

    /** Tasks are submitted and run on a worker, and their results are stored and awaited. */
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @OutputTimeUnit(TimeUnit.NANOSECONDS)
    @OperationsPerInvocation(LIFE_TASKS)
    public void tasks(Tasks engine, TaskCounters counters) {
        counters.entriesPerTask = (double) engine.tasks.play(LIFE_TASKS, engine.ending) / LIFE_TASKS;
    }

    /** Two logs, of large jobs and of jobs that came one at a time, and states that have only the nodes. */
    @State(Scope.Thread)
    public static class Logs {
        private List<RecordedLog> logs = List.of();

        /** Records the logs. */
        @Setup
        public void record() {
            logs = List.of(
                    new RecordedLog(RecordedLog.dense(LOG_NODES), JobShape.LOAD, LARGE_JOBS, JOB_SIZE, PLANNERS),
                    RecordedLog.ofLoneJobs(LOG_NODES, LONE_JOBS));
        }

        /** Empties the states, and lengthens a warm-up iteration. */
        @Setup(Level.Iteration)
        public void rewind(IterationParams iteration) {
            logs.forEach(RecordedLog::rewind);
            for (int i = 0; warmsCompiler(iteration) && i < WARM_UP_REPLAYS; i++) {
                logs.forEach(RecordedLog::applyJobs);
                logs.forEach(RecordedLog::rewind);
            }
        }
    }

    /** What every server does with committed entries: it decodes and applies them, and publishes a view after each. */
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @OutputTimeUnit(TimeUnit.NANOSECONDS)
    @OperationsPerInvocation(LARGE_JOBS * JOB_SIZE + LONE_JOBS)
    public void apply(Logs recorded) {
        recorded.logs.forEach(RecordedLog::applyJobs);
    }

    /** Evaluations with their views, which are planned again and again. */
    @State(Scope.Thread)
    public static class Decisions {
        private final Planner planner = new Planner(PlannerConfig.DEFAULT);
        private PlaceWorld world;
        private int next;

        /** Records the evaluations. */
        @Setup
        public void record() {
            world = new PlaceWorld(Fleet.named("fleet1k"), JOB_SIZE);
        }

        /** Lengthens a warm-up iteration. */
        @Setup(Level.Iteration)
        public void warmUp(IterationParams iteration) {
            for (int i = 0; warmsCompiler(iteration) && i < WARM_UP_DECISIONS; i++) {
                planNext();
            }
        }

        /** Returns the number of placements. */
        private int planNext() {
            return world.plan(planner, next++ % world.steps().size());
        }
    }

    /** One evaluation of a job with 64 allocations is planned; each duration is recorded. */
    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @OutputTimeUnit(TimeUnit.NANOSECONDS)
    public int decide(Decisions decisions) {
        return decisions.planNext();
    }
}
