package dev.steppe.benchmarks.history;

import dev.steppe.archive.Archive;
import dev.steppe.base.OperatingFault;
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
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The heap usage of allocations. With the exports and opens of {@code steppe.jvm.flags}:
 *
 * <pre>
 * CLASS=dev.steppe.benchmarks.history.HistoryMain
 * java -cp benchmarks/target/benchmarks.jar $CLASS heap [ROWS]
 * java -cp benchmarks/target/benchmarks.jar $CLASS churn LIVE FINISHED SECONDS [GETS]
 * </pre>
 *
 * <p>{@code heap}: live bytes after a full collection with {@code ROWS} running allocations (a million by default).
 * {@code churn}: with {@code LIVE} running allocations, others are placed, finish and leave the state until
 * {@code FINISHED} are in the archive, and then at a steady rate for {@code SECONDS}. Prints the pauses of these
 * seconds, the live set, and the cost of look-ups. With 0 finished allocations there is no archive.
 *
 * <p>Expected: at most 64 bytes each; the same live set with and without a history, pauses at most 1.5 times as long,
 * and a look-up within 5 us.
 */
public final class HistoryMain {
    private static final int COLLECTIONS = 3;
    private static final int HISTOGRAM_LINES = 25;
    /**
     * Interval between finished jobs while pauses are measured: 10,000 allocations a second, with and without a
     * history.
     */
    private static final long TURN_NS = 10_000_000;

    /** Jobs in progress at the same time, besides those that stay. */
    private static final int JOBS_ON_THE_WAY = 20;

    private HistoryMain() {}

    /** See the class. */
    public static void main(String[] arguments) throws OperatingFault, IOException, InterruptedException {
        if (arguments.length > 0 && arguments[0].equals("churn")) {
            churn(
                    Integer.parseInt(arguments[1]),
                    Integer.parseInt(arguments[2]),
                    TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[3])),
                    arguments.length > 4 ? Integer.parseInt(arguments[4]) : 1_000_000);
        } else {
            heap(arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1_000_000);
        }
    }

    private static void heap(int rowCount) {
        LoggedFleet fleet = new LoggedFleet(rowCount, HistorySink.NONE);
        long emptyBytes = liveBytes(fleet);
        for (int i = 0; i < rowCount; i += LoggedFleet.JOB_ROWS) {
            fleet.run(JobType.SERVICE);
        }
        long fullBytes = liveBytes(fleet);
        System.out.printf(
                Locale.ROOT,
                "%,d allocations: %,d bytes of live heap, %.0f each; without nodes and program %.0f each%n",
                fleet.view().content().allocationCount(),
                fullBytes,
                fullBytes / (double) rowCount,
                (fullBytes - emptyBytes) / (double) rowCount);
        System.out.println(histogram(fleet));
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

    private static void churn(int liveCount, int finishedCount, long measuredNs, int getCount)
            throws OperatingFault, IOException, InterruptedException {
        Path folder = Files.createTempDirectory("steppe-history");
        if (finishedCount == 0) {
            churn(liveCount, finishedCount, measuredNs, null);
            return;
        }
        try (Archive archive = new Archive(folder, 1, new HistoryLimits(finishedCount, 0))) {
            archive.open();
            // As in a server, the thread that applies the log hands rows over to another, which writes them.
            try (AgentHost writing = AgentHost.start(
                    "history",
                    ThreadLayout.DEDICATED,
                    IdleChoice.BACK_OFF,
                    HaltSwitch.process(),
                    List.of(archive.agent()))) {
                AllocationId last = churn(liveCount, finishedCount, measuredNs, archive);
                lookUp(archive, last, getCount);
                if (!writing.isRunning()) {
                    throw new IllegalStateException("the archive's agent ended");
                }
            }
        } finally {
            delete(folder);
        }
    }

    /** Returns the last id that left the state. */
    private static AllocationId churn(int liveCount, int finishedCount, long measuredNs, @Nullable Archive archive)
            throws InterruptedException {
        LoggedFleet fleet = new LoggedFleet(liveCount, archive == null ? HistorySink.NONE : archive.recorder());
        for (int i = 0; i < liveCount; i += LoggedFleet.JOB_ROWS) {
            fleet.run(JobType.SERVICE);
        }
        ArrayDeque<JobKey> onTheWay = new ArrayDeque<>();
        AllocationId last = AllocationId.of(1, 1, 0);
        while (archive != null && archive.rowCount() < finishedCount) {
            last = replaceOne(fleet, onTheWay, last);
        }
        System.out.println("measuring");
        PauseWatch watch = new PauseWatch();
        long collectedCount = 0;
        long startNs = System.nanoTime();
        for (long dueNs = 0; dueNs < measuredNs; dueNs += TURN_NS) {
            LockSupport.parkNanos(startNs + dueNs - System.nanoTime());
            last = replaceOne(fleet, onTheWay, last);
            collectedCount += LoggedFleet.JOB_ROWS;
        }
        long tookNs = System.nanoTime() - startNs;
        Histogram pausesUs = watch.end();
        if (archive != null && archive.find(last, 0).isEmpty()) { // Waits until everything is written.
            throw new IllegalStateException("not archived: " + last);
        }
        System.out.printf(
                Locale.ROOT,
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
    private static void lookUp(Archive archive, AllocationId last, int getCount) {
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
        System.out.printf(
                Locale.ROOT,
                "look-up by id, decoded: p50 %,d, p99 %,d ns, mean %,.0f ns%n",
                ns.getValueAtPercentile(50),
                ns.getValueAtPercentile(99),
                ns.getMean());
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

    private static void delete(Path folder) throws IOException {
        try (var files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }
}
