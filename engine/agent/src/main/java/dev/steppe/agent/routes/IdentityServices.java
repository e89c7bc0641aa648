package dev.steppe.agent.routes;

import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.agent.identity.IdentityService;
import dev.steppe.agent.state.Region;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The identity service of each region of which a server runs in this process. Any thread. */
public final class IdentityServices implements AutoCloseable {
    /** Look-up only. */
    private final Map<String, IdentityService> byRegion = new HashMap<>();

    /** Connects the services to their servers; {@code timer} starts the rotation of keys. */
    public IdentityServices(
            List<Region> regions, IdentityConfig config, LongSupplier wallClock, ScheduledExecutorService timer) {
        for (Region region : regions) {
            if (region.access().isServer()) {
                IdentityService service = new IdentityService(region, config, wallClock);
                byRegion.put(region.name(), service);
                region.access().issueIdentities(service);
                long periodMs = config.gcIntervalMs();
                ScheduledFuture<?> _ =
                        timer.scheduleWithFixedDelay(service::maintainKeys, periodMs, periodMs, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** The service of a region whose server runs here. */
    public IdentityService of(Region region) {
        return Objects.requireNonNull(byRegion.get(region.name()));
    }

    @Override
    public void close() {
        byRegion.values().forEach(IdentityService::close);
    }
}
