package dev.steppe.cli.operator;

import static dev.steppe.cli.operator.ReportText.onOff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.AutopilotConfiguration;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** By which rules the servers of a region are judged. */
abstract class AutopilotConfigCommand extends RemoteCommand {
    private static final String PATH = "/v1/operator/autopilot/configuration";

    private AutopilotConfigCommand() {}

    private static ObjectNode read(AgentClient agent) throws OperatingFault, InterruptedException {
        return agent.read(PATH).withObject("");
    }

    void print(JsonNode json) {
        AutopilotConfiguration config = ApiJson.read(json, AutopilotConfiguration.class);
        print(root -> root.set("configuration", json), text -> {
            text.line("remove dead servers        " + onOff(config.cleanupDeadServers()));
            text.line("servers that always stay   " + config.minQuorum());
            text.line("unhealthy after silence of " + config.lastContactThreshold());
            text.line("or without log entries     " + config.maxTrailingLogs());
        });
    }

    /** {@code steppe operator autopilot get-config} */
    @Command(name = "get-config", description = "Shows by which rules the servers of the region are judged.")
    static final class Show extends AutopilotConfigCommand {
        Show() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            print(read(agent));
            return 0;
        }
    }

    /** {@code steppe operator autopilot set-config}: what is not named stays. */
    @Command(
            name = "set-config",
            description = "Sets by which rules the servers of the region are judged. What is not named stays.")
    static final class Change extends AutopilotConfigCommand {
        @Option(
                names = {"--cleanup-dead-servers", "-cleanup-dead-servers"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether servers are removed that were silent for 10 minutes.")
        private @Nullable Boolean removesDead;

        @Option(
                names = {"--min-quorum", "-min-quorum"},
                paramLabel = "COUNT",
                description = "So many servers are left.")
        private @Nullable Integer votersMin;

        @Option(
                names = {"--last-contact-threshold", "-last-contact-threshold"},
                paramLabel = "DURATION",
                description = "A server that is silent for longer is not healthy.")
        private @Nullable String silence;

        @Option(
                names = {"--max-trailing-logs", "-max-trailing-logs"},
                paramLabel = "COUNT",
                description = "Nor is one that lacks more entries of the log.")
        private @Nullable Integer missingMax;

        Change() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            if (Stream.of(removesDead, votersMin, silence, missingMax).allMatch(Objects::isNull)) {
                throw misused("nothing would change: name a setting");
            }
            ObjectNode config = read(agent);
            if (removesDead != null) {
                config.put("CleanupDeadServers", removesDead);
            }
            if (votersMin != null) {
                config.put("MinQuorum", votersMin);
            }
            if (silence != null) {
                config.put("LastContactThreshold", silence);
            }
            if (missingMax != null) {
                config.put("MaxTrailingLogs", missingMax);
            }
            JsonNode written =
                    agent.put(PATH + "?cas=" + config.path("ModifyIndex").asLong(), config);
            if (!written.asBoolean()) {
                throw new OperatingFault("somebody else has just changed the configuration: look, and try again");
            }
            print(read(agent));
            return 0;
        }
    }
}
