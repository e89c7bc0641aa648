package dev.steppe.cli;

import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The {@code steppe} command. Without a subcommand it prints its usage. Results go to standard output; an error is one
 * sentence on standard error, with a stack trace only with {@code --debug}.
 *
 * <p>Results that could not be written are an error of any command. If the reader of standard output stops early, as
 * {@code head} does, nothing is reported, and the exit code is that of a program killed by SIGPIPE.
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
            "1:an error, or results that could not be written",
            "2:done, but not everything found a place",
            "3:gate: a regression",
            "4:gate: cannot tell",
            "5:the machine is unfit (doctor --strict)",
            "64:arguments not understood",
            "130:interrupted",
            "141:whoever read the results stopped before their end, as head does"
        },
        exitCodeOnInvalidInput = SteppeMain.USAGE_EXIT_CODE)
public final class SteppeMain implements Runnable {
    static final int USAGE_EXIT_CODE = 64;
    static final int ERROR_EXIT_CODE = 1;
    /** 128 plus the number of SIGPIPE. */
    private static final int UNREAD_EXIT_CODE = 141;

    private static final List<Class<?>> COMMANDS = List.of(
            AgentCommand.class,
            ConfigCommand.class,
            TlsCommand.class,
            DemoCommand.class,
            RehearseCommand.class,
            PlaceCommand.class,
            LoadCommand.class,
            ReplayCommand.class,
            SimCommand.class,
            GateCommand.class,
            LogCommand.class,
            DoctorCommand.class,
            CommandGroup.Jobs.class,
            CommandGroup.Nodes.class,
            CommandGroup.Namespaces.class,
            CommandGroup.Quotas.class,
            CommandGroup.Volumes.class,
            CommandGroup.Allocations.class,
            CommandGroup.Deployments.class,
            CommandGroup.Rollouts.class,
            CommandGroup.Variables.class,
            CommandGroup.Evaluations.class,
            CommandGroup.Servers.class,
            CommandGroup.Operators.class,
            CommandGroup.Systems.class,
            StatusCommand.class,
            CompletionCommand.class);

    private final Outputs outputs = new Outputs();

    @Spec
    private CommandSpec spec;

    @Option(names = "--debug", scope = ScopeType.INHERIT, description = "Print a stack trace with every error.")
    private boolean debug;

    @Option(names = "--quiet", scope = ScopeType.INHERIT, description = "Print no progress.")
    private boolean quiet;

    SteppeMain() {}

    /** Runs one command line and ends the process with its exit code. */
    public static void main(String[] arguments) {
        String[] typed = AsciiLocale.replaceByUtf8(arguments);
        System.exit(commandLineFor(typed).execute(typed));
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
        SteppeMain main = new SteppeMain();
        CommandLine line = new CommandLine(main);
        commands.forEach(line::addSubcommand);
        // What stands behind the command of alloc exec belongs to that command.
        CommandLine allocations = line.getSubcommands().get("alloc");
        if (allocations != null) {
            Objects.requireNonNull(allocations.getSubcommands().get("exec")).setStopAtPositional(true);
        }
        return OptionValues.applyTo(line)
                .setOut(main.outputs.toStandardOutput())
                .setErr(main.outputs.toStandardError())
                .setExecutionStrategy(main::execute)
                .setExecutionExceptionHandler(main::failed)
                .setParameterExceptionHandler(SteppeMain::notUnderstood);
    }

    /** Whether {@code --quiet} was given. */
    static boolean isQuiet(CommandSpec command) {
        return ((SteppeMain) command.root().userObject()).quiet;
    }

    /** The outputs of the command. */
    static Outputs outputs(CommandSpec command) {
        return ((SteppeMain) command.root().userObject()).outputs;
    }

    /** Executes every command. */
    private int execute(ParseResult parsed) {
        OptionValues.checkRanges(parsed);
        int exitCode = new CommandLine.RunLast().execute(parsed);
        CommandLine command = parsed.commandSpec().commandLine();
        Outputs.Loss loss = outputs.loss(command.getOut());
        if (loss == null) {
            return exitCode;
        }
        if (loss instanceof Outputs.Loss.Unwritten unwritten) {
            command.getErr().println(unwritten.sentence());
            command.getErr().flush();
            return ERROR_EXIT_CODE;
        }
        return exitCode == 0 ? UNREAD_EXIT_CODE : exitCode;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    private int failed(Exception fault, CommandLine command, ParseResult parsed) {
        PrintWriter err = command.getErr();
        err.println(sentence(fault));
        if (debug) {
            fault.printStackTrace(err);
        }
        err.flush();
        return command.getCommandSpec().exitCodeOnExecutionException();
    }

    /** A sentence for the error; the most common file exceptions contain only the file's name. */
    private static String sentence(Exception fault) {
        if (fault instanceof FileAlreadyExistsException inTheWay) {
            return inTheWay.getFile() + " exists and is no directory: name another one";
        }
        if (fault instanceof NoSuchFileException missing) {
            return missing.getFile() + " is not there, or its directory is not: make it first, or name another one";
        }
        if (fault instanceof AccessDeniedException denied) {
            return denied.getFile() + " is closed to the user of this process: open it, or name another one";
        }
        return fault.getMessage() == null ? fault.toString() : fault.getMessage();
    }

    private static int notUnderstood(ParameterException refusal, String[] arguments) {
        PrintWriter err = refusal.getCommandLine().getErr();
        err.println(OptionValues.sentence(refusal) + " (see "
                + refusal.getCommandLine().getCommandSpec().qualifiedName() + " --help)");
        err.flush();
        return USAGE_EXIT_CODE;
    }
}
