package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The node attributes that describe the Consul agent. The latest ones are stored for a client that starts during an
 * outage. The registrar's thread refreshes them; any thread reads.
 */
final class AgentFingerprint {
    private static final System.Logger LOG = System.getLogger(AgentFingerprint.class.getName());
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int VERSION = 1;
    private static final String NAME = "unique.consul.name";
    /** An agent that restarts or is busy misses one. */
    private static final int MISSES_MAX = 2;

    private static final long FIRST_MAX_MS = 2_000;

    private final ConsulApi api;
    private final Path file;
    private final Runnable changed;
    private final CountDownLatch first = new CountDownLatch(1);
    private volatile Map<String, String> attributes = Map.of();
    private int missCount;

    AgentFingerprint(ConsulApi api, Path file, Runnable changed) {
        this.api = api;
        this.file = file;
        this.changed = changed;
    }

    Map<String, String> attributes() {
        return attributes;
    }

    /** The agent's name in Consul; empty while it is unknown. */
    String nodeName() {
        return attributes.getOrDefault(NAME, "");
    }

    /** Waits a little for the first {@link #refresh}: a restarted client should not announce that Consul is gone. */
    void awaitFirst() {
        try {
            var _ = first.await(FIRST_MAX_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Asks the agent. A token that may not read the agent gets no attributes, and may still register services. */
    void refresh() throws IOException, InterruptedException {
        Map<String, String> found = Map.of();
        try {
            ConsulApi.Response response = api.call(HttpMethod.GET, "agent/self", null);
            found = response.isOk() ? of(response.json().path("Config")) : found;
        } finally {
            missCount = found.isEmpty() ? Math.min(MISSES_MAX, missCount + 1) : 0;
            if (!found.equals(attributes) && (!found.isEmpty() || missCount == MISSES_MAX)) {
                if (!found.isEmpty()) {
                    store(found);
                }
                attributes = found;
                changed.run();
            }
            first.countDown();
        }
    }

    /** The stored attributes; empty if the file is missing or damaged. */
    Map<String, String> load() {
        Map<String, String> stored = new TreeMap<>();
        try {
            JsonNode content = JSON.readTree(Files.readAllBytes(file));
            if (content.path("version").asInt() == VERSION) {
                content.path("attributes").forEachEntry((name, value) -> stored.put(name, value.asText()));
            }
        } catch (NoSuchFileException none) {
            return Map.of();
        } catch (IOException fault) {
            LOG.log(Level.WARNING, "{0} is ignored: {1}", file, fault);
        }
        return Collections.unmodifiableMap(stored);
    }

    private void store(Map<String, String> found) {
        ObjectNode content = JSON.createObjectNode().put("version", VERSION);
        found.forEach(content.putObject("attributes")::put);
        try {
            Path fresh = Files.write(file.resolveSibling(file.getFileName() + ".new"), JSON.writeValueAsBytes(content));
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException fault) {
            LOG.log(Level.WARNING, "{0} cannot be written: {1}", file, fault);
        }
    }

    private static Map<String, String> of(JsonNode config) {
        String version = config.path("Version").asText();
        if (version.isEmpty()) {
            return Map.of();
        }
        Map<String, String> found = new TreeMap<>();
        found.put("consul.version", version);
        found.put("consul.sku", version.contains("+ent") ? "ent" : "oss");
        found.put("consul.revision", config.path("Revision").asText());
        found.put("consul.datacenter", config.path("Datacenter").asText());
        found.put("consul.server", config.path("Server").asText());
        found.put(NAME, config.path("NodeName").asText());
        found.values().removeIf(String::isEmpty);
        return Collections.unmodifiableMap(found);
    }
}
