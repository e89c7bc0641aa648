package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.UnknownSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code steppe node meta}. Each prints the metadata that the node has afterwards. */
abstract class NodeMetaCommands extends RemoteCommand {
    @Option(
            names = {"--node-id", "-node-id"},
            paramLabel = "NODE",
            description = "First digits of the id of the node. Default: the node of the agent.")
    private String node = "";

    /** Sends the request to {@code path}, and returns the response. */
    abstract JsonNode send(AgentClient agent, String path) throws OperatingFault, InterruptedException;

    @Override
    final int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String query = node.isEmpty() ? "" : "?node_id=" + NodeStatusCommand.idOf(agent, node);
        JsonNode meta = send(agent, "/v1/client/metadata" + query);
        List<List<String>> rows = new ArrayList<>();
        ApiNode.Metadata read = ApiJson.read(meta, ApiNode.Metadata.class);
        read.meta()
                .forEach((key, value) ->
                        rows.add(List.of(key, value, read.dynamic().containsKey(key) ? "dynamic" : "configuration")));
        print(
                root -> {
                    root.set("meta", meta.path("Meta"));
                    root.set("dynamic", meta.path("Dynamic"));
                    root.set("static", meta.path("Static"));
                },
                text -> {
                    if (rows.isEmpty()) {
                        text.line("the node has no metadata");
                    } else {
                        text.table(List.of("key", "value", "source"), rows);
                    }
                });
        return 0;
    }

    /** {@code steppe node meta read} */
    @Command(name = "read", description = "Shows the metadata of a node.")
    static final class Read extends NodeMetaCommands {
        @Override
        JsonNode send(AgentClient agent, String path) throws OperatingFault, InterruptedException {
            return agent.read(path);
        }
    }

    /** {@code steppe node meta apply} */
    @Command(name = "apply", description = "Sets and removes metadata of a node; the node keeps it across restarts.")
    static final class Apply extends NodeMetaCommands {
        @Option(
                names = {"--unset", "-unset"},
                paramLabel = "KEY",
                split = ",",
                description = "Keys to remove.")
        private List<String> removed = new ArrayList<>();

        @Parameters(paramLabel = "KEY=VALUE", description = "Keys to set.")
        private Map<String, String> entries = new LinkedHashMap<>();

        @Override
        JsonNode send(AgentClient agent, String path) throws OperatingFault, InterruptedException {
            if (removed.isEmpty() && entries.isEmpty()) {
                throw misused("nothing would change: write KEY=VALUE, or --unset KEY");
            }
            UnknownSettings.ofNode(entries).forEach(warning -> output().warn("warning: the metadata " + warning));
            ObjectNode body = JsonNodeFactory.instance.objectNode();
            ObjectNode changes = body.putObject("Meta");
            removed.forEach(changes::putNull);
            entries.forEach(changes::put);
            return agent.put(path, body);
        }
    }
}
