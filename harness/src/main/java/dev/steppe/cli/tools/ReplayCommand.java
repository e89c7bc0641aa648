package dev.steppe.cli.tools;

import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.replay.ReplayReport;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code steppe replay}: places the workload of published traces with the production planner. */
@Command(
        name = "replay",
        description = "Places the workload of a published trace with the production code.",
        footer = {
            "",
            "Tables are CSV as editors, spreadsheets and exports save it, packed with gzip or not. The names of the"
                    + " columns are found below titles, in any order and letter case. What could be read in two ways,"
                    + " or is no row, is refused with its line. Rows of totals below the table are passed over, with"
                    + " a note."
        },
        mixinStandardHelpOptions = true,
        subcommands = {
            ReplayOpenbCommand.class,
            ReplayAzureCommand.class,
            ReplayQueueCommand.class,
            ReplaySwfCommand.class,
            ReplayGpusCommand.class
        },
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class ReplayCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "which trace? name openb, azure, queue, swf or gpus");
    }

    /** The exit code of a replay. Violated invariants are reported on standard error. */
    static int exitCode(ReplayReport report, OutputOptions output) {
        List<String> violations = report.violations();
        if (violations.isEmpty()) {
            return 0;
        }
        output.warn(violations.size() + " violations, the first: " + violations.get(0));
        return Console.ERROR_EXIT_CODE;
    }
}
