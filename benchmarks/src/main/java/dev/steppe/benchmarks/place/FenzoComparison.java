package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.BestFitLoop.Columns;
import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.FleetColumns;
import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.bench.place.PlaceWorld;
import dev.steppe.benchmarks.fenzo.FenzoFleet;
import dev.steppe.benchmarks.fenzo.FenzoTask;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The workloads of {@link FenzoMain}. They are a class of their own so that the program prints its help without Fenzo
 * on the class path.
 */
final class FenzoComparison {
    private static final int JOBS_MAX = 16; // a subset of the planner's jobs, as Fenzo needs seconds for them
    private static final double GOOD_ENOUGH = FenzoFleet.fitness(0.9);

    private FenzoComparison() {}

    /** Measures the workloads {@code planner}, {@code every node} and {@code good enough}. */
    static InterleavedRuns run(PlaceWorld world, int rounds) {
        List<Churn.Step> steps = world.steps();
        StateView view = steps.get(steps.size() - 1).view();
        List<List<FenzoTask>> jobs = steps.stream()
                .limit(JOBS_MAX)
                .map(step -> tasks(step.job(), view))
                .toList();
        try (FenzoFleet fleet = new FenzoFleet(view)) {
            return InterleavedRuns.ofAllThreads()
                    .with("planner", world::plan)
                    .with("every node", () -> place(fleet, jobs, FenzoFleet.EVERY_NODE))
                    .with("good enough", () -> place(fleet, jobs, GOOD_ENOUGH))
                    .run(rounds, rounds);
        }
    }

    private static int place(FenzoFleet fleet, List<List<FenzoTask>> jobs, double goodEnough) {
        int placed = 0;
        for (List<FenzoTask> tasks : jobs) {
            int found = fleet.place(tasks, goodEnough);
            if (found != tasks.size()) {
                throw new IllegalStateException("Fenzo placed " + found + " of " + tasks.size()
                        + " allocations: raise --nodes, or lower --job-size");
            }
            placed += found;
        }
        return placed;
    }

    private static List<FenzoTask> tasks(Job job, StateView view) {
        Columns columns = FleetColumns.of(view);
        boolean[] usable = FleetColumns.usableClasses(new FeasibilityMemo(1), job, view, columns);
        int[] nodes = FleetColumns.usableNodes(columns, usable);
        Set<String> hosts = nodes.length == columns.nodeClass.length
                ? Set.of()
                : IntStream.of(nodes).mapToObj(i -> view.nodeAt(i).node().id()).collect(Collectors.toUnmodifiableSet());
        Resources demand = job.groups().get(0).resources();
        return IntStream.range(0, job.totalCount())
                .mapToObj(i -> new FenzoTask(job.key().id() + "-" + i, demand, hosts))
                .toList();
    }
}
