package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.DecisionBenchmark;
import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import org.openjdk.jmh.results.RunResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link DecisionBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs DecisionBenchmark: groups that are placed as a whole or not at all.")
@Positional({"--jobs", "--nodes", "--job-size"})
public final class AllAtOnceMain extends JmhLauncher {
    @Option(names = "--jobs", paramLabel = "N", description = "Measured jobs, after as many unmeasured ones.")
    @Range(to = SIZE_MAX)
    private int jobCount = 1_000;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 10_000;

    @Option(names = "--job-size", paramLabel = "N", description = "Allocations of a job; all must fit the fleet.")
    @Range(to = 4_096)
    private int jobSize = 1_404;

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new AllAtOnceMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        return List.of("DecisionBenchmark -bm ss -p shape=ALL_AT_ONCE -p placer=PLANNER -p fleet=fleet" + nodeCount
                + " -p jobSize=" + jobSize + iterations(jobCount));
    }

    /** The percentiles. */
    @Override
    protected void printDetails(RunResult result) {
        println(result.getPrimaryResult().extendedInfo());
    }
}
