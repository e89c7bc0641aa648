package dev.steppe.benchmarks.place;

import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link FenzoBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs FenzoBenchmark: the planner and Netflix Fenzo. Needs the class path in peers.classpath.")
@Positional({"--rounds", "--nodes", "--job-size"})
public final class FenzoMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 3;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 50, to = SIZE_MAX)
    private int nodeCount = 10_000;

    @Option(names = "--job-size", paramLabel = "N", split = ",", description = "Allocations of each job.")
    @Range(to = 1_024)
    private List<Integer> jobSizes = List.of(1, 64, 1_024);

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new FenzoMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        String sizes = " -p fleet=fleet" + nodeCount + values("jobSize", "", jobSizes) + iterations(rounds);
        return List.of("FenzoBenchmark" + sizes + CPU, "DecisionBenchmark -p placer=PLANNER" + sizes + CPU);
    }
}
