package dev.steppe.benchmarks.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.load.LoadOptions;
import dev.steppe.load.LoadProfile;
import dev.steppe.load.Operations;
import java.io.IOException;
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

/**
 * One operation of the profiles of {@code steppe load}, on one real server. The score is the time from one operation to
 * the next, with the forces of the log; the {@link Counters} tell what the server spent.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class ProfileBenchmark {
    private static final int ENDED_COUNT = 100;
    private static final int REPORT_COUNT = 10;
    private static final int SINGLE_COUNT = 20;
    private static final int DISPATCH_COUNT = 500;

    /** Sums over all measured iterations: divide them by {@link #operations}. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Counters {
        public long operations;
        public long logEntries;
        public long leaderCpuNs;
        public long leaderBytes;
        public long apiCpuNs;
        public long apiBytes;

        private void add(Operations round) {
            operations += round.count();
            logEntries += round.logEntries();
            leaderCpuNs += round.leader().cpuNs();
            leaderBytes += round.leader().allocatedBytes();
            apiCpuNs += round.api().cpuNs();
            apiBytes += round.api().allocatedBytes();
        }
    }

    /** The life of the region of a benchmark. */
    @State(Scope.Thread)
    public abstract static class Region {
        ProfileRegion region;

        abstract ProfileRegion open() throws IOException, OperatingFault;

        /** Starts the server, and brings it into the state of the profile. */
        @Setup(Level.Trial)
        public void start() throws IOException, OperatingFault {
            region = open();
        }

        /** Adds the jobs that the next round uses up. A round takes milliseconds. */
        @Setup(Level.Invocation)
        public void refill() throws OperatingFault {
            region.refill();
        }

        /** Stops the server, and deletes its directory. */
        @TearDown(Level.Trial)
        public void stop() throws IOException {
            region.close();
        }
    }

    /** A full fleet with a queue. */
    @State(Scope.Thread)
    public static class Backlog extends Region {
        /** Jobs in the queue. */
        @Param({"1000", "100000"})
        public int waiting;

        @Override
        ProfileRegion open() throws IOException, OperatingFault {
            return new ProfileRegion(LoadProfile.BACKLOG, ENDED_COUNT, waiting, LoadOptions.Via.PROTOCOL);
        }
    }

    /** Services in rolling updates. */
    @State(Scope.Thread)
    public static class Services extends Region {
        /** Open deployments. */
        @Param({"15", "1500"})
        public int deployments;

        @Override
        ProfileRegion open() throws IOException, OperatingFault {
            return new ProfileRegion(LoadProfile.SERVICES, REPORT_COUNT, deployments, LoadOptions.Via.PROTOCOL);
        }
    }

    /** A fleet with room. */
    @State(Scope.Thread)
    public static class Single extends Region {
        /** How jobs reach the server. */
        @Param
        public LoadOptions.Via via;

        @Override
        ProfileRegion open() throws IOException, OperatingFault {
            return new ProfileRegion(LoadProfile.SINGLE, SINGLE_COUNT, 0, via);
        }
    }

    /** A fleet with room, and a parameterized job. */
    @State(Scope.Thread)
    public static class Dispatch extends Region {
        /** How jobs reach the server. */
        @Param
        public LoadOptions.Via via;

        @Override
        ProfileRegion open() throws IOException, OperatingFault {
            return new ProfileRegion(LoadProfile.DISPATCH, DISPATCH_COUNT, 0, via);
        }
    }

    /** A job ends, and a waiting job is placed instead. */
    @Benchmark
    @OperationsPerInvocation(ENDED_COUNT)
    public void backlog(Backlog state, Counters counters) throws OperatingFault {
        counters.add(state.region.run());
    }

    /** An allocation is reported healthy, and its update goes on. */
    @Benchmark
    @OperationsPerInvocation(REPORT_COUNT)
    public void services(Services state, Counters counters) throws OperatingFault {
        counters.add(state.region.run());
    }

    /** A job is submitted after the one before it was placed. */
    @Benchmark
    @OperationsPerInvocation(SINGLE_COUNT)
    public void single(Single state, Counters counters) throws OperatingFault {
        counters.add(state.region.run());
    }

    /** A child with meta of its own is dispatched among many. */
    @Benchmark
    @OperationsPerInvocation(DISPATCH_COUNT)
    public void dispatch(Dispatch state, Counters counters) throws OperatingFault {
        counters.add(state.region.run());
    }
}
