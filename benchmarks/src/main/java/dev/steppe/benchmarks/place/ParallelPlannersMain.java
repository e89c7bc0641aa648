package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.DecisionBenchmark;
import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link DecisionBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs DecisionBenchmark: one planner, and two on real threads. Needs two idle cores.")
@Positional({"--rounds", "--nodes"})
public final class ParallelPlannersMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 20;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 10_000;

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ParallelPlannersMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        String run =
                "DecisionBenchmark -bm thrpt -tu s -p placer=PLANNER -p fleet=fleet" + nodeCount + iterations(rounds);
        return List.of(run + CPU + " -t 1", run + CPU + " -t 2");
    }
}
