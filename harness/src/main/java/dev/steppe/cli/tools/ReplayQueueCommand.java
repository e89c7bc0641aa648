package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.replay.QueueReplay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code steppe replay queue}: how long the machines of a trace wait on too few nodes. */
@Command(
        name = "queue",
        description = {
            "Sends the virtual machines of the Azure arrival trace through the queue of a small fleet, without",
            "reservations and with them. Each machine is a batch job whose MaxRunDuration is its lifetime."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class ReplayQueueCommand implements Callable<Integer> {
    private static final int MINUTE_S = 60;
    private static final int HOUR_S = 3_600;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private TableOption tables = new TableOption();

    @Mixin
    private SeedOption seed = new SeedOption(1L);

    @Mixin
    private VmTraceOptions trace = new VmTraceOptions();

    @Option(
            names = "--reserve-after-minutes",
            paramLabel = "N",
            description = "How long a job waits before it holds nodes, in the second run. Default: ${DEFAULT-VALUE}.")
    @Range(from = 0, to = 500_000)
    private int reserveAfterMinutes = 10;

    @Option(
            names = "--lifetime-hours",
            paramLabel = "N",
            description = "Machines that live longer are left out. Default: ${DEFAULT-VALUE}.")
    @Range(to = 10_000)
    private int lifetimeHours = 6;

    @Option(
            names = "--hours",
            paramLabel = "N",
            description = "How much of the trace is replayed. Default: ${DEFAULT-VALUE}.")
    @Range(to = 10_000)
    private int lengthHours = 24;

    @Override
    public Integer call() throws OperatingFault, IOException {
        long usedSeed = seed.choose();
        QueueReplay.Setup setup = new QueueReplay.Setup(
                trace.toSetup(1, usedSeed, tables.toTableOptions(output)),
                lifetimeHours * HOUR_S,
                (long) lengthHours * HOUR_S);
        List<QueueReplay.Report> reports = List.of(
                QueueReplay.run(setup, ReservationConfig.OFF),
                QueueReplay.run(setup, ReservationConfig.after(Duration.ofMinutes(reserveAfterMinutes))));
        output.print(() -> document(reports, usedSeed), out -> reports.forEach(report -> out.print(screen(report))));
        return 0;
    }

    private static String document(List<QueueReplay.Report> reports, long seed) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ArrayNode runs =
                root.put("schema", "steppe/replay-queue/v1").put("seed", seed).putArray("runs");
        for (QueueReplay.Report report : reports) {
            long afterMs = report.reservation().afterMs();
            ObjectNode run = runs.addObject();
            run.put("reserveAfterMs", afterMs == ReservationConfig.NEVER ? null : (Long) afterMs);
            ArrayNode sizes = run.put("cpuUsedPct", Math.round(report.cpuUsedPct() * 100) / 100.0)
                    .putArray("waits");
            report.waits()
                    .forEach(waits -> sizes.addObject()
                            .put("vcpus", waits.vcpuCount())
                            .put("jobs", waits.jobCount())
                            .put("meanS", waits.meanS())
                            .put("p50S", waits.p50S())
                            .put("p99S", waits.p99S())
                            .put("maxS", waits.maxS()));
        }
        return root.toPrettyString();
    }

    private static String screen(QueueReplay.Report report) {
        long afterMs = report.reservation().afterMs();
        StringBuilder lines = new StringBuilder(String.format(
                Locale.ROOT,
                "%s: %.1f %% of all CPUs in use; waits in minutes%n%6s %9s %7s %7s %7s %7s%n",
                afterMs == ReservationConfig.NEVER
                        ? "without reservations"
                        : "reservations after " + Duration.ofMillis(afterMs).toMinutes() + " minutes",
                report.cpuUsedPct(),
                "CPUs",
                "jobs",
                "mean",
                "p50",
                "p99",
                "max"));
        for (QueueReplay.Waits waits : report.waits()) {
            lines.append(String.format(
                    Locale.ROOT,
                    "%6d %9d %7d %7d %7d %7d%n",
                    waits.vcpuCount(),
                    waits.jobCount(),
                    waits.meanS() / MINUTE_S,
                    waits.p50S() / MINUTE_S,
                    waits.p99S() / MINUTE_S,
                    waits.maxS() / MINUTE_S));
        }
        return lines.toString();
    }
}
