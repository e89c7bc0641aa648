package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Fleet;
import dev.steppe.benchmarks.fixture.BenchmarkMain;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
import org.openjdk.jmh.annotations.Warmup;

/**
 * What apply spends on a job that comes alone: two entries and two views. Workload: {@link RecordedLog#ofLoneJobs}.
 * Deprecated: {@link ApplyBenchmark} measures the same with {@code -p jobSize=1 -p batchSize=1}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 20)
@Measurement(iterations = 20)
@Fork(3)
public class LoneJobBenchmark {
    private static final int JOB_COUNT = 10_000;

    /** Only its number of nodes counts. */
    @Param("fleet5k")
    public String fleet;

    private RecordedLog log;

    /** Records the log. */
    @Setup(Level.Trial)
    public void record() {
        log = RecordedLog.ofLoneJobs(Fleet.named(fleet).nodeCount(), JOB_COUNT);
    }

    /** Empties the state. */
    @Setup(Level.Iteration)
    public void rewind() {
        log.rewind();
    }

    /** One operation is one job. */
    @Benchmark
    @OperationsPerInvocation(JOB_COUNT)
    public int applies() {
        return log.applyJobs();
    }

    /** Runs this benchmark, with JMH's arguments. */
    public static void main(String[] arguments) throws IOException {
        BenchmarkMain.main(Stream.concat(Stream.of("LoneJobBenchmark"), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
