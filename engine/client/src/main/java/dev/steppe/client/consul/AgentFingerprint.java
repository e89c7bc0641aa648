package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The node attributes that describe the Consul agent. The registrar's thread refreshes them; any thread reads. */
final class AgentFingerprint {
    private static final String NAME = "unique.consul.name";
    /** An agent that restarts or is busy misses one. */
    private static final int MISSES_MAX = 2;

    private static final long FIRST_MAX_MS = 2_000;

    private final ConsulApi api;
    private final Runnable changed;
    private final CountDownLatch first = new CountDownLatch(1);
    private volatile Map<String, String> attributes = Map.of();
    private int missCount;

    AgentFingerprint(ConsulApi api, Runnable changed) {
        this.api = api;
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
            boolean unused = first.await(FIRST_MAX_MS, TimeUnit.MILLISECONDS);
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
                attributes = found;
                changed.run();
            }
            first.countDown();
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
