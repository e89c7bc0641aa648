package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.JoinResult;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe server join}: fails unless every address was joined. */
@Command(name = "join", description = "Joins the region to the federation of another region.")
final class ServerJoinCommand extends RemoteCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "HOST[:PORT]",
            description = "A server of the other region, with the port after that of its log. Default port: 4648.")
    private List<String> servers = List.of();

    ServerJoinCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String query = servers.stream()
                .map(server -> "address=" + AgentClient.encoded(server))
                .collect(Collectors.joining("&"));
        JoinResult result = ApiJson.read(
                agent.put("/v1/agent/join?" + query, JsonNodeFactory.instance.objectNode()), JoinResult.class);
        print(
                root -> root.put("joined", result.joinedCount()).put("error", result.error()),
                text -> text.line("joined " + result.joinedCount() + " of " + servers.size() + " servers"));
        result.error().lines().forEach(output()::warn);
        return result.error().isEmpty() ? 0 : Console.ERROR_EXIT_CODE;
    }
}
