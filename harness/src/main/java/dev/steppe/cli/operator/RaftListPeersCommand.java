package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.RaftConfiguration;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code steppe operator raft list-peers} */
@Command(name = "list-peers", description = "Lists the servers of the region's Raft group.")
final class RaftListPeersCommand extends RemoteCommand {
    RaftListPeersCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode servers = agent.read("/v1/operator/raft/configuration").path("Servers");
        List<List<String>> rows = ApiJson.readList(servers, RaftConfiguration.Server.class).stream()
                .map(server -> List.of(
                        server.node(),
                        server.id(),
                        server.address(),
                        server.leader() ? "leader" : "follower",
                        server.voter() ? "yes" : "no"))
                .toList();
        print(
                root -> root.set("servers", servers),
                text -> text.table(List.of("SERVER", "ID", "ADDRESS", "STATE", "VOTES"), rows));
        return 0;
    }
}
