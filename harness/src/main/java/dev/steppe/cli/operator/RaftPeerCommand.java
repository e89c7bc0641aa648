package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A change of the Raft group that concerns one server. */
abstract class RaftPeerCommand extends RemoteCommand {
    private final String done;

    @Option(
            names = {"--peer-id", "-peer-id"},
            paramLabel = "ID",
            description = "Id of the server, as list-peers shows it.")
    private String id = "";

    @Option(
            names = {"--peer-address", "-peer-address"},
            paramLabel = "HOST:PORT",
            description = "Address of the server, as list-peers shows it.")
    private String peerAddress = "";

    private RaftPeerCommand(String done) {
        this.done = done;
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (id.isEmpty() == peerAddress.isEmpty()) {
            throw misused("name the server by --peer-id or by --peer-address");
        }
        String server = id.isEmpty() ? "address=" + AgentClient.encoded(peerAddress) : "id=" + AgentClient.encoded(id);
        change(agent, "?" + server);
        String name = id.isEmpty() ? peerAddress : id;
        print(root -> root.put("server", name), text -> text.line("server " + name + " " + done));
        return 0;
    }

    abstract void change(AgentClient agent, String server) throws OperatingFault, InterruptedException;

    /** {@code steppe operator raft remove-peer} */
    @Command(name = "remove-peer", description = "Removes a server from the region's Raft group.")
    static final class Remove extends RaftPeerCommand {
        Remove() {
            super("removed");
        }

        @Override
        void change(AgentClient agent, String server) throws OperatingFault, InterruptedException {
            agent.delete("/v1/operator/raft/peer" + server);
        }
    }

    /** {@code steppe operator raft transfer-leadership} */
    @Command(name = "transfer-leadership", description = "Makes a server the leader of its region.")
    static final class Transfer extends RaftPeerCommand {
        Transfer() {
            super("leads");
        }

        @Override
        void change(AgentClient agent, String server) throws OperatingFault, InterruptedException {
            agent.put("/v1/operator/raft/transfer-leadership" + server, JsonNodeFactory.instance.objectNode());
        }
    }
}
