package dev.steppe.cluster;

import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.server.EntryViewListener;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.server.ServerTuning;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One cluster per region in this process: real servers on loopback. As on separate machines, each server has an event
 * loop of its own for Raft; they share the loop for requests. Owned by the thread that starts and closes it;
 * {@link #leader} and the servers' own methods are thread-safe.
 */
public final class Federation implements AutoCloseable {
    private static final long FEDERATION_ID = 1;

    private final FederationConfig config;
    private final ServerTuning tuning;
    private final ServerWorld world;
    private final TcpLoops forwardLoops;
    /** By name. A loop outlives its server, which may be reopened. */
    private final Map<String, TcpLoops> raftLoops = new TreeMap<>();
    /** Clients have an event loop of their own, as on other machines. */
    private final TcpLoops clientLoops;

    private final List<RegionLane> lanes = new ArrayList<>();
    private final Map<String, List<RegionServer>> servers = new TreeMap<>();
    private final Map<String, List<ServerConfig>> configs = new TreeMap<>();
    private final BiConsumer<String, StateView> views;
    private final Map<String, List<Consumer<StateView>>> followers = new ConcurrentHashMap<>();
    private final @Nullable RegionFaults faults;
    private long nextClientId = 1;

    private Federation(
            FederationConfig config,
            ServerTuning tuning,
            ServerWorld world,
            BiConsumer<String, StateView> views,
            @Nullable RegionFaults faults) {
        this.faults = faults;
        this.config = config;
        this.tuning = tuning;
        this.world = world;
        this.views = views;
        forwardLoops = newLoops("forward");
        clientLoops = newLoops("client-links");
    }

    private TcpLoops newLoops(String name) {
        return new TcpLoops(name, world.clock(), world.entropy().get(), world.haltSwitch());
    }

    /**
     * Starts all servers of all regions. {@code views} receives each view that a server applied, with the server's
     * region.
     */
    public static Federation start(FederationConfig config, ServerWorld world, BiConsumer<String, StateView> views)
            throws OperatingFault {
        return start(config, world, views, null);
    }

    /** The same with {@code faults}, which the caller controls. */
    public static Federation start(
            FederationConfig config,
            ServerWorld world,
            BiConsumer<String, StateView> views,
            @Nullable RegionFaults faults)
            throws OperatingFault {
        return opened(new Federation(config, ServerTuning.NONE, world, views, faults));
    }

    /** Starts servers with the {@code tuning} of an agent. */
    public static Federation start(
            FederationConfig config, ServerTuning tuning, ServerWorld world, BiConsumer<String, StateView> views)
            throws OperatingFault {
        return opened(new Federation(config, tuning, world, views, null));
    }

    private static Federation opened(Federation federation) throws OperatingFault {
        try {
            federation.open();
            return federation;
        } catch (OperatingFault | RuntimeException fault) {
            federation.close();
            throw fault;
        }
    }

    private void open() throws OperatingFault {
        int count = config.serverCount();
        List<Integer> ports =
                PortReservations.reservePairs(2 * count * config.regions().size());
        for (int region = 0; region < config.regions().size(); region++) {
            List<ServerLane> lane = new ArrayList<>();
            for (int server = 0; server < count; server++) {
                lane.add(new ServerLane(server + 1, address(ports.get(2 * (region * count + server) + 1))));
            }
            lanes.add(new RegionLane(config.regions().get(region), lane));
        }
        for (int region = 0; region < config.regions().size(); region++) {
            List<Member> members = new ArrayList<>();
            for (int server = 0; server < count; server++) {
                members.add(new Member(server + 1, PortReservations.HOST, ports.get(2 * (region * count + server))));
            }
            openRegion(region, members);
        }
    }

    private void openRegion(int region, List<Member> members) throws OperatingFault {
        String name = config.regions().get(region);
        List<RegionServer> opened = new CopyOnWriteArrayList<>();
        List<ServerConfig> own = new ArrayList<>();
        List<RegionLane> reached = faults == null ? lanes : faults.paths().lanes(name, lanes);
        servers.put(name, opened);
        configs.put(name, own);
        for (Member member : members) {
            RaftConfig raft = new RaftConfig(
                    FEDERATION_ID + 1 + region, name, member.id(), members, config.timing(), config.limits());
            ServerLane lane = lanes.get(region).servers().get(member.id() - 1);
            ServerConfig server = new ServerConfig(
                    raft.with(ServerDefaults.OPTIONS),
                    config.directory().resolve(name + "-" + member.id()),
                    new ServerConfig.Lanes(FEDERATION_ID, lane.address(), reached),
                    config.work(),
                    config.watcher());
            own.add(server);
            opened.add(open(server));
        }
    }

    private RegionServer open(ServerConfig server) throws OperatingFault {
        String region = server.region();
        ServerWorld own = faults == null
                ? world
                : world.with(faults.clocks().of(region, server.raft().memberId()));
        TcpLoops raft = raftLoops.computeIfAbsent(region + "-" + server.raft().memberId() + "-raft", this::newLoops);
        ServerWorld.Network network =
                ServerWorld.Network.plaintextOnLoopback(raft, forwardLoops).withExclusiveRaftLoop();
        List<Consumer<StateView>> listeners = followers(region, server.raft().memberId());
        boolean isOfAgent = !tuning.equals(ServerTuning.NONE);
        return RegionServer.open(server, tuning, own.with(network, new EntryViewListener() {
            @Override
            public boolean needsEveryEntry() {
                return isOfAgent || !listeners.isEmpty();
            }

            @Override
            public void onView(StateView view) {
                views.accept(region, view);
                for (int i = 0; i < listeners.size(); i++) {
                    listeners.get(i).accept(view);
                }
            }
        }));
    }

    private List<Consumer<StateView>> followers(String region, int memberId) {
        return followers.computeIfAbsent(region + "-" + memberId, _ -> new CopyOnWriteArrayList<>());
    }

    /** Passes the views of one server to {@code listener} from now on, one for each command. Any thread. */
    public void follow(String region, int memberId, Consumer<StateView> listener) {
        followers(region, memberId).add(listener);
    }

    /** Reopens a closed server of {@code region} with its directory and addresses. Owner thread only. */
    public RegionServer reopen(String region, int memberId) throws OperatingFault {
        List<ServerConfig> own = configs.getOrDefault(region, List.of());
        RegionServer server = open(own.get(memberId - 1));
        servers.getOrDefault(region, List.of()).set(memberId - 1, server);
        return server;
    }

    private static String address(int port) {
        return PortReservations.HOST + ":" + port;
    }

    /** All servers of {@code region}, by member id. */
    public List<RegionServer> servers(String region) {
        return List.copyOf(servers.getOrDefault(region, List.of()));
    }

    /** The server that considers itself leader of {@code region}, in the highest term; empty if there is none. */
    public Optional<RegionServer> leader(String region) {
        Optional<RegionServer> leader = Optional.empty();
        long term = -1;
        for (RegionServer server : servers(region)) {
            RaftStatus status = server.status();
            if (status.role() == RaftStatus.Role.LEADER && status.term() > term) {
                term = status.term();
                leader = Optional.of(server);
            }
        }
        return leader;
    }

    /** One duty cycle of every server, for the invoked thread layout. Owner thread only. */
    public int doWork() {
        int workCount = 0;
        for (List<RegionServer> region : servers.values()) {
            for (RegionServer server : region) {
                workCount += server.doWork();
            }
        }
        return workCount;
    }

    /** A new client of {@code region}; the caller must run it as an agent. Owner thread only. */
    public GatewayClient client(String region, String name, long timeoutMs) {
        return client(name, lanes.get(config.regions().indexOf(region)).servers(), region, timeoutMs);
    }

    /** The same, configured with the address of one server only. */
    GatewayClient clientOf(RegionServer server, String region, String name, long timeoutMs) {
        int memberId = server.status().memberId();
        List<ServerLane> all = lanes.get(config.regions().indexOf(region)).servers();
        return client(name, List.of(all.get(memberId - 1)), region, timeoutMs);
    }

    private GatewayClient client(String name, List<ServerLane> lane, String region, long timeoutMs) {
        PeerIdentity self = new PeerIdentity(FEDERATION_ID, region, PeerRole.CLIENT, nextClientId++, 1);
        Transport transport = new TcpTransport(
                clientLoops, self, TcpConfig.defaults("forward").withPlaintextLoopback());
        return new GatewayClient(name, lane, transport, world.clock(), timeoutMs);
    }

    /** Closes all servers and the event loops. Close the clients first. */
    @Override
    public void close() {
        for (List<RegionServer> region : servers.values()) {
            region.forEach(RegionServer::close);
        }
        clientLoops.close();
        forwardLoops.close();
        raftLoops.values().forEach(TcpLoops::close);
    }
}
