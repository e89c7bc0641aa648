package dev.steppe.agent.process;

import dev.steppe.agent.audit.AuditLog;
import dev.steppe.agent.audit.RolloutTrail;
import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.HostAddress;
import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.snapshot.RestoreRoom;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.variable.TaskVariableReader;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The server of an agent, with its connections. */
final class ServerRole implements AutoCloseable {
    /** A request that is on its way when the links close ends with an unknown outcome. */
    private static final long LINGER_MS = 1_000;

    /** Equal for all regions that know each other, and for their clients. */
    static final long FEDERATION_ID = 1;

    private final AgentConfig config;
    private final TcpLoops raftLoops;
    private final TcpLoops requestLoops;
    private final PeerClusters peers;
    private final RegionServer server;
    private final ViewRelay views;

    private ServerRole(AgentConfig config, AgentConfig.Server own, AgentCertificates certificates, ServerWorld world)
            throws OperatingFault {
        this.config = config;
        TlsCredentials credentials = certificates.ofAgent();
        views = new ViewRelay(config.region(), own.events(), own.listsOnlyPassing(), world.wallClock()::time);
        raftLoops = new TcpLoops("raft", world.clock(), world.entropy().get(), world.haltSwitch());
        requestLoops = new TcpLoops("requests", world.clock(), world.entropy().get(), world.haltSwitch());
        peers = new PeerClusters(config.region(), own.id(), requestLoops, credentials);
        ServerDirectory directory = ServerDirectory.in(config.directory());
        ClusterChoice choice = new ClusterChoice(new RegionClusterIds(config.region()), own, directory);
        long clusterId;
        try {
            clusterId = choice.choose(peers);
            ServerWorld.Network network = new ServerWorld.Network(
                            raftLoops, requestLoops, credentials, new RefusalLog(certificates.watch()))
                    .withLinks(config.limits().linksMax(), config.limits().linksPerAddressMax())
                    .withExclusiveRaftLoop();
            server = RegionServer.open(
                    serverOf(config, own, directory, clusterId),
                    own.expiry()
                            .tuning()
                            .withStateMaxBytes(RestoreRoom.ownBudgetBytes())
                            .withPolicies(own.queue().policy(), own.queue().timeLimits()),
                    world.with(network, views)
                            .with(new TaskVariableReader(keys(config, own)))
                            .withDeclaredNamespaces());
        } catch (OperatingFault | RuntimeException fault) {
            closeLoops();
            throw fault;
        }
        haltWhenReplaced(choice, clusterId, own.id());
    }

    /** Old servers that have a majority among themselves would go on directing clients beside a restored region. */
    private void haltWhenReplaced(ClusterChoice choice, long clusterId, int ownId) {
        List<HostAddress> members = server.status().group().membership().servers().stream()
                .filter(member -> member.memberId() != ownId && member.port() > 0)
                .map(member -> new HostAddress(member.host(), member.port()))
                .toList();
        peers.watch(members, peer -> {
            OperatingFault replaced = choice.replacement(clusterId, peer);
            if (replaced != null) {
                server.halt(replaced);
            }
        });
    }

    /** Recovers the server; blocks meanwhile. */
    static ServerRole open(
            AgentConfig config, AgentConfig.Server own, AgentCertificates certificates, ServerWorld world)
            throws OperatingFault {
        return new ServerRole(config, own, certificates, world);
    }

    RegionServer server() {
        return server;
    }

    /** Records what rollouts change in the region. */
    void audit(AuditLog log) {
        server.auditRollouts(new RolloutTrail(log));
    }

    private static ServerConfig serverOf(
            AgentConfig config, AgentConfig.Server own, ServerDirectory directory, long clusterId) {
        List<Member> members = new ArrayList<>();
        own.members().forEach((id, address) -> {
            Member member = new Member(id, address.host(), address.port());
            members.add(
                    id == own.id() ? member.listeningAt(own.listening().log().toString()) : member);
        });
        RaftConfig.Options options = ServerDefaults.OPTIONS.withVotersWithin(RaftConfig.Options.ANY_DISTANCE);
        RaftConfig raft = new RaftConfig(
                clusterId,
                config.region(),
                own.id(),
                members,
                ServerDefaults.TIMING,
                ServerDefaults.LIMITS,
                own.isJoining() ? options.joining() : options);
        List<RegionLane> lanes = new ArrayList<>();
        lanes.add(new RegionLane(config.region(), List.of()));
        own.others().forEach((name, region) -> lanes.add(new RegionLane(name, lanesOf(region.members()))));
        return new ServerConfig(
                raft,
                directory.path(),
                new ServerConfig.Lanes(FEDERATION_ID, own.listening().requests().toString(), lanes, false)
                        .with(new ServerConfig.Discovery(
                                true,
                                own.joinAddresses().stream()
                                        .map(HostAddress::toString)
                                        .toList(),
                                own.joinRetries().intervalMs(),
                                own.joinRetries().maxCount()))
                        .withAuthoritativeRegion(own.authoritativeRegion()),
                own.expiry().work(own.plannerCount()).with(own.queue().reservation()),
                own.watcher().settings(),
                own.watcher().name(),
                own.isNonVoting(),
                own.maxLevel());
    }

    private static List<ServerLane> lanesOf(Map<Integer, HostAddress> members) {
        return members.entrySet().stream()
                .map(member ->
                        new ServerLane(member.getKey(), member.getValue().next().toString()))
                .toList();
    }

    /** How the API reaches the region. */
    ServerAccess access(List<? extends NodeClient> clients) {
        LivePlaces places = new LivePlaces(config, server);
        return new ServerAccess(config.region(), server, views, clients, places, keys(config, config.server()));
    }

    /** The only server of a region makes its keys; several need the same ones. */
    static VariableKeys keys(AgentConfig config, AgentConfig.@Nullable Server own) {
        Path named = own == null ? null : own.variablesKeyFile();
        if (named != null) {
            return VariableKeys.shared(named);
        }
        Path defaultPath = config.directory().resolve(VariableKeys.FILE_NAME);
        return own == null || own.members().size() > 1
                ? VariableKeys.shared(defaultPath)
                : VariableKeys.own(defaultPath);
    }

    private void closeLoops() {
        peers.close();
        requestLoops.close();
        raftLoops.close();
    }

    /** A leader hands its leadership over first. */
    @Override
    public void close() {
        server.stepDown(LINGER_MS);
        server.close();
        closeLoops();
    }
}
