package dev.steppe.cli;

import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --json}: prints the result of a command as text or as one JSON document, and its progress. */
final class OutputOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = {"--json", "-json"},
            description = "Print one JSON document to standard output.")
    private boolean json;

    OutputOptions() {}

    /** Prints the result to standard output. */
    void print(Supplier<String> document, Consumer<PrintWriter> text) {
        PrintWriter out = command.commandLine().getOut();
        if (json) {
            out.println(document.get());
        } else {
            text.accept(out);
        }
        out.flush();
    }

    /** Whether the result is to be a JSON document. */
    boolean isJson() {
        return json;
    }

    /** Standard output for bytes that are passed on as they are. */
    OutputStream bytes() {
        return Console.outputs(command).bytes(command.commandLine().getOut());
    }

    /** Standard error for bytes that are passed on as they are. */
    OutputStream errorBytes() {
        return Console.outputs(command).bytes(command.commandLine().getErr());
    }

    /** Prints a line to standard error. */
    void warn(String line) {
        PrintWriter err = command.commandLine().getErr();
        err.println(line);
        err.flush();
    }

    /** Prints a line to standard error, unless {@code --quiet} was given. */
    void inform(String line) {
        if (!Console.isQuiet(command)) {
            warn(line);
        }
    }

    /** Prints a line about progress, which only somebody at a terminal wants to see. */
    void progress(String line) {
        if (CommandLine.Help.Ansi.AUTO.enabled()) {
            inform(line);
        }
    }
}
