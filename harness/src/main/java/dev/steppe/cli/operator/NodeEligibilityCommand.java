package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe node eligibility} */
@Command(name = "eligibility", description = "Sets whether a node takes new allocations.")
final class NodeEligibilityCommand extends RemoteCommand {
    @ArgGroup(multiplicity = "1")
    private Wanted wanted = new Wanted();

    @Parameters(paramLabel = "NODE", description = "First digits of the id of the node.")
    private String node = "";

    NodeEligibilityCommand() {}

    /** One of two options. */
    static final class Wanted {
        @Option(
                names = {"--enable", "-enable"},
                description = "The node takes new allocations.")
        private boolean isEnabled;

        @Option(
                names = {"--disable", "-disable"},
                description = "The node keeps its allocations and takes no new ones.")
        @SuppressWarnings("unused") // Only accepted.
        private boolean isDisabled;

        Wanted() {}
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String nodeId = NodeStatusCommand.idOf(agent, node);
        String eligibility = wanted.isEnabled ? "eligible" : "ineligible";
        agent.put(
                "/v1/node/" + nodeId + "/eligibility",
                JsonNodeFactory.instance.objectNode().put("NodeID", nodeId).put("Eligibility", eligibility));
        print(
                root -> root.put("nodeId", nodeId).put("eligibility", eligibility),
                text -> text.line("node " + id(nodeId) + " is " + eligibility));
        return 0;
    }
}
