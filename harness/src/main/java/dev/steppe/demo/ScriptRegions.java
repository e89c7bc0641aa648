package dev.steppe.demo;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.cluster.RegionClocks;
import dev.steppe.cluster.RegionFaults;
import dev.steppe.cluster.RegionPaths;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerWorld;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;

/**
 * The regions of a script, with real servers, and the faults that they meet. Owned by the thread that runs the script.
 */
final class ScriptRegions implements AutoCloseable {
    private static final long TIMEOUT_MS = 120_000;
    private static final long HEARTBEAT_MS = 20_000;
    private static final long LEADER_POLL_NS = 10_000_000;
    private static final int LEADER_POLLS = 3_000;
    private static final String DATACENTER = "dc1";

    private final RolloutScript script;
    private final RolloutHistory history;
    private final RegionPaths paths;
    private final RegionClocks clocks;
    private final EpochClock wallClock;
    private final AgentHost relay;
    private final Federation federation;
    private final Map<String, ScriptedHealth> health = new TreeMap<>();
    private final AgentHost machines;
    private final Set<String> unavailable = new HashSet<>();

    ScriptRegions(
            RolloutScript script,
            Path directory,
            SortedMap<String, String> watcher,
            ServerWorld world,
            RolloutHistory history)
            throws OperatingFault {
        this.script = script;
        this.history = history;
        FederationConfig config = new FederationConfig(
                script.regions(),
                script.servers(),
                directory,
                RaftConfig.Timing.DEFAULT,
                new ServerConfig.Work(ThreadLayout.SHARED, IdleChoice.BACK_OFF, 1, HEARTBEAT_MS),
                watcher);
        paths = new RegionPaths();
        wallClock = world.wallClock();
        clocks = new RegionClocks(wallClock);
        federation = Federation.start(config, world, history::onView, new RegionFaults(paths, clocks));
        relay = AgentHost.start("paths", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), List.of(paths));
        List<Agent> agents = new ArrayList<>();
        for (String region : script.regions()) {
            GatewayClient client = federation.client(region, "machines-" + region, TIMEOUT_MS);
            ScriptedHealth own = new ScriptedHealth(
                    client, region, nodes(region), world, version -> history.release(region, version));
            health.put(region, own);
            agents.add(client);
            agents.add(own.fleet());
        }
        machines = AgentHost.start("machines", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), agents);
    }

    private List<Node> nodes(String region) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < script.nodes(); i++) {
            nodes.add(DemoNodes.node(region, i, DATACENTER));
        }
        return nodes;
    }

    /** Whether the simulated clients and the connections between the regions still work. */
    boolean isRunning() {
        return machines.isRunning() && relay.isRunning();
    }

    /** Whether the nodes of all regions are registered. */
    boolean isReady() {
        return health.values().stream().allMatch(ScriptedHealth::isRegistered);
    }

    ScriptedHealth health(String region) {
        ScriptedHealth known = health.get(region);
        if (known == null) {
            throw Invariant.broken("a script names a region that it does not have", region);
        }
        return known;
    }

    /** The first region that an operator can reach and that reaches others; the first one if there is none. */
    String reachable() {
        return script.regions().stream()
                .filter(region -> !unavailable.contains(region))
                .findFirst()
                .orElse(script.regions().get(0));
    }

    /** Sends a request to the leader of {@code region}. */
    CompletableFuture<Answer> request(String region, LongFunction<Ask> request) throws OperatingFault {
        for (RegionServer server : federation.servers(region)) {
            if (server.isRunning()) {
                return server.request(request);
            }
        }
        throw new OperatingFault("region " + region + " is down and answers nothing: bring it up first");
    }

    /** Most requests of the registration that a region answered before it was started. */
    int registrationRequests(String rolloutId) {
        int most = 0;
        for (String region : script.regions()) {
            for (RegionServer server : federation.servers(region)) {
                for (String other : script.regions()) {
                    most = Math.max(most, server.registrationRoundTrips(rolloutId, other));
                }
            }
        }
        return most;
    }

    /** Ends the connections of a region with the others. */
    void cut(String region) {
        unavailable.add(region);
        paths.cut(region);
    }

    void join(String region) {
        unavailable.remove(region);
        paths.join(region);
    }

    /** Stops all servers of a region. */
    void stop(String region) {
        unavailable.add(region);
        federation.servers(region).forEach(RegionServer::close);
        history.setDown(region, true);
    }

    /** The time on the clock of an operator, which nobody sets. */
    long wallMs() {
        return wallClock.time();
    }

    /** Sets the wall clock of the server that leads a region forward, or back if {@code byMs} is negative. */
    void setClock(String region, long byMs) throws OperatingFault {
        clocks.set(region, leader(region).status().memberId(), byMs);
    }

    /** Stops the server that leads a region; the others elect a new leader. */
    void stopLeader(String region) throws OperatingFault {
        leader(region).close();
    }

    /** The server that leads a region, as soon as there is one. */
    private RegionServer leader(String region) throws OperatingFault {
        for (int i = 0; i < LEADER_POLLS; i++) {
            Optional<RegionServer> leader = federation.leader(region).filter(RegionServer::isRunning);
            if (leader.isPresent()) {
                return leader.get();
            }
            LockSupport.parkNanos(LEADER_POLL_NS);
        }
        throw new OperatingFault("region " + region + " has no leader: bring servers up first");
    }

    /** Starts all stopped servers of a region with the data that they had. */
    void start(String region) throws OperatingFault {
        List<RegionServer> servers = federation.servers(region);
        for (int i = 0; i < servers.size(); i++) {
            if (!servers.get(i).isRunning()) {
                federation.reopen(region, i + 1);
            }
        }
        unavailable.remove(region);
        history.setDown(region, false);
    }

    @Override
    public void close() {
        machines.close();
        federation.close();
        relay.close();
    }
}
