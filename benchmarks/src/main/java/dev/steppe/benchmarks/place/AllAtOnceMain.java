package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.MixedWork;
import dev.steppe.bench.place.MixedWork.Shape;
import dev.steppe.bench.place.PlannedRegion;
import dev.steppe.bench.place.Preference;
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
import java.util.Locale;

/**
 * The CPU time for planning a group that must be placed as a whole or not at all, on a fleet with 75 % of its memory
 * allocated: median and 99th percentile. Each job is planned once, on a view of its own; between jobs, a small one is
 * placed and as much is freed. The last line shows a group that fits only in part.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.place.AllAtOnceMain [JOBS [NODES [COUNT]]]}
 * with the exports of {@code steppe.jvm.flags}. Default: 1,000 measured jobs after as many unmeasured ones, on 10,000
 * nodes, with 1,404 allocations, the most that one tenant of the Azure trace orders at once.
 */
public final class AllAtOnceMain {
    private static final long SEED = 20_261_222;
    private static final int LOAD_PERCENT = 75;
    private static final int LARGE_MHZ = 60_000; // Only an almost empty node has as much.
    private static final int LARGE_MB = 1_024;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private AllAtOnceMain() {}

    /** Takes the number of measured jobs, of nodes, and of allocations in a job. */
    public static void main(String[] arguments) {
        int jobCount = arguments.length == 0 ? 1_000 : Integer.parseInt(arguments[0]);
        int nodeCount = arguments.length < 2 ? 10_000 : Integer.parseInt(arguments[1]);
        int count = arguments.length < 3 ? 1_404 : Integer.parseInt(arguments[2]);
        MixedWork small = new MixedWork(SEED, Preference.NONE, Shape.of(64));
        MixedWork whole = new MixedWork(SEED + 1, Preference.NONE, Shape.whole(count));
        Churn churn = new Churn(SEED, nodeCount, LOAD_PERCENT, 1, small);
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        long[] ns = new long[jobCount];
        for (int i = -jobCount; i < jobCount; i++) {
            churn.replaceSome(small);
            Churn.Step step = churn.region().submit(List.of(whole.next())).get(0);
            long startNs = THREADS.getCurrentThreadCpuTime();
            int placed = placed(planner, step);
            ns[Math.max(0, i)] = THREADS.getCurrentThreadCpuTime() - startNs;
            if (placed != count) {
                throw new IllegalStateException(placed + " of " + count + " found a node");
            }
        }
        Arrays.sort(ns);
        System.out.printf(
                Locale.ROOT,
                "| nodes | all at once | jobs | median, us | p99, us |%n|--:|--:|--:|--:|--:|%n"
                        + "| %,d | %,d | %,d | %,.0f | %,.0f |%n",
                nodeCount,
                count,
                jobCount,
                ns[jobCount / 2] / 1e3,
                ns[jobCount * 99 / 100] / 1e3);
        printTooLarge(churn.region(), planner, count);
    }

    private static void printTooLarge(PlannedRegion region, Planner planner, int count) {
        Job inParts = Job.of("in-parts", TaskGroup.of("large", count, Task.of("run", "exec", LARGE_MHZ, LARGE_MB)));
        Job whole = MixedWork.allAtOnce(Job.of("whole", inParts.groups().get(0)));
        List<Churn.Step> steps = region.submit(List.of(inParts, whole));
        System.out.printf(
                Locale.ROOT,
                "%nof %,d that ask for %d cores each, %,d find a node; all at once, %,d are placed%n",
                count,
                LARGE_MHZ / 1_000,
                placed(planner, steps.get(0)),
                placed(planner, steps.get(1)));
    }

    private static int placed(Planner planner, Churn.Step step) {
        Plan plan = planner.attempt(step.evaluation(), step.view()).plan();
        return plan == null ? 0 : plan.places().size();
    }
}
