package dev.steppe.cli.operator;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code steppe monitor} */
@Command(name = "monitor", description = "Follows the log of an agent; with --json, each line is a JSON object.")
public final class MonitorCommand extends RemoteCommand {
    @Option(
            names = {"--log-level", "-log-level"},
            paramLabel = "LEVEL",
            description = "trace, debug, info, warn or error, whatever the agent itself logs. Default: info.")
    private String level = "info";

    @Option(
            names = {"--node-id", "-node-id"},
            paramLabel = "NODE",
            description = "Follow the client of the node whose id begins with these digits.")
    private @Nullable String node;

    @Option(
            names = {"--server-id", "-server-id"},
            paramLabel = "SERVER",
            description = "Follow the server with this id or name, or \"leader\".")
    private String server = "";

    MonitorCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        if (node != null && !server.isEmpty()) {
            throw misused("--node-id and --server-id name two agents: leave one out");
        }
        String path = "/v1/agent/monitor?plain=true&log_level=" + AgentClient.encoded(level) + "&log_json="
                + output().isJson();
        if (node != null) {
            path += "&node_id=" + new RowLookup(agent).id(RowLookup.Kind.NODE, node);
        } else if (!server.isEmpty()) {
            path += "&server_id=" + AgentClient.encoded(server);
        }
        passOn(agent.open(path));
        return 0;
    }
}
