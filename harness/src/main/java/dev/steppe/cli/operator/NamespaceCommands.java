package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNamespace;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code steppe namespace}. */
final class NamespaceCommands {
    private NamespaceCommands() {}

    private static String pathOf(String name) {
        return "/v1/namespace/" + AgentClient.encoded(name);
    }

    private static JsonNode existing(AgentClient agent, String name) throws OperatingFault, InterruptedException {
        JsonNode row = agent.find(pathOf(name));
        if (row == null) {
            throw new OperatingFault(
                    "there is no namespace \"" + name + "\" in this region: steppe namespace list shows all");
        }
        return row;
    }

    /** {@code steppe namespace list} */
    @Command(name = "list", description = "Lists namespaces.")
    static final class All extends RemoteCommand {
        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode namespaces = agent.read("/v1/namespaces");
            List<List<String>> rows = ApiJson.readList(namespaces, ApiNamespace.class).stream()
                    .map(namespace -> List.of(namespace.name(), namespace.description()))
                    .toList();
            print(
                    root -> root.set("namespaces", namespaces),
                    text -> text.table(List.of("NAMESPACE", "DESCRIPTION"), rows));
            return 0;
        }
    }

    /** {@code steppe namespace status} */
    @Command(name = "status", description = "Shows a namespace, and what its jobs may use.")
    static final class Status extends RemoteCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
        private String name = "";

        Status() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode row = existing(agent, name);
            ApiNamespace namespace = ApiJson.read(row, ApiNamespace.class);
            var allowed = Objects.requireNonNullElse(namespace.capabilities(), ApiNamespace.Capabilities.ALL);
            print(root -> root.set("namespace", row), text -> {
                text.line("namespace " + name + ": " + namespace.description());
                text.line("task drivers: " + rule(allowed.enabledTaskDrivers(), allowed.disabledTaskDrivers()));
                text.line("network modes: " + rule(allowed.enabledNetworkModes(), allowed.disabledNetworkModes()));
                if (!namespace.quota().isEmpty()) {
                    text.line("quota: " + namespace.quota());
                }
                if (namespace.weight() != null) {
                    text.line("weight: " + namespace.weight());
                }
                text.entries(namespace.meta());
            });
            return 0;
        }

        private static String rule(@Nullable List<String> enabled, @Nullable List<String> disabled) {
            return (enabled == null || enabled.isEmpty() ? "all" : String.join(", ", enabled))
                    + (disabled == null || disabled.isEmpty() ? "" : ", but not " + String.join(", ", disabled));
        }
    }

    /** {@code steppe namespace inspect} */
    @Command(name = "inspect", description = "Prints a namespace as the API has it.")
    static final class Inspect extends RemoteCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
        private String name = "";

        Inspect() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode row = existing(agent, name);
            print(
                    root -> root.set("namespace", row),
                    text -> row.toPrettyString().lines().forEach(text::line));
            return 0;
        }
    }

    /** {@code steppe namespace apply} */
    @Command(name = "apply", description = "Creates or changes a namespace.")
    static final class Apply extends RemoteCommand {
        @Parameters(
                paramLabel = "NAMESPACE|FILE",
                description = "A name, or a file in HCL or JSON; - for standard input.")
        private String input = "";

        @Option(
                names = {"--description", "-description"},
                paramLabel = "TEXT",
                description = "What the namespace is for.")
        private @Nullable String description;

        @Option(
                names = {"--weight", "-weight"},
                paramLabel = "NUMBER",
                description = "Its share of a full fleet, relative to other namespaces; 0 for none.")
        private @Nullable Integer weight;

        @Option(
                names = {"--quota", "-quota"},
                paramLabel = "QUOTA",
                description = "The quota that limits it; empty for none.")
        private @Nullable String quota;

        Apply() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            boolean isFile = input.equals("-") || Files.isRegularFile(Path.of(input));
            ObjectNode wanted = isFile ? DescriptionFile.namespace(input) : changed(agent.find(pathOf(input)));
            if (description != null) {
                wanted.put("Description", description);
            }
            if (quota != null) {
                wanted.put("Quota", quota);
            }
            if (weight != null) {
                wanted.put("Weight", weight);
            }
            agent.put("/v1/namespace", wanted);
            String name = wanted.path("Name").asText();
            print(root -> root.put("name", name), text -> text.line("namespace " + name + " applied"));
            return 0;
        }

        /** What exists of the namespace stays as it is. */
        private ObjectNode changed(@Nullable JsonNode before) {
            return before instanceof ObjectNode existing
                    ? existing
                    : JsonNodeFactory.instance.objectNode().put("Name", input);
        }
    }

    /** {@code steppe namespace delete} */
    @Command(name = "delete", description = "Deletes a namespace that nothing is in.")
    static final class Delete extends RemoteCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
        private String name = "";

        Delete() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            existing(agent, name);
            agent.delete(pathOf(name));
            print(root -> root.put("name", name), text -> text.line("namespace " + name + " deleted"));
            return 0;
        }
    }
}
