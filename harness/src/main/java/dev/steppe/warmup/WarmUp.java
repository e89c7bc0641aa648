package dev.steppe.warmup;

import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.base.OperatingFault;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.rank.Scorer;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.server.RegionServer;
import dev.steppe.state.TableIndexes;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Runs a {@link WarmUpRegion} in the background while the real server is idle; see
 * {@code engine/docs/operate/agent.md#warm-up}. However it ends, the real server gets one line in its log, and nothing
 * else. Any thread.
 */
public final class WarmUp {
    /** Above the 5,000 calls after which the JVM optimizes a method. */
    static final int JOB_COUNT = 6_400;

    /** Leaves the compiler the rest of a minute for its queue. */
    private static final long DURATION_MAX_NS = TimeUnit.SECONDS.toNanos(45);

    /** A third of it is more than the region of the warm-up holds. */
    private static final long HEAP_MIN_BYTES = 384L << 20;

    /** With a larger real state, a full collection would pause the server for too long. */
    private static final long COLLECTED_STATE_MAX_BYTES = 16L << 20;

    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final WarmUpMeter meter;
    private final Limits limits;
    private volatile boolean isCancelled;

    /** {@code heapBytes} is the heap of the JVM. */
    record Limits(int jobCount, long durationNs, long heapBytes) {}

    /** Starts nothing yet. */
    public WarmUp(WarmUpMeter meter) {
        this(meter, new Limits(JOB_COUNT, DURATION_MAX_NS, Runtime.getRuntime().maxMemory()));
    }

    WarmUp(WarmUpMeter meter, Limits limits) {
        this.meter = meter;
        this.limits = limits;
    }

    /** Returns at once. {@code real} must have caught up with its region. */
    public void start(RegionServer real) {
        long workIndex = workIndexOf(real);
        meter.setRunning(true);
        try {
            new NamedThreads("warm-up", (exitCode, message, cause) -> onFault(cause))
                    .newThread(() -> run(real, workIndex))
                    .start();
        } catch (OutOfMemoryError noThread) {
            onFault(noThread);
        }
    }

    /** Does not wait for the end, so it cannot delay that of the process. */
    public void cancel() {
        isCancelled = true;
    }

    /** The last entry that changed a job or an allocation. Joining nodes and a new leader's evaluations are no load. */
    static long workIndexOf(RegionServer real) {
        TableIndexes indexes = real.view().tableIndexes();
        return Math.max(indexes.of(TableIndexes.Table.JOBS), indexes.of(TableIndexes.Table.ALLOCATIONS));
    }

    private void run(RegionServer real, long workIndex) {
        String obstacle = obstacle(real);
        if (!obstacle.isEmpty()) {
            end(Level.INFO, "the warm-up is skipped, as " + obstacle);
            return;
        }
        try {
            runMuted(real, workIndex);
        } catch (OperatingFault | IOException fault) {
            onFault(fault);
            return;
        }
        if (isCancelled) {
            meter.setRunning(false);
        } else if (workIndexOf(real) != workIndex) {
            end(Level.INFO, "the warm-up has stopped for real work after " + meter.jobCount() + " jobs");
        } else {
            if (real.meter().stateUsage().sizeBytes() <= COLLECTED_STATE_MAX_BYTES) {
                System.gc(); // An idle JVM would keep the memory.
            }
            end(Level.INFO, "the server has warmed up with " + meter.jobCount() + " jobs");
        }
    }

    /** Why no warm-up may run; empty if it may. */
    private String obstacle(RegionServer real) {
        // The real server holds a second state while it installs a snapshot.
        if (limits.heapBytes() - 2 * real.meter().stateUsage().sizeBytes() < HEAP_MIN_BYTES) {
            return "less than " + (HEAP_MIN_BYTES >> 20) + " MiB of the heap are spare";
        }
        boolean hasPlugins = Stream.of(Scorer.class, FeasibilityCheck.class)
                .anyMatch(type -> ServiceLoader.load(type, type.getClassLoader()).stream()
                        .findAny()
                        .isPresent());
        return hasPlugins ? "the installed scorers or checks would see its jobs" : "";
    }

    private void runMuted(RegionServer real, long workIndex) throws OperatingFault, IOException {
        long startNs = SystemClocks.nano().nanoTime();
        Runnable unmute = AgentLog.muteFamily();
        try (WarmUpRegion region = new WarmUpRegion(limits.jobCount(), meter)) {
            while (!region.isDone()
                    && (region.isConnecting() || (!isCancelled && workIndexOf(real) == workIndex))
                    && SystemClocks.nano().nanoTime() - startNs < limits.durationNs()) {
                if (region.doWork() == 0) {
                    LockSupport.parkNanos(IDLE_NS);
                }
            }
        } finally {
            unmute.run();
        }
    }

    private void onFault(Throwable cause) {
        end(
                Level.WARNING,
                "the warm-up has failed, so the first jobs are slower (" + cause
                        + "): server.warm_up = false turns it off");
    }

    private void end(Level level, String message) {
        System.getLogger("dev.steppe").log(level, "{0}", message);
        meter.setRunning(false);
    }
}
