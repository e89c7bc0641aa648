package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.DecisionBenchmark;
import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link DecisionBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs DecisionBenchmark: jobs of up to 1,200 allocations on empty racks, beside a loop.")
@Positional({"--rounds", "--nodes"})
public final class SuiteMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 10;

    @Option(names = "--nodes", paramLabel = "N", split = ",", description = "Nodes of each fleet.")
    @Range(from = 10, to = SIZE_MAX)
    private List<Integer> nodeCounts = List.of(500, 1_000, 5_000, 10_000);

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new SuiteMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        return nodeCounts.stream()
                .map(count -> "DecisionBenchmark -p loadPercent=0 -p shape=SIZES,SPREAD -p placer=PLANNER,GROUP_LOOP"
                        + " -p fleet=racks" + count + iterations(rounds)
                        + values(
                                "jobSize",
                                "",
                                Stream.of(50, 300, 600, 900, 1_200)
                                        .filter(jobSize -> jobSize <= 5 * count)
                                        .toList()))
                .toList();
    }
}
