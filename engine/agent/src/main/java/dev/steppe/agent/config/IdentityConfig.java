package dev.steppe.agent.config;

import dev.steppe.jobspec.TaskIdentity;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * How a server issues workload identities.
 *
 * @param issuer the claim {@code iss}, and the URL under which others find the public keys; empty = none
 * @param vault the identity of a task that has a {@code vault} block and declares none for it
 * @param rotationThresholdMs how long a key signs; its successor is published after half of that
 * @param gcThresholdMs how long a replaced key stays at least
 * @param gcIntervalMs between two inspections of the keys
 */
public record IdentityConfig(
        String issuer, VaultIdentity vault, long rotationThresholdMs, long gcThresholdMs, long gcIntervalMs) {
    /** Without any of the settings. */
    public static final IdentityConfig DEFAULT = new IdentityConfig(
            "",
            new VaultIdentity(List.of("vault.io"), TimeUnit.HOURS.toMillis(1), Collections.emptySortedMap()),
            TimeUnit.DAYS.toMillis(30),
            TimeUnit.HOURS.toMillis(1),
            TimeUnit.MINUTES.toMillis(10));

    private static final long PERIOD_MIN_MS = 100;

    /**
     * The block {@code vault.default_identity}.
     *
     * @param ttlMs 0 = its tokens do not expire
     * @param extraClaims their values may have targets such as <code>${job.id}</code>
     */
    public record VaultIdentity(List<String> audience, long ttlMs, SortedMap<String, String> extraClaims) {}

    static IdentityConfig read(ConfigSection server, ConfigSection vaultIdentity) {
        String issuer = server.text("oidc_issuer", "");
        if (!issuer.isEmpty() && !isIssuer(issuer)) {
            server.problem("oidc_issuer", "must be a URL without a query, such as https://steppe.example.com:4646");
        }
        return new IdentityConfig(
                issuer,
                vault(vaultIdentity),
                periodMs(server, "root_key_rotation_threshold", DEFAULT.rotationThresholdMs),
                periodMs(server, "root_key_gc_threshold", DEFAULT.gcThresholdMs),
                periodMs(server, "root_key_gc_interval", DEFAULT.gcIntervalMs));
    }

    private static long periodMs(ConfigSection server, String name, long whenAbsentMs) {
        long periodMs = server.timeMs(name, whenAbsentMs);
        if (periodMs < PERIOD_MIN_MS) {
            server.problem(name, "must be at least " + PERIOD_MIN_MS + "ms");
        }
        return periodMs;
    }

    private static VaultIdentity vault(ConfigSection section) {
        List<String> audience = section.texts("aud");
        long ttlMs = section.timeMs("ttl", DEFAULT.vault.ttlMs());
        if (ttlMs > 0 && ttlMs < TaskIdentity.TTL_MIN_MS) {
            section.problem("ttl", "is too short to log in with the token: write at least 2s");
        }
        for (String name : List.of("env", "file")) {
            if (section.flag(name, false)) {
                section.warn(name, "is ignored: a task gets this token from an identity block named vault_default");
            }
        }
        return new VaultIdentity(
                audience.isEmpty() ? DEFAULT.vault.audience() : audience, ttlMs, section.mergedMap("extra_claims"));
    }

    private static boolean isIssuer(String text) {
        try {
            URI uri = new URI(text);
            return ("https".equals(uri.getScheme()) || "http".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }
}
