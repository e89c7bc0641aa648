package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.node.Node;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Simulated nodes in a running region. They register and send heartbeats like an agent's client, over one link to each
 * server. Owned by the thread that opens it.
 *
 * <p>Unlike real clients, they share those links, and register 250 at a time.
 */
final class RemoteFleet implements AutoCloseable {
    /** That of all agents. */
    private static final long FEDERATION_ID = 1;

    private static final long REQUEST_TIMEOUT_MS = 30_000;
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long REGISTER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long POLL_MS = 10;

    private final ServerWorld world;
    private final RunMark mark;
    private final Map<String, String> owner;
    private final List<String> addresses;
    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final TcpLoops loops;
    private final GatewayClient client;
    private final SimulatedNodes machines;
    private final AgentHost host;
    private volatile String linkRefusal = "";

    /** Begins to register {@code nodes} with {@code mark}. */
    RemoteFleet(RemoteRegion region, RunMark mark, List<Node> nodes, ServerWorld world, LoadProfile profile)
            throws OperatingFault, InterruptedException {
        this.world = world;
        this.mark = mark;
        String name = region.name();
        addresses = region.peers().stream().map(RemoteFleet::requestAddress).toList();
        TlsCredentials credentials = credentials(region.target().nodeTls(), name, world);
        // With a directory id of its own, a borrowed certificate does not end the links of the client that holds it.
        long instance = Math.max(1, world.entropy().get().nextLong() & Long.MAX_VALUE);
        long memberId =
                credentials == null ? instance : credentials.current().ownName().memberId();
        owner = credentials == null ? Map.of() : Map.of(Node.CLIENT_ATTRIBUTE, Long.toString(memberId));
        TcpConfig secured = TcpConfig.defaults("forward");
        loops = new TcpLoops("client-links", world.clock(), world.entropy().get(), halts);
        TcpTransport transport = new TcpTransport(
                loops,
                new PeerIdentity(FEDERATION_ID, name, PeerRole.CLIENT, memberId, instance, 1),
                credentials == null ? secured.withPlaintextLoopback() : secured,
                credentials,
                refusal -> linkRefusal = refusal.sentence());
        client = GatewayClient.of("machines", addresses, transport, world.clock(), REQUEST_TIMEOUT_MS);
        machines =
                SimulatedNodes.live(client, name, nodes.stream().map(this::own).toList(), world, profile);
        host = AgentHost.start("clients", ThreadLayout.SHARED, IdleChoice.BACK_OFF, halts, machines.agents());
    }

    /** {@code node} as it registers. */
    Node own(Node node) {
        return mark.apply(node, owner);
    }

    /** A server takes the requests of clients on the port after that of its log. */
    private static String requestAddress(String peer) {
        int colon = peer.lastIndexOf(':');
        return peer.substring(0, colon + 1) + (Integer.parseInt(peer.substring(colon + 1)) + 1);
    }

    private static @Nullable TlsCredentials credentials(@Nullable TlsConfig files, String region, ServerWorld world)
            throws OperatingFault {
        if (files == null) {
            return null;
        }
        TlsCredentials credentials = TlsCredentials.open(files, world.wallClock());
        PeerName holder = credentials.current().ownName();
        if (holder.role() != PeerRole.CLIENT || !holder.region().equals(region)) {
            throw new OperatingFault("--node-cert is the certificate of " + holder.uri()
                    + ": name that of a client of region " + region + ", as steppe tls create --clients makes it");
        }
        return credentials;
    }

    /** Returns when all nodes are registered. It cannot be cancelled, so that no node arrives after the clean-up. */
    void awaitRegistered() throws OperatingFault, InterruptedException {
        long startNs = world.clock().nanoTime();
        while (!machines.areRegistered()) {
            check();
            long waitedNs = world.clock().nanoTime() - startNs;
            if (waitedNs > CONNECT_TIMEOUT_NS && !client.hasReachedServer()) {
                throw new OperatingFault("the simulated nodes reach no server at " + String.join(", ", addresses)
                        + (linkRefusal.isEmpty() ? "" : " (" + linkRefusal + ")")
                        + ": run load where clients can run, or add --submit-only");
            }
            if (waitedNs > REGISTER_TIMEOUT_NS) {
                throw new OperatingFault("the simulated nodes could not register: check that the region has a leader");
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Whether the servers have been reached, so that nodes may have registered. */
    boolean hasReachedServer() {
        return client.hasReachedServer();
    }

    /** Fails if the nodes have stopped. */
    void check() throws OperatingFault {
        if (!halts.halts().isEmpty()) {
            Throwable cause = halts.halts().get(0).cause();
            throw new OperatingFault("the simulated nodes stopped: " + cause.getMessage(), cause);
        }
    }

    SimulatedNodes machines() {
        return machines;
    }

    /** Where the servers have their APIs, each {@code host:port}; empty if the leader does not tell. */
    List<String> apiAddresses() {
        CompletableFuture<List<String>> addresses = new CompletableFuture<>();
        client.post(() -> client.request(
                GatewayMessage.FindApiAddresses::new,
                response -> addresses.complete(
                        response instanceof GatewayMessage.ApiAddresses found ? found.addresses() : List.of())));
        return addresses
                .completeOnTimeout(List.of(), REQUEST_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    /** The nodes fall silent; they stay registered. */
    @Override
    public void close() {
        host.close();
        loops.close();
    }
}
