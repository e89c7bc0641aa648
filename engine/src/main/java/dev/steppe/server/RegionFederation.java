package dev.steppe.server;

import dev.steppe.api.RegionMember;
import dev.steppe.base.OperatingFault;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.region.DirectoryMessage;
import dev.steppe.runtime.FailStop;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.Transport;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The membership of one server's region in its federation: the entry point to {@link RegionPeers},
 * {@link RegionDiscovery} and {@link RegionJoins}. Owned by the leader agent, except where a method states otherwise.
 */
final class RegionFederation {
    private static final long TICK_MS = 100;

    private final boolean isEnabled;
    private final LeaderAgent leader;
    private final DirectoryStore store;
    private final RegionPeers peers;
    private final RegionDiscovery discovery;
    private final RegionJoins joins;
    private SortedMap<String, List<Server>> reported;
    private long tickDueMs = Long.MIN_VALUE;

    RegionFederation(
            ServerConfig config,
            Transport transport,
            FailStop failStop,
            LeaderAgent leader,
            DirectoryStore store,
            NanoClock clock) {
        isEnabled = config.lanes().discovery().isEnabled();
        this.leader = leader;
        this.store = store;
        peers = new RegionPeers(config, transport, failStop, store);
        discovery = new RegionDiscovery(config, store, peers, () -> TimeUnit.NANOSECONDS.toMillis(clock.nanoTime()));
        joins = new RegionJoins(config, transport, leader, store, peers, discovery);
        reported = KnownRegions.of(config, List.of(), 0).others();
    }

    /** See {@link RegionPeers#open}. */
    void open(Supplier<LinkListener> listeners) throws OperatingFault {
        peers.open(listeners);
    }

    /** Does the periodic work; returns whether it was due. */
    boolean onTime(long clockMs) {
        boolean isDue = isEnabled && clockMs >= tickDueMs;
        if (isDue) {
            tickDueMs = clockMs + TICK_MS;
            discovery.onTime(clockMs);
            joins.onTime(clockMs);
        }
        return isDue;
    }

    /** The member ids of each other region; null if they have not changed since the last call. */
    @Nullable
    SortedMap<String, List<Integer>> changedRegions() {
        SortedMap<String, List<Server>> others = store.known().others();
        if (others.equals(reported)) {
            return null;
        }
        reported = others;
        SortedMap<String, List<Integer>> memberIds = new TreeMap<>();
        others.forEach((region, servers) ->
                memberIds.put(region, servers.stream().map(Server::memberId).toList()));
        return memberIds;
    }

    /** Greets new links, before anything else is sent on them. */
    void greet() {
        discovery.greet();
    }

    void join(String address, Consumer<Answer> onResponse) {
        joins.join(address, true, onResponse);
    }

    void remove(String region, Consumer<Answer> onResponse) {
        discovery.remove(region, onResponse);
    }

    /** The other regions with their servers. Any thread. */
    SortedMap<String, List<RegionMember>> regions() {
        return peers.regions();
    }

    /** Whether the link may act for its region. Any thread. */
    boolean isAdmitted(Link link) {
        return peers.isAdmitted(link);
    }

    /** Notes a new link. On the transport's thread. */
    void onUp(Link link) {
        peers.onUp(link);
    }

    /** Forgets a link that has ended. On the transport's thread. */
    void onDown(Link link) {
        peers.onDown(link);
    }

    /**
     * Handles a message, on the transport's thread. If the leader agent is overloaded the message is dropped, and its
     * sender repeats it.
     */
    void onMessage(Link link, DirectoryMessage message) {
        if (message instanceof DirectoryMessage.Hello hello) {
            peers.onHello(link, hello);
        } else {
            leader.post(new LeaderMessage.DirectoryTask(() -> discovery.onMessage(link, message)));
        }
    }
}
