package dev.steppe.agent.routes;

import dev.steppe.access.RightsCache;
import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Caller;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Region;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.Rights;
import dev.steppe.state.StateView;
import java.util.function.LongSupplier;

/** Finds the rights of requests. Any thread. */
final class TokenCheck implements Caller.Resolver {
    private final AclConfig config;
    private final LongSupplier wallClock;
    private final RightsCache cache = new RightsCache();

    TokenCheck(AclConfig config, LongSupplier wallClock) {
        this.config = config;
        this.wallClock = wallClock;
    }

    /** The rights of {@code secret} in the region. A client has no tables, so it knows no token. */
    @Override
    public Rights rights(Region region, String secret) {
        if (!region.access().isServer()) {
            return config.isEnforced(false) ? Rights.UNKNOWN : Rights.DISABLED;
        }
        StateView view = region.access().view();
        return config.isEnforced(AclTables.marker(view) != null)
                ? cache.resolve(secret, view, wallClock.getAsLong())
                : Rights.DISABLED;
    }

    /** The sender of a request to {@code route}; {@link Call#authorize} decides whether it may proceed. */
    Caller caller(Route route, Region region, String secret) {
        return new Caller(secret, rights(region, secret), route.rule(), this);
    }
}
