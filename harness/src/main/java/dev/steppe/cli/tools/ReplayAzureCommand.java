package dev.steppe.cli.tools;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.replay.VmReplay;
import dev.steppe.replay.VmReplayReport;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code steppe replay azure}: places the virtual machines of a published trace as they arrived. */
@Command(
        name = "azure",
        description = {
            "Places the virtual machines of the Azure arrival trace. Machines ordered together are one job.",
            "Machines end after their lifetime, if the trace contains it. Nodes have 128, 192 or 256 CPUs, chosen by",
            "the seed, with 4 GiB for each CPU. One thread does everything."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class ReplayAzureCommand implements Callable<Integer> {
    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private TableOption tables = new TableOption();

    @Mixin
    private PlannerOption planners = new PlannerOption(1);

    @Mixin
    private SeedOption seed = new SeedOption(1L);

    @Mixin
    private VmTraceOptions trace = new VmTraceOptions();

    @Override
    public Integer call() throws OperatingFault, IOException {
        long usedSeed = seed.choose();
        VmReplayReport report = VmReplay.run(trace.toSetup(planners.count(), usedSeed, tables.toTableOptions(output)));
        output.print(
                () -> ReplayDocument.text(report, usedSeed), out -> out.print(ReplayDocument.screen(report, usedSeed)));
        return ReplayCommand.exitCode(report.replay(), output);
    }
}
