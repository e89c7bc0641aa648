package dev.steppe.agent.dev;

import dev.steppe.agent.config.EventConfig;
import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.process.ViewRelay;
import dev.steppe.agent.routes.ApiOptions;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.TaskVariableReader;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.cluster.SimulatedFleet;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * A development agent: one server and simulated nodes for each region, and the HTTP API, all in this process. Started
 * and closed by one thread.
 */
public final class DevAgent implements AutoCloseable {
    private static final long TIMEOUT_MS = 60_000;
    private static final long POLL_NS = 2_000_000;
    private static final long SYNC_MS = 20;
    private static final long BEAT_MS = 2_000;

    private final Federation federation;
    private final ServerWorld world;
    private final Map<String, String> addresses = new LinkedHashMap<>();
    private final List<LocalClient> localClients = new CopyOnWriteArrayList<>();
    private @Nullable AgentHost nodes;
    private @Nullable ApiServer api;

    private DevAgent(Federation federation, ServerWorld world) {
        this.federation = federation;
        this.world = world;
    }

    /** Starts everything; returns when every region can take requests. */
    public static DevAgent start(DevOptions options, ServerWorld world) throws OperatingFault {
        return start(options, world, UnaryOperator.identity());
    }

    /** The same with simulated nodes that {@code variant} has changed, for instance to give them devices. */
    public static DevAgent start(DevOptions options, ServerWorld world, UnaryOperator<Node> variant)
            throws OperatingFault {
        FederationConfig config = FederationConfig.ofAgents(
                options.regions(), 1, options.directory(), options.expiry().work(ServerDefaults.planners()));
        Map<String, ViewRelay> relays = new HashMap<>(); // look-up only
        int bufferMb =
                Math.max(1, EventConfig.DEFAULT.bufferMb() / options.regions().size());
        for (String region : options.regions()) {
            relays.put(region, new ViewRelay(region, new EventConfig(true, bufferMb), world.wallClock()::time));
        }
        Function<String, ViewRelay> views = region -> Objects.requireNonNull(relays.get(region));
        DevAgent agent = new DevAgent(
                Federation.start(
                        config,
                        options.expiry().tuning(),
                        world.with(new TaskVariableReader(keys(options))).withDeclaredNamespaces(),
                        (region, view) -> views.apply(region).onView(view)),
                world);
        try {
            agent.open(options, views, variant);
            return agent;
        } catch (OperatingFault | RuntimeException fault) {
            agent.close();
            throw fault;
        }
    }

    /** All regions have the same. */
    private static VariableKeys keys(DevOptions options) {
        return VariableKeys.own(options.directory().resolve(VariableKeys.FILE_NAME));
    }

    private void open(DevOptions options, Function<String, ViewRelay> views, UnaryOperator<Node> variant)
            throws OperatingFault {
        long beatMs = Math.min(BEAT_MS, options.expiry().heartbeats().ttlMinMs() / 2);
        List<Agent> clients = new ArrayList<>();
        List<SimulatedFleet> fleets = new ArrayList<>();
        List<RegionAccess> regions = new ArrayList<>();
        for (String region : options.regions()) {
            RegionServer server = federation.servers(region).get(0);
            regions.add(new ServerAccess(
                    region, server, views.apply(region), localClients, () -> RegionAccess.Places.NONE, keys(options)));
            GatewayClient client = federation.client(region, "nodes-" + region, TIMEOUT_MS);
            clients.add(client);
            if (options.nodeCount() > 0) {
                SimulatedFleet fleet = new SimulatedFleet(
                        client,
                        region,
                        SimulatedNodes.of(region, options.nodeCount()).stream()
                                .map(variant)
                                .toList(),
                        new SimulatedFleet.Pace(SYNC_MS, beatMs),
                        world,
                        assignment -> SimulatedNodes.behaviour(assignment, server.view()));
                fleets.add(fleet);
                clients.add(fleet);
            }
            if (options.hasClient()) {
                LocalClient local = new LocalClient(region, localClients.size(), options, client, world.clock());
                localClients.add(local);
                clients.add(local.session());
            }
        }
        AgentHost started =
                AgentHost.start("nodes", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), clients);
        nodes = started;
        awaitNodes(regions, fleets, started);
        ApiServer server = new ApiServer(
                regions, world.wallClock()::time, options.hasAcls() ? ApiOptions.WITH_ACLS : ApiOptions.DEFAULT);
        api = server;
        for (int i = 0; i < localClients.size(); i++) {
            localClients.get(i).serveTasks(server.taskApi(options.regions().get(i)));
        }
        int port = options.httpPort();
        for (String region : options.regions()) {
            addresses.put(region, server.listen(region, port));
            port += port == 0 ? 0 : 1;
        }
    }

    private void awaitNodes(List<RegionAccess> regions, List<SimulatedFleet> fleets, AgentHost started)
            throws OperatingFault {
        long startNs = world.clock().nanoTime();
        while (!fleets.stream().allMatch(SimulatedFleet::isRegistered)
                || !regions.stream().allMatch(DevAgent::isLed)
                || !localClients.stream().allMatch(client -> client.session().isRegistered())) {
            long passedMs = TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - startNs);
            if (!started.isRunning() || passedMs > TIMEOUT_MS) {
                throw new OperatingFault("the nodes did not register within " + TIMEOUT_MS / 1_000
                        + " s: run the agent with fewer --nodes, or on a quieter machine");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean isLed(RegionAccess region) {
        return region.status().role() == RaftStatus.Role.LEADER;
    }

    /** The HTTP address of each region, in the order of the options. */
    public Map<String, String> addresses() {
        return Collections.unmodifiableMap(addresses);
    }

    /** Ends the API, the tasks, the nodes and the servers, in this order. */
    @Override
    public void close() {
        if (api != null) {
            api.close();
        }
        localClients.forEach(LocalClient::close);
        if (nodes != null) {
            nodes.close();
        }
        federation.close();
    }
}
