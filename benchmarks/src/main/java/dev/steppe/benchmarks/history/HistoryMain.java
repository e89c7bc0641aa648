package dev.steppe.benchmarks.history;

import dev.steppe.archive.Archive;
import dev.steppe.bench.place.CommandWriter;
import dev.steppe.bench.place.Fleet;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.ClientRegion;
import dev.steppe.benchmarks.fixture.Costs;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.command.Command;
import dev.steppe.console.Range;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.server.SteppedRegion;
import java.io.IOException;
import java.lang.management.ManagementFactory;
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
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The heap usage of running allocations, and what an archive of ended ones adds to it. */
@CommandLine.Command(
        description = {
            "The heap usage of allocations. Their numbers are rounded up to whole jobs of 100.",
            "heap: the live bytes after a full collection. Expected: at most 64 bytes for each" + " allocation.",
            "churn: beside the running allocations, others are placed, end and leave the state, until the"
                    + " archive is full and then at a steady rate. Prints the pauses at that rate, the live set,"
                    + " and the cost of look-ups. Expected: the same live set with and without an archive, pauses at"
                    + " most 1.5 times as long, and a look-up within 5 us."
        },
        footer =
                "Generated: equal nodes, and a job of 100 allocations for each. Log and archive are in java.io.tmpdir.")
@Positional({"--measure", "--live", "--finished", "--seconds", "--gets"})
public final class HistoryMain extends BenchmarkProgram {
    /** Allocations of one job. */
    private static final int JOB_ROWS = 100;

    /** Nodes beside one for each job that stays: more than the jobs in progress need. */
    private static final int SPARE_NODES = 50;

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

    private int jobCount;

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
    protected void measure() throws IOException, InterruptedException {
        liveCount = wholeJobs(liveCount);
        finishedCount = wholeJobs(finishedCount);
        Path folder = Files.createTempDirectory("steppe-history");
        TemporaryDirectories.add(folder);
        SteppedRegion.Builder builder = SteppedRegion.builder()
                .directory(folder)
                .history(new HistoryLimits(measure == Measure.HEAP ? 0 : finishedCount, 0));
        try (ClientRegion region =
                new ClientRegion(builder, Fleet.named("same" + (liveCount / JOB_ROWS + SPARE_NODES)))) {
            long emptyBytes = Costs.liveBytes();
            for (int i = 0; i < liveCount; i += JOB_ROWS) {
                run(region, JobType.SERVICE);
            }
            if (measure == Measure.HEAP) {
                printHeap(region.view().content().allocationCount(), emptyBytes);
            } else {
                churn(region, region.region().server().archive());
            }
        } finally {
            TemporaryDirectories.delete(folder);
        }
    }

    /** Adds a job whose allocations are all running. */
    private JobKey run(ClientRegion region, JobType type) {
        Task task = Task.of("main", "docker", 250, 256);
        Job job = Job.of("work-" + jobCount++, TaskGroup.of("workers", JOB_ROWS, task))
                .withType(type);
        region.submit(List.of(job));
        region.report();
        if (region.liveCount(job) != JOB_ROWS) {
            throw new IllegalStateException("not all placed: " + job.key());
        }
        return job.key();
    }

    private static int wholeJobs(int allocationCount) {
        return (allocationCount + JOB_ROWS - 1) / JOB_ROWS * JOB_ROWS;
    }

    private void printHeap(int allocationCount, long emptyBytes) {
        long fullBytes = Costs.liveBytes();
        printf(
                "%,d allocations: %,d bytes of live heap, %.0f each; without nodes and program %.0f each%n",
                allocationCount,
                fullBytes,
                fullBytes / (double) liveCount,
                (fullBytes - emptyBytes) / (double) liveCount);
        println(histogram());
    }

    /** The classes that use most of the heap. */
    private static String histogram() {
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
        }
    }

    private void churn(ClientRegion region, @Nullable Archive archive) throws InterruptedException {
        ArrayDeque<JobKey> onTheWay = new ArrayDeque<>();
        AllocationId last = AllocationId.of(1, 1, 0);
        while (archive != null && archive.rowCount() < finishedCount) {
            last = replaceOne(region, onTheWay, last);
        }
        println("measuring");
        PauseWatch watch = new PauseWatch();
        long collectedCount = 0;
        long startNs = System.nanoTime();
        for (long dueNs = 0; dueNs < TimeUnit.SECONDS.toNanos(steadySeconds); dueNs += TURN_NS) {
            LockSupport.parkNanos(startNs + dueNs - System.nanoTime());
            last = replaceOne(region, onTheWay, last);
            collectedCount += JOB_ROWS;
        }
        long tookNs = System.nanoTime() - startNs;
        Histogram pausesUs = watch.end();
        if (archive != null && archive.find(last, 0).isEmpty()) {
            throw new IllegalStateException("not archived: " + last);
        }
        printf(
                "%,d live, %,d archived, %,d more ended in %.0f s: live set %.1f MB;"
                        + " %,d pauses, p50 %.3f, p99 %.3f, max %.3f ms%n",
                liveCount,
                archive == null ? 0 : archive.rowCount(),
                collectedCount,
                tookNs / 1e9,
                Costs.liveBytes() / 1e6,
                pausesUs.getTotalCount(),
                pausesUs.getValueAtPercentile(50) / 1e3,
                pausesUs.getValueAtPercentile(99) / 1e3,
                pausesUs.getMaxValue() / 1e3);
        if (archive != null) {
            lookUp(archive, last);
        }
    }

    /** Places one job, and finishes and removes the oldest in progress; returns the last removed id. */
    private AllocationId replaceOne(ClientRegion region, ArrayDeque<JobKey> onTheWay, AllocationId last) {
        onTheWay.addLast(run(region, JobType.BATCH));
        if (onTheWay.size() <= JOBS_ON_THE_WAY) {
            return last;
        }
        JobKey oldest = onTheWay.removeFirst();
        List<Allocation> rows = region.view().allocationsOfJob(oldest);
        region.write(CommandWriter.reports(rows, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN));
        region.report();
        long index = region.view().index();
        List<AllocationId> ids = rows.stream().map(Allocation::id).toList();
        List<Long> evaluations = region.view().evaluationsOfJob(oldest).stream()
                .map(Evaluation::id)
                .toList();
        region.write(new Command.Collect(
                new Cutoffs(index, index, index, index, index),
                List.of(oldest),
                ids,
                evaluations,
                List.of(),
                List.of()));
        if (region.view().allocationCountOf(oldest) > 0) {
            throw new IllegalStateException("not all collected: " + oldest);
        }
        return ids.get(ids.size() - 1);
    }

    /** Ids count plans and rows, so every number below the last one is an id of the past. */
    private void lookUp(Archive archive, AllocationId last) {
        SplittableRandom random = new SplittableRandom(1);
        long planCount = last.sequence() / AllocationId.of(1, 1, 0).sequence();
        long oldestPlan = planCount - archive.rowCount() / JOB_ROWS + 1;
        Histogram ns = new Histogram(TimeUnit.SECONDS.toNanos(10), 3);
        for (int i = -getCount / 10; i < getCount; i++) {
            AllocationId id =
                    AllocationId.of(last.term(), random.nextLong(oldestPlan, planCount + 1), random.nextInt(JOB_ROWS));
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
}
