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
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The CPU time of a placement by the planner and by Netflix Fenzo, with the same jobs and the same fleet, of which 75 %
 * is allocated ({@link PlaceWorld}). Fenzo schedules each job in one call on the last view: once evaluating every node,
 * and once accepting the first that would be nine tenths full. Counts all threads, measured in interleaved runs.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar:$(cat benchmarks/target/peers.classpath)
 * dev.steppe.benchmarks.place.FenzoMain [ROUNDS [NODES [ALLOCATIONS…]]]} with the exports of {@code steppe.jvm.flags}.
 * Default: 3 measured rounds after as many unmeasured ones, on 10,000 nodes, with jobs of 1, 64 and 1,024 allocations.
 * Takes minutes.
 */
public final class FenzoMain {
    private static final int JOBS_MAX = 16; // a subset of the planner's jobs, as Fenzo needs seconds for them
    private static final double GOOD_ENOUGH = FenzoFleet.fitness(0.9);

    private FenzoMain() {}

    /** Takes the number of measured rounds, of nodes, and the numbers of allocations in a job. */
    public static void main(String[] arguments) {
        int rounds = arguments.length == 0 ? 3 : Integer.parseInt(arguments[0]);
        int nodeCount = arguments.length < 2 ? 10_000 : Integer.parseInt(arguments[1]);
        List<Integer> jobSizes = arguments.length < 3
                ? List.of(1, 64, 1_024)
                : List.of(arguments).subList(2, arguments.length).stream()
                        .map(Integer::valueOf)
                        .toList();
        System.out.println("| nodes | jobs of | planner, ns | Fenzo, every node | Fenzo, good enough"
                + " | every node : planner | good enough : planner |\n|--:|--:|--:|--:|--:|--:|--:|");
        for (int jobSize : jobSizes) {
            print(nodeCount, jobSize, rounds);
        }
    }

    private static void print(int nodeCount, int jobSize, int rounds) {
        PlaceWorld world = new PlaceWorld(nodeCount, jobSize);
        List<Churn.Step> steps = world.steps();
        StateView view = steps.get(steps.size() - 1).view();
        List<List<FenzoTask>> jobs = steps.stream()
                .limit(JOBS_MAX)
                .map(step -> tasks(step.job(), view))
                .toList();
        try (FenzoFleet fleet = new FenzoFleet(view)) {
            InterleavedRuns runs = InterleavedRuns.ofAllThreads()
                    .with("planner", world::plan)
                    .with("every node", () -> place(fleet, jobs, FenzoFleet.EVERY_NODE))
                    .with("good enough", () -> place(fleet, jobs, GOOD_ENOUGH));
            runs.run(rounds, rounds);
            System.out.printf(
                    Locale.ROOT,
                    "| %,d | %,d | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f |%n",
                    nodeCount,
                    jobSize,
                    runs.ns("planner"),
                    runs.ns("every node"),
                    runs.ns("good enough"),
                    runs.ratio("every node", "planner"),
                    runs.ratio("good enough", "planner"));
        }
    }

    private static int place(FenzoFleet fleet, List<List<FenzoTask>> jobs, double goodEnough) {
        int placed = 0;
        for (List<FenzoTask> tasks : jobs) {
            int found = fleet.place(tasks, goodEnough);
            if (found != tasks.size()) {
                throw new IllegalStateException("Fenzo found " + found + " nodes for " + tasks.size());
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
