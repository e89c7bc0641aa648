package dev.steppe.agent.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code acl} block of an agent.
 *
 * @param tokenMinTtlMs the shortest life of a token that expires
 * @param tokenMaxTtlMs the longest life of a token that expires
 * @param resetFile with the reset index in it, it allows one more bootstrap; null = nothing does
 */
public record AclConfig(
        Mode mode,
        long tokenMinTtlMs,
        long tokenMaxTtlMs,
        @Nullable Path resetFile) {
    /** Without an {@code acl} block. */
    public static final AclConfig DEFAULT = new AclConfig(Mode.AS_REGION, 60_000, 86_400_000, null);

    /** Enabled, with the defaults of the other settings. */
    public static final AclConfig ENABLED = new AclConfig(Mode.ON, DEFAULT.tokenMinTtlMs, DEFAULT.tokenMaxTtlMs, null);

    /** The setting {@code enabled}. */
    public enum Mode {
        ON,
        OFF,
        /** Not set: on once the region has ACLs, so that an agent with a forgotten block is no way around them. */
        AS_REGION
    }

    /** Whether the agent checks tokens. */
    public boolean isEnforced(boolean regionHasAcls) {
        return mode == Mode.ON || (mode == Mode.AS_REGION && regionHasAcls);
    }

    static AclConfig read(ConfigSection section, Path directory) {
        boolean isOff = !section.flag("enabled", true);
        Mode mode = section.flag("enabled", false) ? Mode.ON : isOff ? Mode.OFF : Mode.AS_REGION;
        long minTtlMs = section.timeMs("token_min_expiration_ttl", DEFAULT.tokenMinTtlMs);
        long maxTtlMs = section.timeMs("token_max_expiration_ttl", DEFAULT.tokenMaxTtlMs);
        if (minTtlMs > maxTtlMs) {
            section.problem("token_min_expiration_ttl", "must not be above token_max_expiration_ttl");
        }
        for (String name : List.of("token_ttl", "policy_ttl", "role_ttl")) {
            section.ignore(name, "a change of a token, policy or role takes effect at once");
        }
        section.ignore("replication_token", "regions identify each other by their certificates");
        return new AclConfig(
                mode, minTtlMs, maxTtlMs, directory.resolve("server").resolve("acl-bootstrap-reset"));
    }
}
