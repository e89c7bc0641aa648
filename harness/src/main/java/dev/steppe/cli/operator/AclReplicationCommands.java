package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;

/** {@code steppe acl replication} */
@Command(
        name = "replication",
        description = "Shows and resumes the replication from the authoritative region.",
        subcommands = {
            AclReplicationCommands.Status.class,
            AclReplicationCommands.Resume.class,
            AclReplicationCommands.Acknowledge.class
        })
final class AclReplicationCommands extends CommandGroup {
    private static final String PATH = "/v1/acl/replication";

    /** {@code steppe acl replication status} */
    @Command(
            name = "status",
            description =
                    "Shows how each region follows the authoritative region, and where revocations have not arrived.")
    static final class Status extends RemoteCommand {

        Status() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode own = agent.read(PATH);
            ArrayNode regions = JsonNodeFactory.instance.arrayNode().add(own.<JsonNode>deepCopy());
            for (JsonNode name : agent.read("/v1/regions")) {
                if (!name.equals(own.path("Region"))) {
                    regions.add(statusOf(agent, name.asText()));
                }
            }
            regions.forEach(region -> addMissing((ObjectNode) region, regions));
            print(
                    root -> root.<ObjectNode>set("replication", own).set("regions", regions),
                    text -> regions.forEach(region -> {
                        if (!region.path("Region").equals(own.path("Region"))) {
                            text.line("");
                        }
                        describe(region, text);
                    }));
            return 0;
        }

        private static JsonNode statusOf(AgentClient agent, String region) throws InterruptedException {
            try {
                return agent.inRegion(region).read(PATH);
            } catch (OperatingFault fault) {
                return JsonNodeFactory.instance
                        .objectNode()
                        .put("Region", region)
                        .put("State", "unknown")
                        .put("Error", "its status cannot be read: " + fault.getMessage());
            }
        }

        /** The authoritative region knows what has not arrived in a region, and that region need not respond. */
        private static void addMissing(ObjectNode region, ArrayNode regions) {
            SortedSet<String> missing = new TreeSet<>();
            for (JsonNode other : regions) {
                for (JsonNode follower : other.path("Followers")) {
                    if (follower.path("Region").equals(region.path("Region"))) {
                        follower.path("MissingRevocations").forEach(key -> missing.add(key.asText()));
                        if (follower.path("State").asText().equals("unknown")
                                && region.path("State").asText().equals("diverged")) {
                            region.put("Warning", "it does not report revocations, and may lack all since it diverged");
                        }
                    }
                }
                for (JsonNode accessor : other.path("PendingRevocations")) {
                    if (region.path("PendingRevocations").valueStream().noneMatch(accessor::equals)) {
                        missing.add("token/" + accessor.asText());
                    }
                }
            }
            missing.forEach(region.putArray("MissingRevocations")::add);
        }

        private static void describe(JsonNode status, ReportText text) {
            AclCommands.lines(
                    text,
                    status,
                    "Region",
                    "AuthoritativeRegion",
                    "State",
                    "ReplicatedIndex",
                    "Error",
                    "PendingRevocations",
                    "MissingRevocations",
                    "Warning");
            status.path("Differences").forEachEntry((key, reason) -> text.line(key + " differs: " + reason.asText()));
            status.path("Conflicts").forEachEntry((key, fate) -> text.line(key + " was in conflict: " + fate.asText()));
        }
    }

    /** {@code steppe acl replication acknowledge} */
    @Command(name = "acknowledge", description = "Clears the region's list of conflicts, and their warning.")
    static final class Acknowledge extends RemoteCommand {

        Acknowledge() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            agent.put(PATH + "/acknowledge", JsonNodeFactory.instance.objectNode());
            print(root -> root.put("acknowledged", true), text -> text.line("conflicts acknowledged"));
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
            agent.put(PATH + "/resume", JsonNodeFactory.instance.objectNode());
            print(root -> root.put("resumed", true), text -> text.line("replication resumed"));
            return 0;
        }
    }
}
