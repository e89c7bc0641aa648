package dev.steppe.agent.dev;

import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.process.ViewRelay;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The HTTP API and the web page of a federation in this process. As among agents, every server has the API, and
 * forwards what only the leader knows. So one address serves all regions, whichever servers lead. Opened and closed by
 * one thread.
 */
public final class FederationApi implements AutoCloseable {
    private final List<ApiServer> servers = new ArrayList<>();
    private final String address;

    /** {@code port} is that of {@link #address}; 0 stands for any free one. */
    public FederationApi(Federation federation, FederationConfig config, ServerWorld world, int port)
            throws OperatingFault {
        VariableKeys keys = VariableKeys.own(config.directory().resolve(VariableKeys.FILE_NAME));
        try {
            address = serve(federation, config, world, keys, port);
            while (servers.size() < config.serverCount()) {
                serve(federation, config, world, keys, 0);
            }
        } catch (OperatingFault | RuntimeException fault) {
            close();
            throw fault;
        }
    }

    /** Serves the next server of every region on one port, and returns its address. */
    private String serve(Federation federation, FederationConfig config, ServerWorld world, VariableKeys keys, int port)
            throws OperatingFault {
        AtomicReference<RegionAccess.Places> places = new AtomicReference<>(RegionAccess.Places.NONE);
        List<RegionAccess> accesses = new ArrayList<>();
        for (String region : config.regions()) {
            RegionServer server = federation.servers(region).get(servers.size());
            ViewRelay views = ViewRelay.ofRunning(
                    region,
                    server,
                    listener -> federation.follow(region, server.status().memberId(), listener));
            accesses.add(new ServerAccess(region, server, views, List.of(), places::get, keys));
        }
        ApiServer api = new ApiServer(accesses, world.wallClock()::time);
        servers.add(api);
        String own = api.listen(config.regions().get(0), port);
        places.set(new RegionAccess.Places(URI.create(own).getAuthority(), Collections.emptySortedMap()));
        return own;
    }

    /** Without a path. */
    public String address() {
        return address;
    }

    @Override
    public void close() {
        servers.forEach(ApiServer::close);
    }
}
