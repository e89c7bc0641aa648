package dev.steppe.benchmarks.task;

import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.bench.task.SteppeTasks;
import dev.steppe.bench.task.TaskLoad;
import dev.steppe.benchmarks.fixture.Costs;
import dev.steppe.console.TemporaryDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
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
import org.openjdk.jmh.infra.BenchmarkParams;

/**
 * The whole life of a task: it is submitted through {@code engine.tasks()}, a worker in the same process runs its empty
 * handler, and its end is stored. An operation is a burst of a {@link TaskLoad}, and the result {@code tasks} is the
 * time for one task. The engine stays open, so the later iterations include forgetting ended tasks.
 *
 * <p>{@code java -jar benchmarks/target/benchmarks.jar TaskBenchmark}. Peer: {@link DbSchedulerMain}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 10, time = 2)
@Measurement(iterations = 10, time = 2)
@Fork(value = 3, jvmArgsAppend = "-Xmx1g")
public class TaskBenchmark {
    /** Where the log is. */
    public enum Storage {
        /** Forced, below {@code java.io.tmpdir}. */
        DISK,
        MEMORY
    }

    @Param
    public Storage storage;

    /** The tasks that the worker runs at a time. */
    @Param("32")
    public int slots;

    /** The tasks of a burst. */
    @Param("10000")
    public int burstSize;

    private final TaskLoad load = new TaskLoad();
    private Path directory;
    private SteppeTasks steppe;

    /** Counts tasks, so that JMH reports the score for one task as well. */
    @State(Scope.Thread)
    @AuxCounters
    public static class Ended {
        public long tasks;
    }

    /** The use of the log; see {@link Costs}. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Written {
        private double share;
        private long entryCount;
        private long taskCount;

        @Setup(Level.Iteration)
        public void reset(BenchmarkParams run) {
            share = Costs.share(run);
            entryCount = 0;
            taskCount = 0;
        }

        public double entriesPerTask() {
            return share * entryCount / taskCount;
        }
    }

    @Setup
    public void open() throws OperatingFault, IOException {
        directory = Files.createTempDirectory("steppe-tasks-");
        TemporaryDirectories.add(directory);
        EngineConfig.Builder config = EngineConfig.builder();
        steppe =
                new SteppeTasks(storage == Storage.DISK ? config.directory(directory) : config.inMemory(), slots, load);
    }

    @TearDown
    public void close() throws IOException {
        steppe.close();
        TemporaryDirectories.delete(directory);
    }

    /** Runs one burst. */
    @Benchmark
    public void life(Ended ended, Written written) throws OperatingFault, InterruptedException {
        long startCount = steppe.entryCount();
        load.run(steppe, burstSize, 0);
        ended.tasks += burstSize;
        written.taskCount += burstSize;
        written.entryCount += steppe.entryCount() - startCount;
    }
}
