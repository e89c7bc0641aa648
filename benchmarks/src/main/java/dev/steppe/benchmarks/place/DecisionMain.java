package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.BestFitLoop.Columns;
import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.FleetColumns;
import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.bench.place.MixedWork;
import dev.steppe.bench.place.MixedWork.Shape;
import dev.steppe.bench.place.PlaceWorld;
import dev.steppe.bench.place.Preference;
import dev.steppe.benchmarks.baseline.GroupLoop;
import dev.steppe.benchmarks.baseline.PageCopyLoop;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.Resources;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CPU time of a placement, compared with plain loops over the same nodes, measured in interleaved runs and printed
 * as tables.
 */
@Command(
        description = "The CPU time of a placement on a fleet with 75 %% of its memory allocated. Baseline: plain"
                + " loops over the same nodes.",
        footer = "Generated from a fixed seed: nodes of 32, 64 and 96 cores, and batch jobs with allocations"
                + " of 40 sizes.")
@Positional({"--rounds", "--nodes"})
public final class DecisionMain extends BenchmarkProgram {
    private static final long SEED = 20_261_201;
    private static final int LOAD_PERCENT = 75;
    private static final int[] JOB_SIZES = {1, 64, 1_024};
    private static final int PREFERENCE_JOBS = 16;
    private static final int PREFERENCE_JOB_SIZE = 64;

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 20;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            description = "Nodes of a fleet; three rows of each table for each.")
    @Range(from = 50, to = SIZE_MAX)
    private List<Integer> nodeCounts = List.of(1_000, 10_000, 100_000);

    DecisionMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new DecisionMain().launch(arguments);
    }

    @Override
    protected void measure() {
        println("| nodes | jobs of | planner, ns | B | loop, table | loop, formula | table : planner"
                + " | formula : planner | copy of 1 MB |\n|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
        for (int nodeCount : nodeCounts) {
            for (int jobSize : JOB_SIZES) {
                printPlain(nodeCount, jobSize);
            }
        }
        println("\n| nodes | jobs of 64 with | planner, ns | loop | loop : planner |\n|--:|---|--:|--:|--:|");
        for (int nodeCount : nodeCounts) {
            Churn churn =
                    new Churn(SEED, nodeCount, LOAD_PERCENT, 1, new MixedWork(SEED, Preference.NONE, Shape.of(64)));
            for (Preference preference : List.of(Preference.AFFINITY, Preference.SPREAD, Preference.DISTINCT_HOSTS)) {
                printPreference(churn, preference);
            }
        }
    }

    private void printPlain(int nodeCount, int jobSize) {
        PlaceWorld world = new PlaceWorld(nodeCount, jobSize);
        PageCopyLoop copy = new PageCopyLoop(100, 10_000);
        InterleavedRuns runs = InterleavedRuns.ofManyRounds()
                .with("planner", world::plan)
                .with("table", () -> {
                    world.loop(true);
                    return PlaceWorld.ROUND;
                })
                .with("formula", () -> {
                    world.loop(false);
                    return PlaceWorld.ROUND;
                })
                .with("copy", () -> copy.copy().length / 100);
        runs.run(rounds, rounds);
        printf(
                "| %,d | %,d | %,.0f | %,.0f | %,.0f | %,.0f | %.1f | %.1f | %,.0f |%n",
                nodeCount,
                jobSize,
                runs.ns("planner"),
                runs.bytes("planner"),
                runs.ns("table"),
                runs.ns("formula"),
                runs.ratio("table", "planner"),
                runs.ratio("formula", "planner"),
                runs.ns("copy"));
    }

    private void printPreference(Churn churn, Preference preference) {
        List<Churn.Step> steps =
                churn.steps(new MixedWork(SEED, preference, Shape.of(PREFERENCE_JOB_SIZE)), PREFERENCE_JOBS);
        List<GroupLoop> loops = steps.stream().map(DecisionMain::loop).toList();
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        InterleavedRuns runs = InterleavedRuns.ofManyRounds()
                .with(
                        "planner",
                        () -> steps.stream()
                                .mapToInt(step -> place(planner, step))
                                .sum())
                .with("loop", () -> {
                    int placed = 0;
                    for (int i = 0; i < loops.size(); i++) {
                        Resources demand = steps.get(i).job().groups().get(0).resources();
                        loops.get(i).clear();
                        placed += loops.get(i)
                                .place(
                                        PREFERENCE_JOB_SIZE,
                                        demand.cpuMhz(),
                                        demand.memoryMb(),
                                        demand.diskMb(),
                                        preference);
                    }
                    return placed;
                });
        runs.run(rounds, rounds);
        printf(
                "| %,d | %s | %,.0f | %,.0f | %.1f |%n",
                churn.region().view().nodes().nodeCount(),
                preference.name().toLowerCase(Locale.ROOT),
                runs.ns("planner"),
                runs.ns("loop"),
                runs.ratio("loop", "planner"));
    }

    private static int place(Planner planner, Churn.Step step) {
        return Objects.requireNonNull(
                        planner.attempt(step.evaluation(), step.view()).plan())
                .places()
                .size();
    }

    private static GroupLoop loop(Churn.Step step) {
        StateView view = step.view();
        Columns columns = FleetColumns.of(view);
        boolean[] usable = FleetColumns.usableClasses(new FeasibilityMemo(1), step.job(), view, columns);
        return new GroupLoop(columns, FleetColumns.usableNodes(columns, usable), MixedWork.platforms(view));
    }
}
