package dev.steppe.benchmarks.place;

import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link RegionBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs RegionBenchmark: updates of a service of 1,000 allocations.")
@Positional({"--rounds", "--nodes"})
public final class UpdateMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 40;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(to = SIZE_MAX)
    private int nodeCount = 5_000;

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new UpdateMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        return List.of("RegionBenchmark.update -p fleet=fleet" + nodeCount + iterations(rounds));
    }
}
