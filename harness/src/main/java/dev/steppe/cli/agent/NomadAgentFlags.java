package dev.steppe.cli.agent;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The flags of {@code nomad agent}; each stands for a setting of the configuration. */
final class NomadAgentFlags {
    private static final String ACL_ENABLED = "acl.enabled";

    private final Map<String, String> settings = new LinkedHashMap<>();

    /** The settings that the flags stand for, by their paths. */
    Map<String, String> settings() {
        return settings;
    }

    boolean hasAcls() {
        return Boolean.parseBoolean(settings.get(ACL_ENABLED));
    }

    /** Whether a development agent can honour all the flags. */
    boolean fitDev() {
        return settings.keySet().stream().allMatch(ACL_ENABLED::equals);
    }

    @Option(names = "-server", description = "Sets server.enabled.")
    void server(boolean isEnabled) {
        settings.put("server.enabled", Boolean.toString(isEnabled));
    }

    @Option(names = "-client", description = "Sets client.enabled.")
    void client(boolean isEnabled) {
        settings.put("client.enabled", Boolean.toString(isEnabled));
    }

    @Option(
            names = {"-acl-enabled", "--acl-enabled"},
            description = "Sets acl.enabled; also with --dev.")
    void aclEnabled(boolean isEnabled) {
        settings.put(ACL_ENABLED, Boolean.toString(isEnabled));
    }

    @Option(names = "-data-dir", paramLabel = "DIR", description = "Sets data_dir.")
    void dataDirectory(String directory) {
        settings.put("data_dir", directory);
    }

    @Option(names = "-bind", paramLabel = "ADDRESS", description = "Sets bind_addr.")
    void bind(String address) {
        settings.put("bind_addr", address);
    }

    @Option(names = "-region", paramLabel = "NAME", description = "Sets region.")
    void region(String name) {
        settings.put("region", name);
    }

    @Option(names = "-dc", paramLabel = "NAME", description = "Sets datacenter.")
    void datacenter(String name) {
        settings.put("datacenter", name);
    }

    @Option(names = "-node", paramLabel = "NAME", description = "Sets name.")
    void node(String name) {
        settings.put("name", name);
    }

    @Option(names = "-log-level", paramLabel = "LEVEL", description = "Sets log_level.")
    void logLevel(String level) {
        settings.put("log_level", level);
    }

    @Option(names = "-bootstrap-expect", paramLabel = "N", description = "Sets server.bootstrap_expect.")
    void bootstrapExpect(String count) {
        settings.put("server.bootstrap_expect", count);
    }

    @Option(names = "-node-class", paramLabel = "NAME", description = "Sets client.node_class.")
    void nodeClass(String name) {
        settings.put("client.node_class", name);
    }

    @Option(names = "-node-pool", paramLabel = "NAME", description = "Sets client.node_pool.")
    void nodePool(String name) {
        settings.put("client.node_pool", name);
    }

    @Option(names = "-network-interface", paramLabel = "NAME", description = "Sets client.network_interface.")
    void networkInterface(String name) {
        settings.put("client.network_interface", name);
    }

    @Option(
            names = "-preferred-address-family",
            paramLabel = "FAMILY",
            description = "Sets client.preferred_address_family.")
    void addressFamily(String family) {
        settings.put("client.preferred_address_family", family);
    }

    @Option(names = "-servers", paramLabel = "HOST", split = ",", description = "Sets client.servers.")
    void servers(List<String> addresses) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        addresses.forEach(list::add);
        if (!list.isEmpty()) {
            settings.put("client.servers", list.toString());
        }
    }

    @Option(names = "-meta", paramLabel = "KEY=VALUE", description = "Adds to client.meta.")
    void meta(Map<String, String> entries) {
        ObjectNode map = JsonNodeFactory.instance.objectNode();
        entries.forEach(map::put);
        if (!map.isEmpty()) {
            settings.put("client.meta", map.toString());
        }
    }
}
