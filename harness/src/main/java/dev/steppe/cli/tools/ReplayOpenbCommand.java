package dev.steppe.cli.tools;

import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.DataDirectory;
import dev.steppe.cli.options.DirectoryOption;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.console.ReadableFile;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.replay.GpuReplay;
import dev.steppe.replay.GpuTrace;
import dev.steppe.replay.PodArrivals;
import dev.steppe.replay.ReplayReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code steppe replay openb}: places the pods of a published GPU trace, following the protocol of its published
 * results.
 */
@Command(
        name = "openb",
        description = {
            "Submits the pods of the Alibaba GPU trace of 2023 and measures how many GPUs are allocated.",
            "Policy fgd learns from the jobs seen so far which free GPUs remain useful.",
            "Speed is measured in the last round, in CPU time."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class ReplayOpenbCommand implements Callable<Integer> {
    private static final int ROUNDS_MAX = 1_000;
    private static final long WARM_NS = TimeUnit.SECONDS.toNanos(5);

    /** How plans are committed: with the forced log of a single server, or with a log in memory. */
    enum Commit {
        NONE,
        FORCED
    }

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private DirectoryOption directory = new DirectoryOption();

    @Mixin
    private TableOption tables = new TableOption();

    @Mixin
    private PlannerOption planners = new PlannerOption(1);

    @Mixin
    private SeedOption seed = new SeedOption(null);

    @Option(
            names = "--nodes",
            required = true,
            paramLabel = "CSV",
            converter = ReadableFile.class,
            description = "Nodes: sn, cpu_milli, memory_mib, gpu, model.")
    private Path nodes = Path.of("");

    @Option(
            names = "--pods",
            required = true,
            paramLabel = "CSV",
            converter = ReadableFile.class,
            description = "Pods: name, cpu_milli, memory_mib, num_gpu, gpu_milli, and optionally gpu_spec.")
    private Path pods = Path.of("");

    @Option(names = "--policy", paramLabel = "WORD", description = "How nodes are chosen.")
    private SchedulerConfig.Algorithm policy = SchedulerConfig.Algorithm.FGD;

    @Option(
            names = "--arrived",
            paramLabel = "PERCENT",
            description =
                    "GPUs to request in total, in percent of all GPUs; pods arrive in random order until" + " then.")
    @Range(to = 1_000)
    private int arrivedPct = 130;

    @Option(
            names = "--commit",
            paramLabel = "WORD",
            description = "none: with a log in memory; forced: with the forced log of a single server.")
    private Commit commit = Commit.NONE;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = {
                "Number of repetitions, each in a new region and with the same result, to measure compiled code.",
                "Default: as many as start within 5 s; one with a forced log."
            })
    @Range(to = ROUNDS_MAX)
    private @Nullable Integer rounds;

    @Override
    public Integer call() throws OperatingFault, IOException {
        boolean isLogged = commit == Commit.FORCED;
        int roundCount = rounds == null ? (isLogged ? 1 : ROUNDS_MAX) : rounds;
        long usedSeed = seed.choose();
        GpuTrace trace = GpuTrace.read(nodes, pods, tables.toTableOptions(output));
        List<GpuTrace.Pod> arrivals = PodArrivals.of(trace, arrivedPct, usedSeed);
        ReplayReport report = null;
        long startNs = System.nanoTime();
        try (DataDirectory data = isLogged ? directory.open() : null) {
            for (int round = 0; round < roundCount; round++) {
                if (rounds == null && round > 0 && System.nanoTime() - startNs > WARM_NS) {
                    break;
                }
                ReplayReport next = replay(trace, arrivals, data, round + 1);
                if (report != null && !report.allocatedPct().equals(next.allocatedPct())) {
                    throw new OperatingFault("two replays of seed " + usedSeed + " differ: report it with this seed");
                }
                report = next;
                output.progress("round " + (round + 1));
            }
        }
        return print(report, usedSeed);
    }

    private ReplayReport replay(GpuTrace trace, List<GpuTrace.Pod> arrivals, @Nullable DataDirectory data, int round)
            throws OperatingFault, IOException {
        if (data == null) {
            return GpuReplay.run(trace, arrivals, new GpuReplay.Setup(policy, planners.count(), null));
        }
        try (DataDirectory own = data.below("round-" + round)) {
            return GpuReplay.run(
                    trace,
                    arrivals,
                    new GpuReplay.Setup(policy, planners.count(), own.path(), DataDirectory.haltSwitch()));
        }
    }

    private int print(@Nullable ReplayReport report, long usedSeed) {
        if (report == null) {
            throw new IllegalStateException("no round was played");
        }
        ReplayDocument document =
                new ReplayDocument(report, usedSeed, policy.name().toLowerCase(Locale.ROOT));
        output.print(document::text, out -> out.print(document.screen()));
        return ReplayCommand.exitCode(report, output);
    }
}
