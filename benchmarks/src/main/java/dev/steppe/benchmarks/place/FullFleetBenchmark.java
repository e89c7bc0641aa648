package dev.steppe.benchmarks.place;

import dev.steppe.base.OperatingFault;
import dev.steppe.bench.place.Fleet;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * What a {@link FullFleet} with a long queue costs a whole server on one thread, with its log in memory. The baseline
 * of all features is the plain queue, and that of GPUs is the same racks without them. The times include the simulated
 * workers.
 *
 * <p>The defaults are for the gate's counts: a small scene and few rounds in a fixed order, whose times are those of
 * cold code. {@code published.json} has the arguments for times.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3)
@Measurement(iterations = 5)
@Fork(1)
public class FullFleetBenchmark {
    private static final int EVENT_COUNT = 50;

    /** One operation. */
    public enum Event {
        /** A job ends, its successors start, and another job is submitted. */
        TURNOVER,
        /** A second passes, and nothing changes. So 10,000 µs are 1 % of the leader's thread. */
        REST,
        /** A limit of the region changes by one. */
        LIMIT
    }

    /** What the jobs and the region use. */
    public enum Features {
        /** One namespace and one priority, so that no job reserves. */
        PLAIN,
        /** Tenants, priorities, preemption, reservations, a limit, a named amount, gangs and dependencies. */
        ALL,
        /** All these, with jobs that need eighths of a node, and gangs that need whole nodes of one rack. */
        RACKS,
        /** The jobs of {@link #RACKS}, which need a GPU for each eighth. */
        GPUS
    }

    @Param
    public Event event;

    @Param
    public Features features;

    /** Only its number of nodes counts. */
    @Param("fleet40")
    public String fleet;

    /** The least number of waiting jobs. */
    @Param("400")
    public int waiting;

    private FullFleet scene;

    /** Does not depend on the machine. */
    @AuxCounters(AuxCounters.Type.EVENTS)
    @State(Scope.Thread)
    public static class Counters {
        /** For the gate, which takes the mean of the iterations; JMH prints their sum. */
        public double entriesPerEvent;
    }

    @Setup
    public void fill() throws OperatingFault {
        scene = new FullFleet(Fleet.named(fleet).nodeCount(), features);
        scene.fill(waiting);
    }

    @TearDown
    public void close() {
        scene.close();
    }

    /** One event, until the server has done all that follows from it. */
    @Benchmark
    @OperationsPerInvocation(EVENT_COUNT)
    public void play(Counters counters) throws OperatingFault {
        long entryCount = scene.entryCount();
        for (int i = 0; i < EVENT_COUNT; i++) {
            switch (event) {
                case TURNOVER -> scene.turnOver();
                case REST -> scene.rest();
                case LIMIT -> scene.changeLimit();
            }
        }
        counters.entriesPerEvent = (double) (scene.entryCount() - entryCount) / EVENT_COUNT;
    }
}
