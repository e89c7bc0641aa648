package dev.steppe.console;

import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --json}: prints the result of a command as text or as one JSON document, and its progress. */
public final class OutputOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = {"--json", "-json"},
            description = "Print one JSON document to standard output.")
    private boolean json;

    public OutputOptions() {}

    /** Prints the result to standard output. */
    public void print(Supplier<String> document, Consumer<PrintWriter> text) {
        PrintWriter out = command.commandLine().getOut();
        if (json) {
            out.println(document.get());
        } else {
            text.accept(out);
        }
        out.flush();
    }

    /** Whether the result is to be a JSON document. */
    public boolean isJson() {
        return json;
    }

    /** Standard output for bytes that are passed on as they are. */
    public OutputStream bytes() {
        return Console.outputs(command).bytes(command.commandLine().getOut());
    }

    /** Standard error for bytes that are passed on as they are. */
    public OutputStream errorBytes() {
        return Console.outputs(command).bytes(command.commandLine().getErr());
    }

    /** Prints a line to standard error. */
    public void warn(String line) {
        PrintWriter err = command.commandLine().getErr();
        err.println(line);
        err.flush();
    }

    /** Prints a line to standard error, unless {@code --quiet} was given. */
    public void inform(String line) {
        if (!Console.isQuiet(command)) {
            warn(line);
        }
    }

    /** Prints a line about progress, which only somebody at a terminal wants to see. */
    public void progress(String line) {
        if (CommandLine.Help.Ansi.AUTO.enabled()) {
            inform(line);
        }
    }
}
