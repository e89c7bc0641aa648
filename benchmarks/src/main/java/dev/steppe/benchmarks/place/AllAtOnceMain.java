package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.MixedWork;
import dev.steppe.bench.place.MixedWork.Shape;
import dev.steppe.bench.place.PlannedRegion;
import dev.steppe.bench.place.Preference;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CPU time for planning a group that must be placed as a whole or not at all, on a fleet with 75 % of its memory
 * allocated: median and 99th percentile. Each job is planned once, on a view of its own; between jobs, a small one is
 * placed and as much is freed. The last line shows a group that fits only in part.
 */
@Command(
        description = "The CPU time of planning a group that is placed as a whole or not at all, on a fleet with 75"
                + " %% of its memory allocated.",
        footer = "Generated from a fixed seed: nodes of 32, 64 and 96 cores, and batch jobs with allocations"
                + " of 40 sizes. The default size of a job is the most that one tenant of the Azure trace orders"
                + " at once.")
@Positional({"--jobs", "--nodes", "--job-size"})
public final class AllAtOnceMain extends BenchmarkProgram {
    private static final long SEED = 20_261_222;
    private static final int LOAD_PERCENT = 75;
    private static final int LARGE_MHZ = 60_000; // Only an almost empty node has as much.
    private static final int LARGE_MB = 1_024;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @Option(names = "--jobs", paramLabel = "N", description = "Measured jobs, after as many unmeasured ones.")
    @Range(to = SIZE_MAX)
    private int jobCount = 1_000;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 10_000;

    @Option(names = "--job-size", paramLabel = "N", description = "Allocations of a job; all must fit the fleet.")
    @Range(to = 4_096) // The engine rejects larger jobs that are placed all at once.
    private int jobSize = 1_404;

    AllAtOnceMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new AllAtOnceMain().launch(arguments);
    }

    @Override
    protected void measure() {
        MixedWork small = new MixedWork(SEED, Preference.NONE, Shape.of(64));
        MixedWork whole = new MixedWork(SEED + 1, Preference.NONE, Shape.whole(jobSize));
        Churn churn = new Churn(SEED, nodeCount, LOAD_PERCENT, 1, small);
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        long[] ns = new long[jobCount];
        for (int i = -jobCount; i < jobCount; i++) {
            churn.replaceSome(small);
            Churn.Step step = churn.region().submit(List.of(whole.next())).get(0);
            long startNs = THREADS.getCurrentThreadCpuTime();
            int placed = placed(planner, step);
            ns[Math.max(0, i)] = THREADS.getCurrentThreadCpuTime() - startNs;
            if (placed != jobSize) {
                throw new IllegalStateException("a job of " + jobSize + " does not fit " + nodeCount
                        + " nodes: raise --nodes, or lower --job-size");
            }
        }
        Arrays.sort(ns);
        printf(
                "| nodes | all at once | jobs | median, us | p99, us |%n|--:|--:|--:|--:|--:|%n"
                        + "| %,d | %,d | %,d | %,.0f | %,.0f |%n",
                nodeCount, jobSize, jobCount, ns[jobCount / 2] / 1e3, ns[jobCount * 99 / 100] / 1e3);
        printTooLarge(churn.region(), planner);
    }

    private void printTooLarge(PlannedRegion region, Planner planner) {
        Job inParts = Job.of("in-parts", TaskGroup.of("large", jobSize, Task.of("run", "exec", LARGE_MHZ, LARGE_MB)));
        Job whole = MixedWork.allAtOnce(Job.of("whole", inParts.groups().get(0)));
        List<Churn.Step> steps = region.submit(List.of(inParts, whole));
        printf(
                "%nof %,d that ask for %d cores each, %,d find a node; all at once, %,d are placed%n",
                jobSize, LARGE_MHZ / 1_000, placed(planner, steps.get(0)), placed(planner, steps.get(1)));
    }

    private static int placed(Planner planner, Churn.Step step) {
        Plan plan = planner.attempt(step.evaluation(), step.view()).plan();
        return plan == null ? 0 : plan.places().size();
    }
}
