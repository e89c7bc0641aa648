package dev.steppe.agent.dev;

import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import java.util.ArrayList;
import java.util.List;

/** The HTTP API and the web page of a federation in this process, on one port. Opened and closed by one thread. */
public final class FederationApi implements AutoCloseable {
    private final ApiServer server;
    private final String address;

    /** Serves each region through its current leader. {@code port} 0 stands for any free one. */
    public FederationApi(Federation federation, FederationConfig config, ServerWorld world, int port)
            throws OperatingFault {
        VariableKeys keys = VariableKeys.own(config.directory().resolve(VariableKeys.FILE_NAME));
        List<RegionAccess> accesses = new ArrayList<>();
        for (String region : config.regions()) {
            RegionServer leader =
                    federation.leader(region).orElse(federation.servers(region).get(0));
            accesses.add(new ServerAccess(
                    region,
                    leader,
                    listener -> federation.follow(region, leader.status().memberId(), listener),
                    List.of(),
                    RegionAccess.Places.NONE,
                    keys));
        }
        server = new ApiServer(accesses, world.wallClock()::time);
        try {
            address = server.listen(config.regions().get(0), port);
        } catch (OperatingFault fault) {
            server.close();
            throw fault;
        }
    }

    /** Without a path. */
    public String address() {
        return address;
    }

    @Override
    public void close() {
        server.close();
    }
}
