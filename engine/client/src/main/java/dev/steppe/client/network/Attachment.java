package dev.steppe.client.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * The namespace of one allocation, and its connection by the plugins of a network. Each plugin is recorded before it
 * runs, with all that its removal needs. So a later client can undo whatever was begun, also after the definition of
 * the network has changed. Used by one thread at a time.
 */
final class Attachment {
    static final String INTERFACE = "eth0";

    private final Path directory;
    private final List<Path> pluginPath;
    private final NetworkNamespace namespace;

    /**
     * The record on disk, as JSON; fields may be added.
     *
     * @param network with the plugins that may have added something
     * @param result of the last plugin that has succeeded; JSON's null before the first
     * @param isComplete whether all plugins have succeeded, and none has begun to remove
     */
    record State(NetworkRequest request, CniNetwork network, JsonNode result, boolean isComplete) {}

    Attachment(Path directory, List<Path> pluginPath) {
        this.directory = directory;
        this.pluginPath = pluginPath;
        namespace = new NetworkNamespace(directory.resolve("namespace"));
    }

    Path namespaceFile() {
        return namespace.file();
    }

    NetworkPrograms programs() {
        return new NetworkPrograms(directory);
    }

    /** The state, if the attachment is complete and its namespace still exists. */
    Optional<State> intact() throws IOException {
        return namespace.exists() ? load().filter(State::isComplete) : Optional.empty();
    }

    /** Creates the namespace and runs the plugins. After a failure, {@link #remove} undoes what they have done. */
    State add(NetworkRequest request, CniNetwork network) throws IOException {
        Files.createDirectories(directory);
        namespace.create();
        JsonNode result = NullNode.getInstance();
        List<JsonNode> plugins = network.plugins();
        for (int i = 0; i < plugins.size(); i++) {
            State begun = save(new State(request, network.with(plugins.subList(0, i + 1)), result, false));
            String output = call("ADD", plugins.get(i), begun);
            try {
                result = output.isEmpty() ? result : Jackson.MAPPER.readTree(output);
            } catch (JsonProcessingException e) {
                throw new IOException(
                        "the CNI plugin " + CniNetwork.type(plugins.get(i)) + " returned no JSON: " + output, e);
            }
        }
        return new State(request, network, result, true);
    }

    /** Removes all that exists of it. Plugins that fail stay in the record, for another attempt. */
    void remove() throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        IOException failure = null;
        State state = load().orElse(null);
        if (state != null) {
            List<JsonNode> left = new ArrayList<>(state.network().plugins());
            save(new State(state.request(), state.network(), state.result(), false));
            for (int i = left.size() - 1; i >= 0; i--) {
                try {
                    call("DEL", left.get(i), state);
                    // Never again: the address may soon be another allocation's, and with it the rules that name it.
                    left.remove(i);
                    save(new State(state.request(), state.network().with(left), state.result(), false));
                } catch (InterruptedIOException e) {
                    throw e;
                } catch (IOException e) {
                    failure = e;
                }
            }
        }
        namespace.remove();
        if (failure != null) {
            throw failure;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    private String call(String command, JsonNode plugin, State state) throws IOException {
        String type = CniNetwork.type(plugin);
        Path program = NetworkPrograms.find(type, pluginPath)
                .orElseThrow(() ->
                        new IOException("the CNI plugin " + type + " is not in " + NetworkPrograms.joined(pluginPath)));
        StringJoiner args = new StringJoiner(";").add("IgnoreUnknown=true");
        state.request().args().forEach((name, value) -> args.add(name + "=" + value));
        Map<String, String> env = Map.of(
                "CNI_COMMAND",
                command,
                "CNI_CONTAINERID",
                state.request().publicId(),
                "CNI_NETNS",
                namespace.exists() ? namespace.file().toString() : "",
                "CNI_IFNAME",
                INTERFACE,
                "CNI_ARGS",
                args.toString(),
                "CNI_PATH",
                NetworkPrograms.joined(pluginPath));
        NetworkPrograms.Outcome outcome = programs()
                .run(List.of(program.toString()), env, input(plugin, state).toString());
        if (!outcome.isSuccess()) {
            throw new IOException("the CNI plugin " + type + " failed: " + complaint(outcome));
        }
        return outcome.output();
    }

    private static ObjectNode input(JsonNode plugin, State state) {
        ObjectNode input = plugin.deepCopy();
        input.put("name", state.network().name());
        input.put("cniVersion", state.network().version());
        if (!state.result().isNull()) {
            input.set("prevResult", state.result());
        }
        if (plugin.at("/capabilities/portMappings").asBoolean()) {
            ArrayNode mappings = input.putObject("runtimeConfig").putArray("portMappings");
            for (TaskLaunch.Port port : state.request().ports()) {
                for (String protocol : List.of("tcp", "udp")) {
                    mappings.addObject()
                            .put("hostIP", port.address()) // empty for all addresses
                            .put("hostPort", port.number())
                            .put("containerPort", port.to())
                            .put("protocol", protocol);
                }
            }
        }
        return input;
    }

    /** A plugin that fails by its own decision writes an error object; one that crashes writes anything. */
    private static String complaint(NetworkPrograms.Outcome outcome) {
        try {
            JsonNode error = Jackson.MAPPER.readTree(outcome.output());
            String message =
                    (error.path("msg").asText() + " " + error.path("details").asText()).strip();
            return message.isEmpty() ? outcome.errors() : message;
        } catch (JsonProcessingException e) {
            return outcome.output();
        }
    }

    private Optional<State> load() throws IOException {
        Path file = directory.resolve("state.json");
        return Files.notExists(file)
                ? Optional.empty()
                : Optional.of(Jackson.MAPPER.readValue(Files.readAllBytes(file), State.class));
    }

    /** Synchronous, since the leases of a plugin may outlast a power cut. */
    State save(State state) throws IOException {
        Path draft = directory.resolve("state.new");
        Files.deleteIfExists(draft);
        Files.write(
                draft,
                Jackson.MAPPER.writeValueAsBytes(state),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.DSYNC);
        Files.move(draft, directory.resolve("state.json"), StandardCopyOption.ATOMIC_MOVE);
        return state;
    }
}
