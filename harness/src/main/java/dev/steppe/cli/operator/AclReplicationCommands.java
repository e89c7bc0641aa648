package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;

/** {@code steppe acl replication} */
@Command(
        name = "replication",
        description = "Shows and resumes the replication from the authoritative region.",
        subcommands = {AclReplicationCommands.Status.class, AclReplicationCommands.Resume.class})
final class AclReplicationCommands extends CommandGroup {
    /** {@code steppe acl replication status} */
    @Command(name = "status", description = "Shows how the region follows the authoritative region.")
    static final class Status extends RemoteCommand {

        Status() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode status = agent.read("/v1/acl/replication");
            print(root -> root.set("replication", status), text -> {
                AclCommands.lines(
                        text,
                        status,
                        "Region",
                        "AuthoritativeRegion",
                        "State",
                        "ReplicatedIndex",
                        "Error",
                        "PendingRevocations");
                status.path("Differences")
                        .forEachEntry((key, reason) -> text.line(key + " differs: " + reason.asText()));
            });
            return 0;
        }
    }

    /** {@code steppe acl replication resume} */
    @Command(
            name = "resume",
            description = "Accepts the state of a restored authoritative region, and drops the copies that it lacks.")
    static final class Resume extends RemoteCommand {

        Resume() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            agent.put("/v1/acl/replication/resume", JsonNodeFactory.instance.objectNode());
            print(root -> root.put("resumed", true), text -> text.line("replication resumed"));
            return 0;
        }
    }
}
