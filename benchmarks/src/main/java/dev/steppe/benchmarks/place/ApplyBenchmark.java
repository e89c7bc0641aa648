package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.JobShape;
import dev.steppe.benchmarks.fixture.Costs;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.state.StateView;
import java.util.EnumSet;
import java.util.List;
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
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;

/**
 * What every server does with committed entries: it decodes and applies them, and publishes a view after each. An
 * operation is one step in the life of all jobs of a {@link RecordedLog}. The other results are for one allocation,
 * with its share of job and evaluation: its time ({@code allocations}), and the bytes allocated and kept.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(3)
public class ApplyBenchmark {
    /** The life of an allocation. */
    public enum Step {
        PLACED,
        RUNNING,
        STOPPED,
        COMPLETE,
        COLLECTED
    }

    /** See {@link Fleet}. */
    @Param("dense5k")
    public String fleet;

    @Param("SERVICE")
    public JobShape shape;

    @Param("400")
    public int jobs;

    /** Allocations of a job. */
    @Param("100")
    public int jobSize;

    /** Jobs whose submissions share an entry, as do their plans. */
    @Param("4")
    public int batchSize;

    @Param
    public Step step;

    private RecordedLog log;
    private int entriesBefore;
    private int allocationCount;
    private double keptBytes;

    /** Records the log up to the end of the step, and weighs what the step keeps. */
    @Setup(Level.Trial)
    public void record() {
        log = new RecordedLog(Fleet.named(fleet), shape, jobs, jobSize, batchSize);
        allocationCount = log.view().content().allocationCount();
        if (allocationCount == 0) {
            throw new IllegalStateException("no allocation was placed: choose more nodes or jobs");
        }
        List<Runnable> later = List.of(
                () -> log.report(ClientStatus.RUNNING),
                log::stop,
                () -> log.report(ClientStatus.COMPLETE),
                log::collect);
        for (Runnable recording :
                later.subList(0, EnumSet.range(Step.PLACED, step).size() - 1)) {
            entriesBefore = log.entryCount();
            recording.run();
        }
        rewind();
        long bytesBefore = Costs.liveBytes();
        log.applyUntil(log.entryCount());
        keptBytes = (double) (Costs.liveBytes() - bytesBefore) / allocationCount;
    }

    /** Returns to the state before the step. A step takes milliseconds. */
    @Setup(Level.Invocation)
    public void rewind() {
        log.rewind();
        log.applyUntil(entriesBefore);
    }

    /** The growth of the live heap; see {@link Costs}. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Kept {
        public double keptBytes;
    }

    /** Applies the entries of the step. */
    @Benchmark
    public StateView apply(Costs.Placed placed, Costs.Allocated allocated, Kept kept, BenchmarkParams run) {
        allocated.measure(allocationCount, () -> log.applyUntil(log.entryCount()));
        placed.allocations += allocationCount;
        kept.keptBytes = keptBytes * Costs.share(run);
        return log.view();
    }
}
