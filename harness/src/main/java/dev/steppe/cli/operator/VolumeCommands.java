package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiVolume;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe volume create}, {@code register}, {@code delete} and {@code deregister}. */
final class VolumeCommands {
    private VolumeCommands() {}

    abstract static class Store extends RemoteCommand {
        @Parameters(
                paramLabel = "FILE",
                description = "The description of the volume in HCL or JSON, or - for standard input.")
        private String file = "";

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            ObjectNode body = JsonNodeFactory.instance.objectNode();
            body.set("Volume", DescriptionFile.hostVolume(file));
            JsonNode written = agent.put("/v1/volume/host/" + spec().name(), body);
            warn(written);
            ApiVolume volume = ApiJson.read(written.path("Volume"), ApiVolume.class);
            ApiVolume.Stub stub = volume.stub();
            print(
                    root -> root.set("volume", written.path("Volume")),
                    text -> text.line("volume " + id(stub.id()) + " (" + stub.name() + ") is " + volume.hostPath()
                            + " on node " + id(stub.nodeId())));
            return 0;
        }
    }

    @Command(name = "create", description = "Makes a directory on a node, and registers it as a host volume.")
    static final class Create extends Store {}

    @Command(name = "register", description = "Registers an existing directory of a node as a host volume.")
    static final class Register extends Store {}

    abstract static class Removal extends RemoteCommand {
        @Parameters(paramLabel = "VOLUME", description = "First characters of the id of the volume.")
        private String volume = "";

        /** Removes the volume if it is of this {@code type}; {@code query} is empty, or begins with a question mark. */
        int remove(AgentClient agent, String type, String query) throws OperatingFault, InterruptedException {
            if (volume.isEmpty()) {
                throw misused("VOLUME is empty: steppe volume status lists the ids");
            }
            ApiVolume.Stub stub = ApiJson.read(new RowLookup(agent).volume(volume), ApiVolume.class)
                    .stub();
            if (!stub.type().equals(type)) {
                throw new OperatingFault("volume " + id(stub.id()) + " has the type " + stub.type()
                        + ": remove it with steppe volume " + (type.equals("host") ? "deregister" : "delete"));
            }
            agent.delete("/v1/volume/" + type + "/" + AgentClient.encoded(stub.id()) + query);
            print(
                    root -> root.put("volumeId", stub.id()),
                    text -> text.line("volume " + id(stub.id()) + " (" + stub.name() + ") removed"));
            return 0;
        }
    }

    @Command(
            name = "delete",
            description = "Removes an unused host volume, and its data if volume create made the directory.")
    static final class Delete extends Removal {
        @Option(
                names = {"--force", "-force"},
                description = "Remove the volume even if its node is down; the directory then stays.")
        private boolean isForced;

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            return remove(agent, "host", "?force=" + isForced);
        }
    }

    @Command(name = "deregister", description = "Removes an unused CSI volume; its data stay.")
    static final class Deregister extends Removal {
        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            return remove(agent, "csi", "");
        }
    }
}
