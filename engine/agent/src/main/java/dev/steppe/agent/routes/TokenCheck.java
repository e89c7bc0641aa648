package dev.steppe.agent.routes;

import dev.steppe.access.RightsCache;
import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.routing.Caller;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Region;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.Rights;
import dev.steppe.state.StateView;
import java.util.Set;
import java.util.function.LongSupplier;

/** Finds the rights of requests, and refuses those that may not reach their route. Any thread. */
final class TokenCheck {
    private static final Set<String> OPEN =
            Set.of("/v1/agent/health", "/v1/metrics", "/v1/regions", "/v1/status/leader", "/v1/status/peers");

    private final AclConfig config;
    private final LongSupplier wallClock;
    private final RightsCache cache = new RightsCache();

    TokenCheck(AclConfig config, LongSupplier wallClock) {
        this.config = config;
        this.wallClock = wallClock;
    }

    /** The rights of {@code secret} in the region. A client has no tables, so it knows no token. */
    Rights rights(Region region, String secret) {
        if (!region.access().isServer()) {
            return config.isEnforced(false) ? Rights.UNKNOWN : Rights.DISABLED;
        }
        StateView view = region.access().view();
        return config.isEnforced(AclTables.marker(view) != null)
                ? cache.resolve(secret, view, wallClock.getAsLong())
                : Rights.DISABLED;
    }

    /** The routes of ACLs check the rights themselves; all others that are not open need a management token. */
    Caller admit(Route route, Region region, String secret) {
        Rights rights = rights(region, secret);
        AclRequests.require(
                rights.isManagement() || route.path().startsWith("/v1/acl/") || OPEN.contains(route.path()));
        return new Caller(secret, rights);
    }
}
