package dev.steppe.cli;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.cli.agent.AgentCommand;
import dev.steppe.cli.agent.ConfigCommand;
import dev.steppe.cli.agent.LogCommand;
import dev.steppe.cli.agent.TlsCommand;
import dev.steppe.cli.operator.AclCommands;
import dev.steppe.cli.operator.AgentHealthCommand;
import dev.steppe.cli.operator.CommandGroup;
import dev.steppe.cli.operator.MonitorCommand;
import dev.steppe.cli.operator.StatusCommand;
import dev.steppe.cli.operator.UiCommand;
import dev.steppe.cli.tools.BenchCommand;
import dev.steppe.cli.tools.DemoCommand;
import dev.steppe.cli.tools.DoctorCommand;
import dev.steppe.cli.tools.LoadCommand;
import dev.steppe.cli.tools.PlaceCommand;
import dev.steppe.cli.tools.RehearseCommand;
import dev.steppe.cli.tools.ReplayCommand;
import dev.steppe.cli.tools.SimCommand;
import dev.steppe.console.AsciiLocale;
import dev.steppe.console.BuildVersion;
import dev.steppe.console.Console;
import dev.steppe.gate.GateCommand;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The {@code steppe} command. Without a subcommand it prints its usage.
 *
 * <p>Owned by the main thread.
 */
@Command(
        name = "steppe",
        description = "Runs and operates Steppe: agents, jobs and nodes; a demo, load tests and tools.",
        mixinStandardHelpOptions = true,
        versionProvider = BuildVersion.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:an error, a violated invariant, or results that could not be written",
            "2:done, but some allocations found no node, or their job is held or awaits others",
            "3:gate found a regression, or load missed its --slo",
            "4:the result of gate is unclear",
            "5:the machine is unfit (doctor --strict)",
            "64:arguments not understood",
            "130:interrupted",
            "141:whoever read the results stopped before their end, as head does"
        },
        footer = {
            "%nAn error message states what is wrong, where, and what to do; --debug adds a stack trace. A"
                    + " failed or held deployment, a region without a leader in `server members`, and a damaged log"
                    + " give exit code 1. A job with a deployment under way does not give 2, because that waits for its"
                    + " allocations. `job plan`, `alloc exec` and `job action` have exit codes of their own.",
            "%nA command that could do nothing of what it was asked gives exit code 1, as does the deletion of a name"
                    + " that does not exist. If the wanted state holds already, the command says so and gives 0.",
            "%nCommands that call an agent have Nomad's names and options, with one dash or two. They never"
                    + " prompt for confirmation. Name a job by its whole ID, and any other object by the first digits"
                    + " of its ID. `job run`, `revert`, `scale` and `promote` wait for the deployment in all regions,"
                    + " and `node drain` for the empty node. Ctrl-C and -detach end only the waiting.",
            "%nWith --json, a command prints exactly one document on standard output, or nothing after an"
                    + " error. Progress and messages go to standard error. The first field, `schema`, names the"
                    + " document, such as `steppe/job-run/v1`. Fields may be added, but keep their meaning. A number's"
                    + " name ends with its unit: `elapsedMs`, `p99Us`, `conflictPct`.",
            "%nIn these documents, `job`, `allocation`, `node`, `deployment`, `evaluation`, `plan` and"
                    + " `variable`, and lists of them, are objects of the HTTP API. The `outcome` of a change is"
                    + " `successful`, `failed`, `unplaced`, `accepted` (with -detach, or while a higher time limit"
                    + " waits), or `held`: every region is"
                    + " complete or has failed, and the complete regions await release. `durability` is `forced` if"
                    + " every entry was on disk before it was acknowledged. Otherwise, and always on a file system in"
                    + " memory, it is `unforced`. `seed` reproduces the run's random choices."
        },
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class SteppeMain implements Runnable {
    private static final List<Class<?>> COMMANDS = List.of(
            AgentCommand.class,
            ConfigCommand.class,
            TlsCommand.class,
            DemoCommand.class,
            RehearseCommand.class,
            PlaceCommand.class,
            LoadCommand.class,
            BenchCommand.class,
            ReplayCommand.class,
            SimCommand.class,
            GateCommand.class,
            LogCommand.class,
            DoctorCommand.class,
            CommandGroup.Jobs.class,
            CommandGroup.Nodes.class,
            CommandGroup.Namespaces.class,
            CommandGroup.Quotas.class,
            CommandGroup.Autoscaling.class,
            CommandGroup.Volumes.class,
            CommandGroup.Allocations.class,
            CommandGroup.Services.class,
            CommandGroup.Deployments.class,
            CommandGroup.Rollouts.class,
            CommandGroup.Variables.class,
            CommandGroup.Evaluations.class,
            AclCommands.class,
            CommandGroup.Servers.class,
            CommandGroup.Operators.class,
            CommandGroup.Systems.class,
            StatusCommand.class,
            AgentHealthCommand.class,
            MonitorCommand.class,
            UiCommand.class,
            CompletionCommand.class);

    @Spec
    private CommandSpec spec;

    SteppeMain() {}

    /** Runs one command line and ends the process with its exit code. */
    public static void main(String[] arguments) {
        String[] typed = AsciiLocale.replaceByUtf8(arguments);
        int exitCode = commandLineFor(typed).execute(typed);
        AgentClient.endAll();
        System.exit(exitCode);
    }

    /** The command line with all subcommands, not yet executed. */
    public static CommandLine commandLine() {
        return with(COMMANDS);
    }

    /**
     * The command line with the command that {@code arguments} name, or with all if they name none, or {@code status},
     * which runs another command. Describing the others would slow each start.
     */
    static CommandLine commandLineFor(String... arguments) {
        String word = Stream.of(arguments)
                .filter(argument -> !argument.startsWith("-"))
                .findFirst()
                .orElse("");
        return with(COMMANDS.stream()
                .filter(command -> command != StatusCommand.class)
                .filter(command -> command.getAnnotation(Command.class).name().equals(word))
                .findFirst()
                .<List<Class<?>>>map(List::of)
                .orElse(COMMANDS));
    }

    private static CommandLine with(List<Class<?>> commands) {
        CommandLine line = Console.commandLine(new SteppeMain(), commands);
        CommandLine.IParameterExceptionHandler plain = line.getParameterExceptionHandler();
        line.setParameterExceptionHandler(
                (refusal, typed) -> plain.handleParseException(NomadCommands.explained(refusal), typed));
        // What stands behind the command of alloc exec belongs to that command.
        CommandLine allocations = line.getSubcommands().get("alloc");
        if (allocations != null) {
            Objects.requireNonNull(allocations.getSubcommands().get("exec")).setStopAtPositional(true);
        }
        return line;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
