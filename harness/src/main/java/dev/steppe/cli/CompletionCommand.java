package dev.steppe.cli;

import dev.steppe.console.Console;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code steppe completion}: a script with which bash or zsh completes the commands and options. */
@Command(
        name = "completion",
        description = {
            "Prints a script with which a shell completes commands and options.",
            "Load it with: source <(steppe completion bash)"
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class CompletionCommand implements Runnable {
    /** Shells that can load the script. */
    enum Shell {
        BASH,
        ZSH
    }

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "SHELL", description = "bash or zsh; the script is the same.")
    @SuppressWarnings("unused") // Only accepted.
    private Shell shell = Shell.BASH;

    CompletionCommand() {}

    @Override
    public void run() {
        spec.commandLine().getOut().print(AutoComplete.bash("steppe", SteppeMain.commandLine()));
        spec.commandLine().getOut().flush();
    }
}
