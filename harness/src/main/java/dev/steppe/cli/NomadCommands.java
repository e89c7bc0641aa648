package dev.steppe.cli;

import java.util.Set;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The subcommands that only the {@code nomad} command has, and that work with Steppe's agents. */
final class NomadCommands {
    private static final Set<String> WORKING = Set.of(
            "action",
            "agent-info",
            "exec",
            "fmt",
            "plugin",
            "run",
            "start",
            "stop",
            "alloc checks",
            "alloc fs",
            "deployment list",
            "eval delete",
            "job allocs",
            "job deployments",
            "job init",
            "job restart",
            "job scaling-events",
            "job tag",
            "node pool init",
            "operator autopilot health",
            "operator metrics",
            "operator root",
            "system reconcile",
            "var init",
            "var lock",
            "volume init");

    private NomadCommands() {}

    /** {@code refusal}, or a better one if it is about such a subcommand. */
    static ParameterException explained(ParameterException refusal) {
        if (!(refusal instanceof UnmatchedArgumentException unknown)
                || unknown.getUnmatched().isEmpty()) {
            return refusal;
        }
        String typed = unknown.getCommandLine().getCommandSpec().qualifiedName() + " "
                + unknown.getUnmatched().get(0);
        String words = typed.substring(typed.indexOf(' ') + 1);
        return WORKING.contains(words)
                ? new ParameterException(
                        unknown.getCommandLine(),
                        "there is no " + typed + ", but the nomad command works with Steppe: run nomad " + words)
                : refusal;
    }
}
