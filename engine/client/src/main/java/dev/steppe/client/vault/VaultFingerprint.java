package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.TaskVault;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The attributes that Vault gives a node. They outlast an outage and a restart of the client: a constraint on them must
 * not stop a running task. Owned by the provider's thread.
 */
final class VaultFingerprint {
    private static final System.Logger LOG = System.getLogger(VaultFingerprint.class.getName());
    private static final long INTERVAL_MS = 5 * 60_000;
    private static final int VALUE_MAX_CHARS = 256;

    private final VaultParts parts;
    private final Runnable changed;
    private final Steps steps;
    private volatile Map<String, String> attributes;
    private String problem = "";

    VaultFingerprint(VaultParts parts, Runnable changed) {
        this.parts = parts;
        this.changed = changed;
        steps = new Steps(parts.thread());
        SortedMap<String, String> known = parts.files().loadAttributes();
        known.put(TaskVault.ATTRIBUTE, "true");
        attributes = Collections.unmodifiableMap(known);
    }

    /** Any thread. */
    Map<String, String> attributes() {
        return attributes;
    }

    /** Asks Vault now, and from time to time. */
    void request() {
        steps.await(parts.connections().send(VaultRequest.get("sys/health")), response -> {
            // A standby or a sealed Vault describes itself with another status than 200.
            if (response.body().hasNonNull("sealed")) {
                update(response.body());
                steps.after(INTERVAL_MS, this::request);
            } else {
                if (!response.toString().equals(problem)) {
                    LOG.log(Level.WARNING, "the health of Vault is unknown: {0}", response);
                }
                problem = response.toString();
                steps.retry(this::request);
            }
        });
    }

    private void update(JsonNode health) {
        problem = "";
        SortedMap<String, String> next = new TreeMap<>(attributes);
        next.put("vault.accessible", "true");
        for (String field : List.of("version", "cluster_id", "cluster_name")) {
            String value = health.path(field).asText("");
            if (!value.isEmpty() && value.length() <= VALUE_MAX_CHARS) {
                next.put("vault." + field, value);
            }
        }
        if (!next.equals(attributes)) {
            attributes = Collections.unmodifiableMap(next);
            parts.files().storeAttributes(next);
            changed.run();
        }
    }
}
