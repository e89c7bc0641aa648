package dev.steppe.benchmarks.history;

import dev.steppe.archive.Archive;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The heap usage of running allocations, and what an archive of ended ones adds to it. */
@Command(
        description = {
            "The heap usage of allocations. Their numbers are rounded up to whole jobs of 100.",
            "heap: the live bytes after a full collection. Expected: at most 64 bytes for each" + " allocation.",
            "churn: beside the running allocations, others are placed, end and leave the state, until the"
                    + " archive is full and then at a steady rate. Prints the pauses at that rate, the live set,"
                    + " and the cost of look-ups. Expected: the same live set with and without an archive, pauses at"
                    + " most 1.5 times as long, and a look-up within 5 us."
        },
        footer = "Generated: equal nodes, each with one job of 100 allocations. The archive is in" + " java.io.tmpdir.")
@Positional({"--measure", "--live", "--finished", "--seconds", "--gets"})
public final class HistoryMain extends BenchmarkProgram {
    /** The serial collector leaves dead objects in place, except in every fourth full collection. */
    private static final int COLLECTIONS = 4;

    private static final int HISTOGRAM_LINES = 25;
    /**
     * Interval between finished jobs while pauses are measured: 10,000 allocations a second, with and without a
     * history.
     */
    private static final long TURN_NS = 10_000_000;

    /** Jobs in progress at the same time, besides those that stay. */
    private static final int JOBS_ON_THE_WAY = 20;

    private enum Measure {
        HEAP,
        CHURN
    }

    @Option(names = "--measure", paramLabel = "MEASURE", description = "What to measure.")
    private Measure measure = Measure.HEAP;

    @Option(names = "--live", paramLabel = "N", description = "Running allocations; at least 1 for heap.")
    @Range(from = 0, to = 100 * SIZE_MAX)
    private int liveCount = 1_000_000;

    @Option(
            names = "--finished",
            paramLabel = "N",
            description = "churn: ended allocations in the archive; 0 for no archive.")
    @Range(from = 0, to = 1_000 * SIZE_MAX)
    private int finishedCount = 10_000_000;

    @Option(names = "--seconds", paramLabel = "N", description = "churn: the time at the steady rate.")
    @Range(from = 0)
    private int steadySeconds = 90;

    @Option(names = "--gets", paramLabel = "N", description = "churn: look-ups, if there is an archive.")
    @Range
    private int getCount = 1_000_000;

    HistoryMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new HistoryMain().launch(arguments);
    }

    @Override
    protected void checkOptions() {
        if (measure == Measure.HEAP) {
            rejectFor(measure, "--finished", "--seconds", "--gets");
            if (liveCount == 0) {
                throw usageError("--live must be at least 1 for heap, not 0");
            }
        }
    }

    @Override
    protected void measure() throws OperatingFault, IOException, InterruptedException {
        liveCount = wholeJobs(liveCount);
        finishedCount = wholeJobs(finishedCount);
        if (measure == Measure.HEAP) {
            heap();
        } else if (finishedCount == 0) {
            churn(null);
        } else {
            churnWithArchive();
        }
    }

    private static int wholeJobs(int allocationCount) {
        return (allocationCount + LoggedFleet.JOB_ROWS - 1) / LoggedFleet.JOB_ROWS * LoggedFleet.JOB_ROWS;
    }

    private void heap() {
        LoggedFleet fleet = new LoggedFleet(liveCount, HistorySink.NONE);
        long emptyBytes = liveBytes(fleet);
        for (int i = 0; i < liveCount; i += LoggedFleet.JOB_ROWS) {
            fleet.run(JobType.SERVICE);
        }
        long fullBytes = liveBytes(fleet);
        printf(
                "%,d allocations: %,d bytes of live heap, %.0f each; without nodes and program %.0f each%n",
                fleet.view().content().allocationCount(),
                fullBytes,
                fullBytes / (double) liveCount,
                (fullBytes - emptyBytes) / (double) liveCount);
        println(histogram(fleet));
    }

    /** The classes that use most of the heap. */
    private static String histogram(LoggedFleet fleet) {
        try {
            Object text = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
            return text.toString().lines().limit(HISTOGRAM_LINES).collect(Collectors.joining("\n"));
        } catch (JMException e) {
            throw new IllegalStateException(e);
        } finally {
            Reference.reachabilityFence(fleet); // Otherwise the fleet might be collected before the measurement.
        }
    }

    private void churnWithArchive() throws OperatingFault, IOException, InterruptedException {
        Path folder = Files.createTempDirectory("steppe-history");
        TemporaryDirectories.add(folder);
        try (Archive archive = new Archive(folder, 1, new HistoryLimits(finishedCount, 0))) {
            archive.open();
            // As in a server, the thread that applies the log hands rows over to another, which writes them.
            try (AgentHost writing = AgentHost.start(
                    "history",
                    ThreadLayout.DEDICATED,
                    IdleChoice.BACK_OFF,
                    HaltSwitch.process(),
                    List.of(archive.agent()))) {
                AllocationId last = churn(archive);
                lookUp(archive, last);
                if (!writing.isRunning()) {
                    throw new IllegalStateException("the archive's agent ended");
                }
            }
        } finally {
            TemporaryDirectories.delete(folder);
        }
    }

    /** Returns the last id that left the state. */
    private AllocationId churn(@Nullable Archive archive) throws InterruptedException {
        LoggedFleet fleet = new LoggedFleet(liveCount, archive == null ? HistorySink.NONE : archive.recorder());
        for (int i = 0; i < liveCount; i += LoggedFleet.JOB_ROWS) {
            fleet.run(JobType.SERVICE);
        }
        ArrayDeque<JobKey> onTheWay = new ArrayDeque<>();
        AllocationId last = AllocationId.of(1, 1, 0);
        while (archive != null && archive.rowCount() < finishedCount) {
            last = replaceOne(fleet, onTheWay, last);
        }
        println("measuring");
        PauseWatch watch = new PauseWatch();
        long collectedCount = 0;
        long startNs = System.nanoTime();
        for (long dueNs = 0; dueNs < TimeUnit.SECONDS.toNanos(steadySeconds); dueNs += TURN_NS) {
            LockSupport.parkNanos(startNs + dueNs - System.nanoTime());
            last = replaceOne(fleet, onTheWay, last);
            collectedCount += LoggedFleet.JOB_ROWS;
        }
        long tookNs = System.nanoTime() - startNs;
        Histogram pausesUs = watch.end();
        if (archive != null && archive.find(last, 0).isEmpty()) { // Waits until everything is written.
            throw new IllegalStateException("not archived: " + last);
        }
        printf(
                "%,d live, %,d archived, %,d more ended in %.0f s: live set %.1f MB;"
                        + " %,d pauses, p50 %.3f, p99 %.3f, max %.3f ms%n",
                liveCount,
                archive == null ? 0 : archive.rowCount(),
                collectedCount,
                tookNs / 1e9,
                liveBytes(fleet) / 1e6,
                pausesUs.getTotalCount(),
                pausesUs.getValueAtPercentile(50) / 1e3,
                pausesUs.getValueAtPercentile(99) / 1e3,
                pausesUs.getMaxValue() / 1e3);
        return last;
    }

    /** Places one job, and finishes and removes the oldest in progress; returns the last removed id. */
    private static AllocationId replaceOne(LoggedFleet fleet, ArrayDeque<JobKey> onTheWay, AllocationId last) {
        onTheWay.addLast(fleet.run(JobType.BATCH));
        if (onTheWay.size() <= JOBS_ON_THE_WAY) {
            return last;
        }
        JobKey oldest = onTheWay.removeFirst();
        fleet.finish(oldest);
        var ids = fleet.collect(oldest);
        return ids.get(ids.size() - 1);
    }

    /** Ids count plans and rows, so every number below the last one is an id of the past. */
    private void lookUp(Archive archive, AllocationId last) {
        SplittableRandom random = new SplittableRandom(1);
        long planCount = last.sequence() / AllocationId.of(1, 1, 0).sequence();
        long oldestPlan = planCount - archive.rowCount() / LoggedFleet.JOB_ROWS + 1;
        Histogram ns = new Histogram(TimeUnit.SECONDS.toNanos(10), 3);
        for (int i = -getCount / 10; i < getCount; i++) {
            AllocationId id = AllocationId.of(
                    1, random.nextLong(oldestPlan, planCount + 1), random.nextInt(LoggedFleet.JOB_ROWS));
            long startNs = System.nanoTime();
            boolean isFound = archive.find(id, 0).isPresent();
            long tookNs = System.nanoTime() - startNs;
            if (!isFound) {
                throw new IllegalStateException("not archived: " + id);
            }
            if (i >= 0) {
                ns.recordValue(tookNs);
            }
        }
        printf(
                "look-up by id, decoded: p50 %,d, p99 %,d ns, mean %,.0f ns%n",
                ns.getValueAtPercentile(50), ns.getValueAtPercentile(99), ns.getMean());
    }

    /** Measured after full collections. */
    private static long liveBytes(LoggedFleet fleet) {
        try {
            for (int i = 0; i < COLLECTIONS; i++) {
                System.gc();
            }
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        } finally {
            Reference.reachabilityFence(fleet); // Otherwise the fleet might be collected before the measurement.
        }
    }
}
