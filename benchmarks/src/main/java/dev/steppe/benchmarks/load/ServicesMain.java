package dev.steppe.benchmarks.load;

import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link ProfileBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs ProfileBenchmark: health reports during rolling updates.")
@Positional({"--updates", "--deployments"})
public final class ServicesMain extends JmhLauncher {
    @Option(names = "--updates", paramLabel = "N", description = "Measured updates, after as many unmeasured ones.")
    @Range(to = SIZE_MAX)
    private int updateCount = 3_000;

    @Option(names = "--deployments", paramLabel = "N", description = "Deployments that are open meanwhile.")
    @Range(to = SIZE_MAX)
    private int openCount = 1_500;

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ServicesMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        return List.of("ProfileBenchmark.services -bm ss -p deployments=" + openCount + iterations(updateCount));
    }
}
