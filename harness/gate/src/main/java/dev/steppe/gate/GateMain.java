package dev.steppe.gate;

import dev.steppe.console.AsciiLocale;
import dev.steppe.console.BuildVersion;
import dev.steppe.console.Console;
import java.util.List;
import picocli.CommandLine;

/** The main class of {@code steppe-gate.jar}: {@code steppe gate} without the rest of Steppe. */
public final class GateMain {
    private GateMain() {}

    /** Runs one comparison and ends the process with its exit code. */
    public static void main(String[] arguments) {
        String[] typed = AsciiLocale.replaceByUtf8(arguments);
        CommandLine line = Console.commandLine(new GateCommand(), List.of()).setCommandName("steppe-gate");
        line.getCommandSpec().versionProvider(new BuildVersion());
        System.exit(line.execute(typed));
    }
}
