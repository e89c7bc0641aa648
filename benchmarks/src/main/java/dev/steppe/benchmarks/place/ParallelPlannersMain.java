package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.MixedWork;
import dev.steppe.bench.place.MixedWork.Shape;
import dev.steppe.bench.place.Preference;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CPU time of a placement and the placements per second of two planners, compared with one. Nothing is committed.
 * One and two planners take turns; prints medians.
 */
@Command(
        description = "The CPU time of a placement and the placements per second of two planners on real threads."
                + " Baseline: one planner. Needs two idle cores.",
        footer = "Generated from a fixed seed: nodes of 32, 64 and 96 cores, and batch jobs with allocations"
                + " of 40 sizes.")
@Positional({"--rounds", "--nodes"})
public final class ParallelPlannersMain extends BenchmarkProgram {
    private static final long SEED = 20_261_203;
    private static final int JOB_SIZE = 64;
    private static final int JOBS_EACH = 64;
    private static final int TIMES = 10; // makes a round long enough for the system to give each thread a core
    private static final int TEAM = 2;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 20;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 10_000;

    ParallelPlannersMain() {}

    /** The results of one round. */
    private record Round(double cpuNs, double perSecond) {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ParallelPlannersMain().launch(arguments);
    }

    @Override
    protected void measure() throws InterruptedException {
        MixedWork loading = new MixedWork(SEED, Preference.NONE, Shape.of(JOB_SIZE));
        Churn churn = new Churn(SEED, nodeCount, 75, TEAM, loading);
        List<Churn.Step> steps = churn.steps(new MixedWork(SEED + 1, Preference.NONE, Shape.of(JOB_SIZE)), JOBS_EACH);
        List<Planner> planners = new ArrayList<>();
        for (int i = 0; i < TEAM; i++) {
            planners.add(new Planner(PlannerConfig.DEFAULT.at(i, TEAM)));
        }
        List<Round> alone = new ArrayList<>();
        List<Round> together = new ArrayList<>();
        for (int i = 0; i < 2 * rounds; i++) {
            Round first = run(planners.subList(0, 1), steps);
            Round second = run(planners, steps);
            if (i >= rounds) {
                alone.add(first);
                together.add(second);
            }
        }
        println("| planners | processor ns a placement | placements/s |\n|--:|--:|--:|");
        print(1, alone);
        print(TEAM, together);
    }

    /** Each planner takes every {@link #TEAM}th step. */
    private static Round run(List<Planner> planners, List<Churn.Step> steps) throws InterruptedException {
        AtomicLong cpuNs = new AtomicLong();
        AtomicLong placed = new AtomicLong();
        List<Thread> threads = new ArrayList<>();
        long startNs = System.nanoTime();
        for (int i = 0; i < planners.size(); i++) {
            int first = i;
            threads.add(new Thread(() -> {
                placed.addAndGet(plan(planners.get(first), steps, first));
                cpuNs.addAndGet(THREADS.getCurrentThreadCpuTime());
            }));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        long tookNs = System.nanoTime() - startNs;
        return new Round((double) cpuNs.get() / placed.get(), placed.get() * 1e9 / tookNs);
    }

    private static long plan(Planner planner, List<Churn.Step> steps, int first) {
        long placed = 0;
        for (int i = 0; i < TIMES * JOBS_EACH; i++) {
            Churn.Step step = steps.get(i % JOBS_EACH * TEAM + first);
            placed += Objects.requireNonNull(
                            planner.attempt(step.evaluation(), step.view()).plan())
                    .places()
                    .size();
        }
        return placed;
    }

    private void print(int plannerCount, List<Round> results) {
        printf(
                "| %d | %,.0f | %,.0f |%n",
                plannerCount,
                median(results.stream().mapToDouble(Round::cpuNs).toArray()),
                median(results.stream().mapToDouble(Round::perSecond).toArray()));
    }

    private static double median(double[] figures) {
        Arrays.sort(figures);
        return figures[figures.length / 2];
    }
}
