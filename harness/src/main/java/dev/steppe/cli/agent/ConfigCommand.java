package dev.steppe.cli.agent;

import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.config.Setting;
import dev.steppe.agent.config.SettingTable;
import dev.steppe.agent.process.StartChecks;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code steppe config}: what an agent would be configured to. */
@Command(
        name = "config",
        description = "Shows and validates the configuration of an agent.",
        mixinStandardHelpOptions = true,
        subcommands = {ConfigCommand.Explain.class, ConfigCommand.Validate.class},
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class ConfigCommand extends ParentCommand {
    /** {@code steppe config explain}. */
    @Command(
            name = "explain",
            description = "Prints each setting with its value and where that comes from.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Explain implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private AgentSettings settings = new AgentSettings();

        @Option(names = "--describe", description = "Also print what each setting means, by topic.")
        private boolean isDescribing;

        @Override
        public Integer call() throws OperatingFault, IOException {
            if (!settings.isGiven()) {
                throw new ParameterException(spec.commandLine(), "--config is missing: name a file or a directory");
            }
            PrintWriter out = spec.commandLine().getOut();
            AgentConfigReader.Reading reading = settings.read(Map.of());
            if (isDescribing) {
                SettingTable.topics().forEach(topic -> describe(out, topic, reading.settings()));
            } else {
                reading.settings().forEach(setting -> out.println(line(setting)));
            }
            warn(spec, reading);
            return 0;
        }

        private static void describe(PrintWriter out, SettingTable.Topic topic, List<Setting> settings) {
            out.println("## " + topic.title());
            topic.notes().lines().forEach(paragraph -> out.println("# " + paragraph));
            out.println();
            for (SettingTable.Entry entry : topic.entries()) {
                String computed = entry.computedDefault().isEmpty() ? "" : " Default: " + entry.computedDefault() + ".";
                for (Setting setting : settings) {
                    if (entry.describes(setting)) {
                        out.println("# " + entry.meaning() + computed);
                        out.println(line(setting));
                        out.println();
                    }
                }
            }
        }

        private static String line(Setting setting) {
            return setting.path() + " = " + setting.value() + "    # " + setting.source();
        }
    }

    /** {@code steppe config validate}. */
    @Command(
            name = "validate",
            description = "Reads a configuration and its files as an agent would, and prints the problems.",
            footer = "%nRun it on the agent's machine, as the agent's user. Like a start, it checks certificates,"
                    + " keys, paths, addresses and plugins. It changes nothing, and does not notice a port in use.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Validate implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Parameters(arity = "1..*", paramLabel = "FILE|DIR", description = "Configuration in HCL or JSON.")
        private List<Path> places = List.of();

        @Override
        public Integer call() throws OperatingFault, IOException {
            AgentConfigReader.Reading reading = AgentConfigReader.read(places, System.getenv(), Map.of());
            if (!reading.invalidValues().isEmpty()) {
                throw new OperatingFault(String.join(System.lineSeparator(), reading.invalidValues()));
            }
            for (String warning : StartChecks.run(reading.config(), ServerWorld.real())) {
                spec.commandLine().getErr().println("warning: " + warning);
            }
            warn(spec, reading);
            spec.commandLine().getOut().println("The configuration is valid.");
            return 0;
        }
    }

    private static void warn(CommandSpec command, AgentConfigReader.Reading reading) {
        PrintWriter err = command.commandLine().getErr();
        reading.warnings().forEach(warning -> err.println("warning: " + warning));
        err.flush();
    }
}
