package dev.steppe.cli.agent;

import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.config.ConsulSection;
import dev.steppe.agent.config.ExpiryConfig;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Options that name the configuration of an agent. */
final class AgentSettings {
    @Option(
            names = {"--config", "-config"},
            paramLabel = "FILE|DIR",
            description = "Configuration in HCL or JSON; may be repeated, and later files win.")
    private List<Path> places = List.of();

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = "A setting that wins over files and environment, such as ports.http=4700.")
    private Map<String, String> settings = new LinkedHashMap<>();

    boolean isGiven() {
        return !places.isEmpty();
    }

    /** The settings of a development agent; logs the warnings. */
    ExpiryConfig readForDevelopment() throws OperatingFault, IOException {
        System.Logger log = System.getLogger("dev.steppe");
        return AgentConfigReader.readForDevelopment(
                places, System.getenv(), settings, warning -> log.log(System.Logger.Level.WARNING, warning));
    }

    /** {@code more} stands for other options; {@code --set} wins over them. */
    AgentConfigReader.Reading read(Map<String, String> more) throws OperatingFault, IOException {
        Map<String, String> options = new LinkedHashMap<>(more);
        options.putAll(settings);
        return AgentConfigReader.read(places, ConsulSection.withDefaultAddress(System.getenv()), options);
    }
}
