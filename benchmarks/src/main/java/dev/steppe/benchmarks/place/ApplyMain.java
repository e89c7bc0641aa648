package dev.steppe.benchmarks.place;

import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link ApplyBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs ApplyBenchmark: time and heap of apply, for large jobs and jobs of one.")
@Positional({"--rounds", "--nodes"})
public final class ApplyMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 15;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private int nodeCount = 5_000;

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ApplyMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        String run = "ApplyBenchmark -p shape=LOAD -p step=PLACED -p fleet=dense" + nodeCount + iterations(rounds);
        return List.of(
                run + " -p jobSize=1000 -p batchSize=4 -p jobs=" + Math.max(1, nodeCount * 60 / 1_000),
                run + " -p jobSize=1 -p batchSize=256,1 -p jobs=" + nodeCount * 6);
    }
}
