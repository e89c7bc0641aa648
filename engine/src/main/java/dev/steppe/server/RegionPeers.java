package dev.steppe.server;

import dev.steppe.api.RegionMember;
import dev.steppe.base.OperatingFault;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.region.DirectoryMessage;
import dev.steppe.region.DirectoryMessageCodec;
import dev.steppe.runtime.FailStop;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.OfferVerdict;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.agrona.ExpandableArrayBuffer;

/**
 * The links with servers of other regions: whom this server dials, and which links may act for their region. A link of
 * a region that is unknown or has left, or of a second cluster with a known name, carries nothing but
 * {@link DirectoryMessage}s. Owned by the leader agent, except where a method says otherwise.
 */
final class RegionPeers {
    /** The cluster ids that both ends of a link have sent in their {@link DirectoryMessage.Hello}; 0 if none yet. */
    private static final class Claims {
        private volatile long received;
        private long sent;
    }

    private record Peer(String region, long memberId) {
        static Peer of(Link link) {
            return new Peer(link.peer().region(), link.peer().memberId());
        }
    }

    private record Dialled(List<String> addresses, Transport.Dialling dialling) {}

    private final ServerConfig config;
    private final Transport transport;
    private final FailStop failStop;
    private final DirectoryStore store;
    private final Map<Link, Claims> links = new ConcurrentHashMap<>();
    private final Map<Peer, Dialled> dialled = new HashMap<>();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
    private Supplier<LinkListener> listeners = () -> {
        throw new IllegalStateException("not open");
    };

    RegionPeers(ServerConfig config, Transport transport, FailStop failStop, DirectoryStore store) {
        this.config = config;
        this.transport = transport;
        this.failStop = failStop;
        this.store = store;
    }

    /** Dials the configured servers, and fails for an address that could never be dialled. Before the agent runs. */
    void open(Supplier<LinkListener> newListeners) throws OperatingFault {
        listeners = newListeners;
        for (String region : store.known().others().keySet()) {
            for (Server server : KnownRegions.configured(config, region)) {
                Peer peer = new Peer(region, server.memberId());
                Transport.Dialling dialling = transport.dial(server.address(), expecting(peer), listeners.get());
                dialled.put(peer, new Dialled(List.of(server.address()), dialling));
            }
        }
    }

    /** Dials exactly the servers of {@code known}. Configured addresses stay: a restored region may come back there. */
    void dial(KnownRegions known) {
        Map<Peer, List<String>> wanted = new LinkedHashMap<>();
        known.others().forEach((region, learned) -> {
            List<Server> servers = new ArrayList<>(KnownRegions.configured(config, region));
            servers.addAll(learned);
            for (Server server : servers) {
                List<String> addresses =
                        wanted.computeIfAbsent(new Peer(region, server.memberId()), peer -> new ArrayList<>());
                if (!addresses.contains(server.address())) {
                    addresses.add(server.address());
                }
            }
        });
        dialled.entrySet().removeIf(entry -> {
            boolean isOutdated = !entry.getValue().addresses().equals(wanted.get(entry.getKey()));
            if (isOutdated) {
                entry.getValue().dialling().close();
            }
            return isOutdated;
        });
        wanted.forEach((peer, addresses) -> dialled.computeIfAbsent(
                peer,
                absent ->
                        new Dialled(addresses, transport.dialPatiently(addresses, expecting(peer), listeners.get()))));
    }

    private static PeerPolicy expecting(Peer peer) {
        PeerPolicy regionPolicy = PeerPolicy.byRegionAndRole(
                (self, peerRegion, role) -> role == PeerRole.SERVER && peerRegion.equals(peer.region())
                        ? Optional.empty()
                        : Optional.of("a server of region " + peer.region() + " was expected, and a " + role
                                + " of region " + peerRegion + " answered."));
        return PeerPolicy.member(peer.memberId(), regionPolicy);
    }

    /** Notes a new link. On the transport's thread. */
    void onUp(Link link) {
        links.put(link, new Claims());
    }

    /** Forgets a link that has ended. On the transport's thread. */
    void onDown(Link link) {
        links.remove(link);
    }

    /** Records the peer's cluster id. On the transport's thread, so that the claim holds for the next frame. */
    void onHello(Link link, DirectoryMessage.Hello hello) {
        Claims claims = links.get(link);
        if (claims != null) {
            claims.received = hello.clusterId();
        }
    }

    /** Whether the link may act for its region. Any thread. */
    boolean isAdmitted(Link link) {
        Claims claims = links.get(link);
        return claims != null && store.known().admits(link.peer().region(), claims.received);
    }

    /** The addresses that this server has dialled for the region of {@code row}, and at which that cluster responds. */
    List<String> reachedAddresses(FederatedRegion row) {
        return links.entrySet().stream()
                .filter(link -> link.getValue().received == row.identity().id())
                .map(Map.Entry::getKey)
                .filter(link -> link.peer().region().equals(row.name()))
                .map(Link::dialledAddress)
                .filter(address -> !address.isEmpty())
                .toList();
    }

    /** The other regions with their servers. Any thread. */
    SortedMap<String, List<RegionMember>> regions() {
        Set<Peer> connected = new HashSet<>();
        links.keySet().stream().filter(this::isAdmitted).forEach(link -> connected.add(Peer.of(link)));
        SortedMap<String, List<RegionMember>> regions = new TreeMap<>();
        store.known()
                .others()
                .forEach((region, servers) -> regions.put(
                        region,
                        servers.stream()
                                .map(server -> new RegionMember(
                                        server.memberId(),
                                        server.address(),
                                        server.httpAddress(),
                                        connected.contains(new Peer(region, server.memberId()))))
                                .toList()));
        return Collections.unmodifiableSortedMap(regions);
    }

    /** Sends this cluster's id on every link that has not received it yet; returns whether there was such a link. */
    boolean greet() {
        FederatedRegion own = store.known().own();
        boolean hasGreeted = false;
        for (Map.Entry<Link, Claims> link : links.entrySet()) {
            if (own != null && link.getValue().sent != own.identity().id()) {
                link.getValue().sent = own.identity().id();
                send(link.getKey(), new DirectoryMessage.Hello(own.identity().id()));
                hasGreeted = true;
            }
        }
        return hasGreeted;
    }

    /** Sends to each server of the other regions, and to whichever cluster has taken one of their addresses. */
    void broadcast(DirectoryMessage message) {
        Set<Peer> reached = new HashSet<>();
        for (Link link : links.keySet()) {
            if (isAdmitted(link)
                    ? reached.add(Peer.of(link))
                    : !link.dialledAddress().isEmpty()) {
                send(link, message);
            }
        }
    }

    /** Sends a message, unless the peer's build could not read it. */
    void send(Link link, DirectoryMessage message) {
        if (link.peerLevel() >= DirectoryMessage.LEVEL && !failStop.isStopped()) {
            int lengthBytes = DirectoryMessageCodec.encode(message, scratch);
            if (lengthBytes > link.frameMaxBytes() || link.offer(scratch, 0, lengthBytes) != OfferVerdict.SENT) {
                link.close(); // The peer does not read: a new link starts clean.
            }
        }
    }
}
