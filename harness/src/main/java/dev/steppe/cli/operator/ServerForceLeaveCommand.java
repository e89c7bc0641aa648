package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe server force-leave} */
@Command(
        name = "force-leave",
        description = "Removes a region from the federation, or a failed server from its region.")
final class ServerForceLeaveCommand extends RemoteCommand {
    @Parameters(paramLabel = "NAME", description = "A region, or a server as server members names it.")
    private String name = "";

    ServerForceLeaveCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        agent.put("/v1/agent/force-leave?node=" + AgentClient.encoded(name), JsonNodeFactory.instance.objectNode());
        print(root -> root.put("name", name), text -> text.line(name + " has left"));
        return 0;
    }
}
