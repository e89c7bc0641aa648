package dev.steppe.cli.tools;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.console.ReadableFile;
import dev.steppe.load.report.GpuJobReport;
import dev.steppe.replay.GpuJobReplay;
import dev.steppe.replay.GpuJobTrace;
import dev.steppe.replay.NodeFailures;
import dev.steppe.replay.SwfLog;
import dev.steppe.runtime.HeapRoom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code steppe replay gpus}: how long the jobs of a GPU cluster wait under several settings of the queue. */
@Command(
        name = "gpus",
        description = {
            "Plays the jobs of a GPU cluster under several settings of the queue, and compares the waits.",
            "A job takes a part of one node, or is a gang of whole nodes in one rack."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class ReplayGpusCommand implements Callable<Integer> {
    private static final int PROGRESS_JOBS = 5_000;
    private static final int REPAIR_MINUTES = 60;
    private static final Logger ENGINE_LOG = Logger.getLogger("dev.steppe");

    @Spec
    private CommandSpec spec;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private TableOption tables = new TableOption();

    @Mixin
    private SeedOption seed = new SeedOption(1L);

    @Parameters(
            paramLabel = "TRACE",
            converter = ReadableFile.class,
            description = "A table with the columns gpus, submit_minute and run_minutes, and optionally tenant.")
    private Path file = Path.of("");

    @Option(
            names = "--setting",
            paramLabel = "NAME=VALUE,...",
            converter = QueueSetting.Converter.class,
            description = {
                "A row: default for the settings of a new region, or changes of them. The names are reserve-after,"
                        + " reserve-by-priority, small-first and share-half-life. May be repeated.",
                "Default: no reservations, a new region, reserve at once, and small first."
            })
    private List<QueueSetting> settings = new ArrayList<>();

    @Option(names = "--nodes", paramLabel = "N", required = true, description = "Number of nodes.")
    @Range(to = SwfLog.NODES_MAX)
    private int nodeCount = 1;

    @Option(names = "--gpus-per-node", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
    @Range(to = 64)
    private int gpusPerNode = 8;

    @Option(
            names = "--nodes-per-rack",
            paramLabel = "N",
            description = "A gang of at most so many nodes needs one rack. Default: ${DEFAULT-VALUE}.")
    @Range(to = SwfLog.NODES_MAX)
    private int nodesPerRack = 8;

    @Option(names = "--first", paramLabel = "N", description = "The first row to play. Default: ${DEFAULT-VALUE}.")
    @Range
    private int first = 1;

    @Option(
            names = "--every",
            paramLabel = "N",
            description = "Play each Nth row, for a smaller fleet. Default: ${DEFAULT-VALUE}.")
    @Range
    private int every = 1;

    @Option(names = "--limits", description = "Give each job a round time limit above its run time.")
    private boolean hasLimits;

    @Option(
            names = "--tenants",
            description = "Make each tenant a namespace of weight 1, so that they share the fleet.")
    private boolean hasTenants;

    @Option(
            names = "--failure-days",
            paramLabel = "N",
            description = "The mean time until a node fails. Default: no node fails.")
    @Range(to = 100_000)
    private @Nullable Integer failureDays;

    @Option(
            names = "--repair-minutes",
            paramLabel = "N",
            description = "The time until a failed node returns. Default: " + REPAIR_MINUTES + ".")
    @Range(to = 1_000_000)
    private @Nullable Integer repairMinutes;

    @Option(
            names = "--warm-up-hours",
            paramLabel = "N",
            description = "The use of GPUs counts from so long after the first submission. Default: ${DEFAULT-VALUE}.")
    @Range(from = 0, to = 1_000_000)
    private int warmUpHours;

    @Override
    public Integer call() throws OperatingFault, IOException {
        List<QueueSetting> played = settings.isEmpty() ? QueueSetting.USUAL : settings;
        if (!hasTenants && played.stream().anyMatch(QueueSetting::concernsUsers)) {
            throw misused("--setting: share-half-life has no effect in a single namespace: add --tenants");
        }
        GpuJobReplay.Conditions conditions = new GpuJobReplay.Conditions(hasTenants, hasLimits, failures());
        GpuJobTrace trace = GpuJobTrace.read(
                file,
                new GpuJobTrace.Fleet(nodeCount, gpusPerNode, nodesPerRack),
                new GpuJobTrace.Selection(first, every),
                tables.toTableOptions(output));
        if (hasTenants && trace.jobs().stream().allMatch(job -> job.tenant().isEmpty())) {
            throw misused("--tenants: " + file + " names no tenant: add the column tenant");
        }
        // An engine logs the fault that ends it. A lack of memory gets one refusal instead.
        ENGINE_LOG.setFilter(record -> !HeapRoom.isLacking(record.getThrown()));
        GpuJobDocument document = new GpuJobDocument(
                String.valueOf(file.getFileName()), trace, conditions, TimeUnit.HOURS.toSeconds(warmUpHours));
        for (QueueSetting setting : played) {
            GpuJobReplay.Setup setup = new GpuJobReplay.Setup(setting.reservation(), setting.policy(), conditions);
            document.add(setting, GpuJobReplay.run(trace, setup, count -> showProgress(setting, count, trace)));
        }
        output.print(document.root()::toPrettyString, out -> out.print(new GpuJobReport(document.root()).text()));
        return 0;
    }

    private NodeFailures.Setup failures() {
        if (failureDays != null) {
            return new NodeFailures.Setup(
                    TimeUnit.DAYS.toSeconds(failureDays),
                    TimeUnit.MINUTES.toSeconds(Objects.requireNonNullElse(repairMinutes, REPAIR_MINUTES)),
                    seed.choose());
        }
        for (String option : List.of("--repair-minutes", "--seed")) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw misused(option + " has no effect while no node fails: add --failure-days");
            }
        }
        return NodeFailures.Setup.NONE;
    }

    private ParameterException misused(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private void showProgress(QueueSetting setting, int count, GpuJobTrace trace) {
        if (count % PROGRESS_JOBS == 0) {
            output.progress(
                    setting.name() + ": " + count + " of " + trace.jobs().size() + " jobs");
        }
    }
}
