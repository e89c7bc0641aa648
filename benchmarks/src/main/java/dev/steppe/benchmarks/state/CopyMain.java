package dev.steppe.benchmarks.state;

import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link PublishBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs PublishBenchmark: what a batch copies in small and large states. Give java -Xmx4g.")
@Positional({"--rounds", "--nodes", "--allocations"})
public final class CopyMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 500;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(to = SIZE_MAX)
    private int nodeCount = 10_000;

    @Option(names = "--allocations", paramLabel = "N", split = ",", description = "Running allocations in each state.")
    @Range(from = 0, to = 100 * SIZE_MAX)
    private List<Integer> allocationCounts = List.of(20_000, 2_000_000);

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new CopyMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        return List.of("PublishBenchmark -p adjacent=true,false -p fleet=fleet" + nodeCount
                + values("allocations", "", allocationCounts) + iterations(rounds));
    }

    @Override
    protected void checkOptions() {
        long fittingCount = BatchWorld.allocationsMax(nodeCount);
        if (Collections.max(allocationCounts) > fittingCount) {
            throw usageError(format(
                    "%,d nodes hold at most %,d allocations beside the batch: raise --nodes, or lower --allocations",
                    nodeCount, fittingCount));
        }
    }
}
