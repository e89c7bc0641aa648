package dev.steppe.console;

import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/**
 * What all command lines share. Results go to standard output; an error is one message on standard error, with a stack
 * trace only with {@code --debug}.
 *
 * <p>Results that could not be written are an error of any command. If the reader of standard output stops early, as
 * {@code head} does, nothing is reported, and the exit code is that of a program killed by SIGPIPE.
 *
 * <p>Owned by the main thread.
 */
public final class Console {
    public static final int USAGE_EXIT_CODE = 64;
    public static final int ERROR_EXIT_CODE = 1;
    /** 128 plus the number of SIGPIPE. */
    private static final int UNREAD_EXIT_CODE = 141;

    private static final String MIXIN = "console";

    private final Outputs outputs = new Outputs();

    @Option(names = "--debug", scope = ScopeType.INHERIT, description = "Print a stack trace with every error.")
    private boolean debug;

    @Option(names = "--quiet", scope = ScopeType.INHERIT, description = "Print no progress.")
    private boolean quiet;

    private Console() {}

    /** The command line of {@code root} and its subcommands, not yet executed. */
    public static CommandLine commandLine(Object root, List<Class<?>> subcommands) {
        Console console = new Console();
        CommandLine line = new CommandLine(root).addMixin(MIXIN, console);
        subcommands.forEach(line::addSubcommand);
        return OptionValues.applyTo(line)
                .setOut(console.outputs.toStandardOutput())
                .setErr(console.outputs.toStandardError())
                .setExecutionStrategy(console::execute)
                .setExecutionExceptionHandler(console::failed)
                .setParameterExceptionHandler(Console::notUnderstood);
    }

    private static Console of(CommandSpec command) {
        return (Console)
                Objects.requireNonNull(command.root().mixins().get(MIXIN)).userObject();
    }

    /** Whether {@code --quiet} was given. */
    public static boolean isQuiet(CommandSpec command) {
        return of(command).quiet;
    }

    /** The outputs of the command. */
    public static Outputs outputs(CommandSpec command) {
        return of(command).outputs;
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
            command.getErr().println(unwritten.message());
            command.getErr().flush();
            return ERROR_EXIT_CODE;
        }
        return exitCode == 0 ? UNREAD_EXIT_CODE : exitCode;
    }

    private int failed(Exception fault, CommandLine command, ParseResult parsed) {
        PrintWriter err = command.getErr();
        err.println(message(fault));
        if (debug) {
            fault.printStackTrace(err);
        }
        err.flush();
        return command.getCommandSpec().exitCodeOnExecutionException();
    }

    /** A message for the error; the most common file exceptions contain only the file's name. */
    private static String message(Exception fault) {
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
        err.println(OptionValues.message(refusal) + " (see "
                + refusal.getCommandLine().getCommandSpec().qualifiedName() + " --help)");
        err.flush();
        return USAGE_EXIT_CODE;
    }
}
