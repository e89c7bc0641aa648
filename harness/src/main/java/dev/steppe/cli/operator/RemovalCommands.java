package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Commands that remove at once what garbage collection would remove later. */
final class RemovalCommands {
    private RemovalCommands() {}

    /** {@code steppe node purge} */
    @Command(name = "purge", description = "Removes a node without live allocations from the region.")
    static final class NodePurge extends RemoteCommand {
        @Parameters(paramLabel = "NODE", description = "First digits of the id of the node.")
        private String node = "";

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            String id = new RowLookup(agent).id(RowLookup.Kind.NODE, node);
            agent.put("/v1/node/" + id + "/purge", JsonNodeFactory.instance.objectNode());
            print(root -> root.put("nodeId", id), text -> text.line("node " + id(id) + " purged"));
            return 0;
        }
    }

    /** {@code steppe node gc} */
    @Command(name = "gc", description = "Deletes the files of the ended allocations on a node.")
    static final class NodeFiles extends RemoteCommand {
        @Parameters(paramLabel = "NODE", description = "First digits of the id of the node.")
        private String node = "";

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            String id = new RowLookup(agent).id(RowLookup.Kind.NODE, node);
            agent.put("/v1/client/gc?node_id=" + id, JsonNodeFactory.instance.objectNode());
            print(
                    root -> root.put("nodeId", id),
                    text -> text.line("node " + id(id) + " has collected its ended allocations"));
            return 0;
        }
    }

    /** {@code steppe alloc gc} */
    @Command(name = "gc", description = "Deletes the files of an ended allocation, with its logs.")
    static final class AllocationFiles extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "ALLOCATION", description = "First digits of the id of the allocation.")
        private String allocation = "";

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            String id = new RowLookup(agent).id(RowLookup.Kind.ALLOCATION, allocation);
            agent.put("/v1/client/allocation/" + id + "/gc", JsonNodeFactory.instance.objectNode());
            print(
                    root -> root.put("allocationId", id),
                    text -> text.line("the files of allocation " + id(id) + " are deleted"));
            return 0;
        }
    }
}
