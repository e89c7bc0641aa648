package dev.steppe.benchmarks.place;

import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link ApplyBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs ApplyBenchmark: apply in each step of the life of a service's allocation.")
@Positional({"--rounds", "--nodes"})
public final class LifeMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 10;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 2_000;

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new LifeMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        return List.of("ApplyBenchmark -p shape=SERVICE -p jobSize=100 -p fleet=dense" + nodeCount + " -p jobs="
                + nodeCount / 5 + iterations(rounds));
    }
}
