package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.benchmarks.fixture.Fleets;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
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
 * Expected: at most 10 KB a job.
 *
 * <p>{@code java -jar benchmarks/target/benchmarks.jar LoneJobBenchmark -prof gc}, whose bytes include the registration
 * of the nodes. {@link #main} leaves those out, and measures another build if its {@code steppe.jar} comes first on the
 * class path.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 20)
@Measurement(iterations = 20)
@Fork(3)
public class LoneJobBenchmark {
    private static final String FLEET = "fleet5k";
    private static final int JOB_COUNT = 10_000;
    private static final int ROUNDS = 20;

    /** See {@link Fleets}. */
    @Param(FLEET)
    public String fleet;

    private RecordedLog log;

    /** Records the log. */
    @Setup(Level.Trial)
    public void record() {
        log = RecordedLog.ofLoneJobs(Fleets.nodeCount(fleet), JOB_COUNT);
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

    /** Prints processor time and bytes a job, the medians of {@value #ROUNDS} rounds. */
    public static void main(String[] arguments) {
        RecordedLog log = RecordedLog.ofLoneJobs(Fleets.nodeCount(FLEET), JOB_COUNT);
        InterleavedRuns runs = new InterleavedRuns()
                .with("rewind", () -> {
                    log.rewind();
                    return 1;
                })
                .with("apply", log::applyJobs)
                .run(ROUNDS, ROUNDS);
        System.out.printf(Locale.ROOT, "%.1f us, %,.0f bytes a job%n", runs.ns("apply") / 1e3, runs.bytes("apply"));
    }
}
