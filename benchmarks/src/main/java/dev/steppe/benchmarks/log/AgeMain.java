package dev.steppe.benchmarks.log;

import dev.steppe.benchmarks.fixture.JmhLauncher;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** @deprecated Run {@link LogAppendBenchmark} with JMH's arguments. */
@Deprecated
@Command(description = "Runs LogAppendBenchmark: appending to a new log and to an old log.")
@Positional("--entries")
public final class AgeMain extends JmhLauncher {
    @Option(names = "--entries", paramLabel = "N", description = "Entries that the old log receives first.")
    @Range(to = 1_000 * SIZE_MAX)
    private int ageEntries = 10_000_000;

    @Option(names = "--blocks", paramLabel = "N", description = "Measured rounds of each log.")
    @Range(to = SIZE_MAX)
    private int blockCount = 61;

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new AgeMain().launch(arguments);
    }

    @Override
    protected List<String> runs() {
        return List.of("LogAppendBenchmark.unforced -p segmentMib=64 -p strategy=POSITIONAL -p ageEntries=0,"
                + ageEntries + iterations(blockCount));
    }
}
