package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe node confirm-size} */
@Command(
        name = "confirm-size",
        description = "Confirms that a node has lost the parts that it no longer detects; evicts what no longer fits.")
final class NodeConfirmSizeCommand extends RemoteCommand {
    @Parameters(paramLabel = "NODE", description = "First digits of the id of the node.")
    private String node = "";

    NodeConfirmSizeCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String id = NodeStatusCommand.idOf(agent, node);
        JsonNode response = agent.put("/v1/client/confirm-size?node_id=" + id, JsonNodeFactory.instance.objectNode());
        String lost = ApiJson.read(response, ApiNode.ConfirmedLoss.class).lost();
        if (lost.isEmpty()) {
            throw new OperatingFault("node " + id(id) + " misses no part, so there is no loss to confirm");
        }
        print(
                root -> root.put("nodeId", id).put("lost", lost),
                text -> text.line("node " + id(id) + " has given up " + lost));
        return 0;
    }
}
