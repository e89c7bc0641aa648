package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code steppe operator raft add-peer} */
@Command(
        name = "add-peer",
        description = "Adds a server to the region's Raft group. Start its agent first, with server.joins.")
final class RaftAddPeerCommand extends RemoteCommand {
    @Option(
            names = {"--member", "-member"},
            paramLabel = "N",
            required = true,
            description = "The number of the server, server.id of its configuration.")
    private int member;

    @Option(
            names = {"--peer-address", "-peer-address"},
            paramLabel = "HOST:PORT",
            required = true,
            description = "Its address in server.members.")
    private String peerAddress = "";

    RaftAddPeerCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        agent.put(
                "/v1/operator/raft/peer?member=" + member + "&address=" + AgentClient.encoded(peerAddress),
                JsonNodeFactory.instance.objectNode());
        print(root -> root.put("server", peerAddress), text -> text.line("server " + peerAddress + " added"));
        return 0;
    }
}
