package dev.steppe.benchmarks.api;

import dev.steppe.client.jobcheck.CachedJobCheck;
import dev.steppe.client.jobcheck.JobCheck;
import dev.steppe.jobspec.JobBody;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.jobspec.JobRequestReader;
import dev.steppe.model.job.Job;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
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

/**
 * From the body of {@code PUT /v1/jobs} to a job and its findings. Workload: {@link SubmissionKind}, of which
 * {@code UNIQUE} never meets a known template. Baseline: the same without any cache.
 *
 * <p>{@code java -jar benchmarks/target/benchmarks.jar JobReadingBenchmark -prof gc}
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class JobReadingBenchmark {
    /** Far more than the reader keeps templates. */
    private static final int BODY_COUNT = 4_096;

    /** What differs between the jobs. */
    @Param({"META", "SOURCE", "UNIQUE"})
    public SubmissionKind kind;

    private final JobRequestReader reader = new JobRequestReader();
    private final CachedJobCheck cachedCheck = new CachedJobCheck();
    private final JobCheck check = new JobCheck();
    private List<byte[]> bodies;
    private int position;

    /** Writes the bodies. */
    @Setup
    public void write() {
        bodies = IntStream.range(0, BODY_COUNT)
                .mapToObj(number -> kind.body("job-" + number).getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    /** As a server does. */
    @Benchmark
    public List<JobFinding> reads() throws JobRequest.Malformed {
        return cachedCheck.findings(jobOf(reader.read(JobBody.of(nextBody()), "")));
    }

    /** The baseline. */
    @Benchmark
    public List<JobFinding> readsWithoutCaches() throws JobRequest.Malformed {
        return check.findings(jobOf(JobRequest.read(nextBody(), "")));
    }

    private byte[] nextBody() {
        position = (position + 1) % BODY_COUNT;
        return bodies.get(position);
    }

    private static Job jobOf(JobRequest request) {
        return ((JobReading.Accepted) request.reading()).job();
    }
}
