package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.bench.place.Preference;
import dev.steppe.benchmarks.baseline.GroupLoop;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Plans 120 common shapes: an evaluation of 50 to 1,200 allocations, spread over racks or not, on 500 to 10,000 empty
 * nodes ({@link SuiteWorld}). Compares the CPU time with that of a plain loop with the same scores, measured in
 * interleaved runs; prints a line for each fleet, and the lowest ratio.
 */
@Command(
        description = "The CPU time of whole evaluations of 50 to 1,200 allocations, spread over racks or not."
                + " Baseline: a plain loop with the same scores. A job that does not fit its fleet has a dash.",
        footer = "Generated: equal, empty nodes in 25, 50 or 75 racks, and services that may use half of the"
                + " racks. Five allocations fill a node.")
@Positional({"--rounds", "--nodes"})
public final class SuiteMain extends BenchmarkProgram {
    private static final int[] RACK_COUNTS = {25, 50, 75};
    private static final int[] COUNTS = {50, 300, 600, 900, 1_200};
    private static final int WARM_EVALUATIONS = 3_000;

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 10;

    @Option(names = "--nodes", paramLabel = "N", split = ",", description = "Nodes of a fleet; six rows for each.")
    @Range(from = 10, to = SIZE_MAX)
    private List<Integer> nodeCounts = List.of(500, 1_000, 5_000, 10_000);

    SuiteMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new SuiteMain().launch(arguments);
    }

    @Override
    protected void measure() {
        warmUp(Math.min(rounds, 10) * WARM_EVALUATIONS / 10);
        println("| nodes | racks | spread | us an evaluation of 50 | 300 | 600 | 900 | 1,200"
                + " | loop : planner, least to most |\n|--:|--:|---|--:|--:|--:|--:|--:|--:|");
        List<Double> all = new ArrayList<>();
        for (int nodeCount : nodeCounts) {
            for (int rackCount : RACK_COUNTS) {
                SuiteWorld world = new SuiteWorld(nodeCount, rackCount);
                all.addAll(print(world, nodeCount, rackCount, Preference.NONE));
                all.addAll(print(world, nodeCount, rackCount, Preference.SPREAD));
            }
        }
        printf("%nloop : planner over %d shapes: at least %.1f%n", all.size(), Collections.min(all));
    }

    private static void warmUp(int evaluationCount) {
        SuiteWorld world = new SuiteWorld(1_000, 25);
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (Preference preference : List.of(Preference.NONE, Preference.SPREAD)) {
            Churn.Step step = world.request(300, preference);
            for (int i = 0; i < evaluationCount; i++) {
                place(planner, step);
            }
        }
    }

    private List<Double> print(SuiteWorld world, int nodeCount, int rackCount, Preference preference) {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        GroupLoop loop = world.loop();
        StringBuilder times = new StringBuilder();
        List<Double> ratios = new ArrayList<>();
        for (int count : COUNTS) {
            if (count > world.allocationsMax()) {
                times.append(" - |");
                continue;
            }
            Churn.Step step = world.request(count, preference);
            InterleavedRuns runs = InterleavedRuns.ofManyRounds()
                    .with("planner", () -> {
                        mustBe(count, place(planner, step));
                        return 1;
                    })
                    .with("loop", () -> {
                        loop.clear();
                        mustBe(
                                count,
                                loop.place(count, SuiteWorld.REQUEST_COUNT, SuiteWorld.REQUEST_COUNT, 0, preference));
                        return 1;
                    });
            runs.run(rounds, rounds);
            times.append(format(" %,.0f |", runs.ns("planner") / 1_000));
            ratios.add(runs.ratio("loop", "planner"));
        }
        printf(
                "| %,d | %d | %s |%s %.1f to %.1f |%n",
                nodeCount,
                rackCount,
                preference == Preference.SPREAD ? "yes" : "no",
                times,
                Collections.min(ratios),
                Collections.max(ratios));
        return ratios;
    }

    private static int place(Planner planner, Churn.Step step) {
        return Objects.requireNonNull(
                        planner.attempt(step.evaluation(), step.view()).plan())
                .places()
                .size();
    }

    private static void mustBe(int count, int placed) {
        if (placed != count) {
            throw new IllegalStateException(placed + " of " + count + " found a node");
        }
    }
}
