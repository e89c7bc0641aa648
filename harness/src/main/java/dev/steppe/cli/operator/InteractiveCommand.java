package dev.steppe.cli.operator;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RemoteCommandSession;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.ProcessSignals;
import dev.steppe.console.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that runs a program beside a task, connected to this terminal, and ends with its exit code. */
abstract class InteractiveCommand extends RemoteCommand {
    @Option(
            names = "-i",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Pass standard input on. Default: true.")
    private boolean isInteractive = true;

    @Option(
            names = "-t",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Run the command in a terminal. Default: if this command runs in one.")
    private @Nullable Boolean hasTerminal;

    /** Runs the program that {@code route} starts, and returns its exit code. */
    final int run(AgentClient agent, String allocationId, String task, String route)
            throws OperatingFault, IOException, InterruptedException {
        boolean isLocal =
                !output().isJson() && isInteractive && !Boolean.FALSE.equals(hasTerminal) && Terminal.isPresent();
        boolean isTerminal = hasTerminal == null ? isLocal : hasTerminal;
        RemoteCommandSession.Command command = new RemoteCommandSession.Command(
                allocationId, task, route, isTerminal ? isLocal ? Terminal.size() : "" : null);
        InputStream in = isInteractive ? System.in : null;
        if (output().isJson()) {
            return collect(agent, command, in);
        }
        Terminal raw = isTerminal && isLocal ? Terminal.raw() : null;
        try {
            return RemoteCommandSession.run(agent, command, in, output().bytes(), output().errorBytes(), resize -> {
                if (raw != null) {
                    ProcessSignals.on(List.of("WINCH"), () -> resize.accept(Terminal.size()));
                }
            });
        } finally {
            if (raw != null) {
                raw.close();
            }
        }
    }

    private int collect(AgentClient agent, RemoteCommandSession.Command command, @Nullable InputStream in)
            throws OperatingFault, InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = RemoteCommandSession.run(agent, command, in, out, err);
        print(
                root -> root.put("allocationId", command.allocationId())
                        .put("task", command.task())
                        .put("exitCode", exitCode)
                        .put("stdout", out.toString(StandardCharsets.UTF_8))
                        .put("stderr", err.toString(StandardCharsets.UTF_8)),
                _ -> {});
        return exitCode;
    }
}
