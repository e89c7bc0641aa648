package dev.steppe.agent.process;

import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.HostAddress;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.RegionAccess.Places;
import dev.steppe.agent.state.RemoteRights;
import dev.steppe.agent.state.ServerApiAddresses;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.ClientConfig;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.client.session.ClientIdentity;
import dev.steppe.client.session.ClientSession;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateStore;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The client of an agent, with its connections. Closing it leaves the tasks running. */
final class ClientRole implements AutoCloseable {
    private static final long TIMEOUT_MS = 30_000;

    private final MachineClient machine;
    private final RemoteRights rights;
    private final ServerApiAddresses apiAddresses;
    private final TcpLoops loops;
    private final AgentHost host;
    private final BooleanSupplier isJoinOverdue;

    private ClientRole(
            MachineClient machine,
            RemoteRights rights,
            ServerApiAddresses apiAddresses,
            TcpLoops loops,
            AgentHost host,
            BooleanSupplier isJoinOverdue) {
        this.isJoinOverdue = isJoinOverdue;
        this.apiAddresses = apiAddresses;
        this.machine = machine;
        this.rights = rights;
        this.loops = loops;
        this.host = host;
    }

    /** Finds the tasks of an earlier client again, and begins to look for the servers. */
    static ClientRole open(
            AgentConfig config, AgentConfig.Client own, AgentCertificates certificates, ServerWorld world)
            throws OperatingFault {
        TlsCredentials credentials = certificates.ofClient();
        Path directory = config.directory().resolve("client");
        AgentDirectory.admitTasks(directory);
        TcpLoops loops = new TcpLoops("client", world.clock(), world.entropy().get(), world.haltSwitch());
        try {
            String nodeId = ClientIdentity.in(directory);
            long instance = ClientIdentity.instance(directory);
            PeerIdentity self = new PeerIdentity(
                    ServerRole.FEDERATION_ID,
                    config.region(),
                    PeerRole.CLIENT,
                    memberId(nodeId, credentials),
                    instance, // A clone is no later incarnation: it must not end the links of the original.
                    world.wallClock().time());
            TcpConfig secured = TcpConfig.defaults("forward");
            TcpTransport transport = new TcpTransport(
                    loops,
                    self,
                    credentials == null ? secured.withPlaintextLoopback() : secured,
                    credentials,
                    new RefusalLog(certificates.watch()));
            KnownServers known = new KnownServers(directory.resolve("servers"));
            GatewayClient servers = GatewayClient.of(
                    "client", known.with(own.servers()), transport, world.clock(), TIMEOUT_MS, known::keep);
            ClientSession session = new ClientSession(servers, world.clock(), System.err::println);
            MachineClient machine = MachineClient.open(
                    clientOf(config, own, world), declared(nodeId, instance, credentials, config, own), session);
            RemoteRights rights = new RemoteRights(servers, world.clock(), directory.resolve("acl-enabled"));
            if (config.server() == null && config.acl().mode() == AclConfig.Mode.AS_REGION) {
                session.onFullResponse(rights::refreshRegion);
                rights.refreshRegion(); // A machine that the servers refuse gets no assignments.
            }
            AgentHost host = AgentHost.start(
                    "client", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), List.of(servers, session));
            long startNs = world.clock().nanoTime();
            return new ClientRole(
                    machine,
                    rights,
                    new ServerApiAddresses(servers, world.clock()),
                    loops,
                    host,
                    () -> own.joinTimeoutMs() > 0
                            && !servers.hasReachedServer()
                            && TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - startNs) > own.joinTimeoutMs());
        } catch (OperatingFault | RuntimeException fault) {
            loops.close();
            throw fault;
        }
    }

    static ClientConfig clientOf(AgentConfig config, AgentConfig.Client own, ServerWorld world) {
        return new ClientConfig(
                config.directory().resolve("client"),
                config.region(),
                own.drivers(),
                volumes(own),
                own.reserved(),
                world.clock(),
                world.wallClock(),
                own.settings());
    }

    private static SortedMap<String, ClientConfig.Volume> volumes(AgentConfig.Client own) {
        SortedMap<String, ClientConfig.Volume> volumes = new TreeMap<>();
        own.volumes()
                .forEach((name, volume) ->
                        volumes.put(name, new ClientConfig.Volume(volume.path(), volume.isReadOnly())));
        return volumes;
    }

    /** As the certificate says; otherwise a number that follows from the id of the machine. */
    private static long memberId(String nodeId, @Nullable TlsCredentials credentials) {
        return credentials == null
                ? Math.max(1, UUID.fromString(nodeId).getMostSignificantBits() & Long.MAX_VALUE)
                : credentials.current().ownName().memberId();
    }

    private static Node declared(
            String nodeId,
            long instance,
            @Nullable TlsCredentials credentials,
            AgentConfig config,
            AgentConfig.Client own) {
        HostAddress http = config.advertisedHttp();
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put(NodeClient.ADDRESS_ATTRIBUTE, http.toString());
        attributes.put(Node.INSTANCE_ATTRIBUTE, Long.toHexString(instance));
        if (credentials != null) {
            attributes.put(Node.CLIENT_ATTRIBUTE, Long.toString(memberId(nodeId, credentials)));
        }
        Node plain = Node.of(nodeId, config.datacenter(), new Resources(0, 0, 0));
        return plain.toBuilder()
                .name(config.name())
                .nodeClass(own.nodeClass())
                .nodePool(own.nodePool())
                .meta(new TreeMap<>(own.meta()))
                .attributes(attributes)
                .equipment(plain.equipment().toBuilder().ports(own.ports()).build())
                .build();
    }

    /** How the API of an agent without a server reaches the region. */
    ClientAccess access(AgentConfig config) {
        Places places = new Places("", Collections.emptySortedMap(), config.name(), config.datacenter());
        return new ClientAccess(config.region(), machine, rights, places, apiAddresses, new StateStore().view());
    }

    MachineClient machine() {
        return machine;
    }

    /** Whether the time of {@code retry_max} has passed without a link to any server. */
    boolean isJoinOverdue() {
        return isJoinOverdue.getAsBoolean();
    }

    /** Whether the servers know this machine. */
    boolean isReady() {
        return machine.session().isRegistered();
    }

    @Override
    public void close() {
        machine.close();
        host.close();
        loops.close();
    }
}
