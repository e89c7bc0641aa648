package dev.steppe.agent.process;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.HostAddress;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Learns the cluster ids of the other servers of the region. Raft's own handshake refuses a peer of another cluster, so
 * this keeps a silent link to the request port of each, whose greeting has the id. Thread-safe.
 */
final class PeerClusters implements AutoCloseable {
    private final TcpTransport transport;
    private final Set<HostAddress> dialled = new HashSet<>(); // look-up only
    private final Set<Peer> seen = ConcurrentHashMap.newKeySet(); // look-up only
    private final List<Peer> peers = new CopyOnWriteArrayList<>();
    private volatile Consumer<Peer> listener = peer -> {};

    /**
     * A server that has answered.
     *
     * @param address of its log
     * @param clusterId 0 if its build does not announce it
     */
    record Peer(HostAddress address, long clusterId) {}

    /** Dials nobody yet. */
    PeerClusters(String region, int memberId, TcpLoops loops, @Nullable TlsCredentials credentials) {
        TcpConfig secured = TcpConfig.defaults("forward");
        transport = new TcpTransport(
                loops,
                new PeerIdentity(ServerRole.FEDERATION_ID, region, PeerRole.SERVER, memberId, 0),
                credentials == null ? secured.withPlaintextLoopback() : secured,
                credentials,
                LinkAudit.NONE);
    }

    /**
     * Dials the other servers of the configuration, and waits until each has answered or failed once.
     *
     * @return those that have answered within {@code timeoutMs}
     */
    List<Peer> survey(AgentConfig.Server own, long timeoutMs) throws OperatingFault {
        List<HostAddress> others = own.members().entrySet().stream()
                .filter(member -> member.getKey() != own.id())
                .map(Map.Entry::getValue)
                .toList();
        try {
            var _ = dial(others).await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new OperatingFault("interrupted while looking for the other servers", interrupt);
        }
        return List.copyOf(peers);
    }

    /**
     * Also dials {@code addresses}, and passes every peer that has answered or will answer to {@code newListener}, some
     * twice. The listener must not block.
     */
    void watch(Collection<HostAddress> addresses, Consumer<Peer> newListener) {
        listener = newListener;
        peers.forEach(newListener);
        dial(addresses);
    }

    /** The result opens when each new address was tried once. */
    private synchronized CountDownLatch dial(Collection<HostAddress> addresses) {
        List<HostAddress> fresh = addresses.stream().filter(dialled::add).toList();
        CountDownLatch untried = new CountDownLatch(fresh.size());
        for (HostAddress address : fresh) {
            transport.dialPatiently(
                    address.next().toString(), PeerPolicy.sameRegionServers(), new Greetings(address, untried));
        }
        return untried;
    }

    @Override
    public void close() {
        transport.close();
    }

    /** Receives the greetings from one address, on the transport's thread. */
    private final class Greetings implements LinkListener {
        private final HostAddress address;
        private final CountDownLatch untried;
        private boolean isTried;

        private Greetings(HostAddress address, CountDownLatch untried) {
            this.address = address;
            this.untried = untried;
        }

        @Override
        public void onUp(Link link) {
            Peer peer = new Peer(address, link.peer().directoryId());
            if (seen.add(peer)) {
                peers.add(peer);
                listener.accept(peer);
            }
            tried();
        }

        @Override
        public void onRefused(String remoteAddress, String message) {
            tried();
        }

        private void tried() {
            if (!isTried) {
                isTried = true;
                untried.countDown();
            }
        }

        @Override
        public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            return true; // Nothing was requested.
        }

        @Override
        public void onDown(Link link, LinkDown reason) {
            // The transport dials again.
        }
    }
}
