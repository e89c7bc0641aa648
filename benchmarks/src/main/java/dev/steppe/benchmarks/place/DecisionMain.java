package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.DecisionBenchmark;
import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link DecisionBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs DecisionBenchmark: a placement, beside plain loops.")
@Positional({"--rounds", "--nodes"})
public final class DecisionMain extends JmhLauncher {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 20;

    @Option(names = "--nodes", paramLabel = "N", split = ",", description = "Nodes of each fleet.")
    @Range(from = 50, to = SIZE_MAX)
    private List<Integer> nodeCounts = List.of(1_000, 10_000, 100_000);

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new DecisionMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        String run = "DecisionBenchmark" + values("fleet", "fleet", nodeCounts) + iterations(rounds) + CPU;
        int distinctCount = Math.min(64, Collections.min(nodeCounts) / 2);
        return List.of(
                run + " -p jobSize=1,64,1024 -p placer=PLANNER -prof gc",
                run + " -p jobSize=1 -p placer=TABLE_LOOP,FORMULA_LOOP",
                run + " -p shape=AFFINITY,SPREAD,DISTINCT_HOSTS -p placer=PLANNER,GROUP_LOOP -p jobSize="
                        + distinctCount);
    }
}
