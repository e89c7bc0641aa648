package dev.steppe.client.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The definition of a network, which CNI calls a network configuration list.
 *
 * @param version of the CNI specification in which the plugins are addressed
 * @param plugins the configuration of each, in the order in which they add a namespace
 */
record CniNetwork(String name, String version, List<JsonNode> plugins) {
    /** No plugin connects the namespace. */
    static final CniNetwork NONE = new CniNetwork("none", "", List.of());

    /** The chain that the plugin {@code firewall} consults before its own rules. */
    static final String ADMIN_CHAIN = "STEPPE-ADMIN";

    CniNetwork {
        plugins = List.copyOf(plugins);
    }

    /** The network of the mode {@code bridge}. */
    static CniNetwork bridge(NetworkConfig config) throws IOException {
        // Leases are shared by all clients of a machine that use the bridge, and end with a reboot as namespaces do.
        String plugins = """
                [{"type": "bridge", "bridge": "%s", "isGateway": true, "forceAddress": true, "ipMasq": true,
                  "hairpinMode": %s, "ipam": {"type": "host-local", "dataDir": "/run/cni",
                    "ranges": [[{"subnet": "%s"}]], "routes": [{"dst": "0.0.0.0/0"}]}},
                 {"type": "firewall", "backend": "iptables", "iptablesAdminChainName": "%s"},
                 {"type": "portmap", "capabilities": {"portMappings": true}, "snat": true}]
                """.formatted(config.bridgeName(), config.isHairpin(), config.bridgeSubnet(), ADMIN_CHAIN);
        return new CniNetwork(config.bridgeName(), "0.4.0", items(Jackson.MAPPER.readTree(plugins)));
    }

    /**
     * The networks that the files of a directory define, by name; of two with one name, that of the first file.
     *
     * @param problems receives a message for each file that defines none
     */
    static SortedMap<String, CniNetwork> definedIn(Path directory, Consumer<String> problems) {
        SortedMap<String, CniNetwork> networks = new TreeMap<>();
        if (!Files.isDirectory(directory)) {
            return networks;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(CniNetwork::isDefinition).sorted().toList()) {
                try {
                    CniNetwork network = read(file);
                    networks.putIfAbsent(network.name(), network);
                } catch (JsonProcessingException e) {
                    problems.accept(file + " is not JSON: " + e.getOriginalMessage());
                } catch (IOException e) {
                    problems.accept(file + " defines no network: " + e.getMessage());
                }
            }
        } catch (IOException e) {
            problems.accept(directory + " cannot be read: " + e);
        }
        return networks;
    }

    private static boolean isDefinition(Path file) {
        return Stream.of(".conflist", ".conf", ".json").anyMatch(file.toString()::endsWith);
    }

    private static CniNetwork read(Path file) throws IOException {
        JsonNode root = Jackson.MAPPER.readTree(Files.readAllBytes(file));
        List<JsonNode> plugins = root.has("plugins") ? items(root.path("plugins")) : List.of(root);
        String name = root.path("name").asText();
        if (name.isEmpty()
                || plugins.isEmpty()
                || plugins.stream().anyMatch(plugin -> type(plugin).isEmpty())) {
            throw new IOException("it needs a \"name\", and \"plugins\" of which each has a \"type\"");
        }
        return new CniNetwork(name, root.path("cniVersion").asText(), plugins);
    }

    private static List<JsonNode> items(JsonNode array) {
        List<JsonNode> items = new ArrayList<>();
        array.forEach(items::add);
        return items;
    }

    /** The name of a plugin's program. */
    static String type(JsonNode plugin) {
        return plugin.path("type").asText();
    }

    /** The programs that its plugins need, also for addresses, and that none of the directories has. */
    List<String> missingPrograms(List<Path> pluginPath) {
        return plugins.stream()
                .flatMap(plugin -> Stream.of(type(plugin), type(plugin.path("ipam"))))
                .filter(program -> !program.isEmpty()
                        && NetworkPrograms.find(program, pluginPath).isEmpty())
                .distinct()
                .toList();
    }

    /** The same network with other plugins. */
    CniNetwork with(List<JsonNode> otherPlugins) {
        return new CniNetwork(name, version, otherPlugins);
    }
}
