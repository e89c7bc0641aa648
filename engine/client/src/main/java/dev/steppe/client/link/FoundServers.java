package dev.steppe.client.link;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.FindServers;
import dev.steppe.gateway.GatewayMessage.Proxy;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import dev.steppe.gateway.GatewayMessage.Servers;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.gateway.ServerListener;
import dev.steppe.transport.Link;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Asks the servers of a region for each other, and keeps a link to each that no configured address leads to. While a
 * configured address leads to a non-voting server, and that proxy reaches the leader, no other server is dialled. Owned
 * by the thread of the {@link GatewayClient}.
 */
final class FoundServers {
    private static final long REPEAT_MS = 30_000;
    /** While there is no link to the leader. */
    private static final long REPEAT_MISSING_MS = 250;
    /** While a follower relays instead. */
    private static final long REPEAT_RELAYED_MS = 2_000;

    /** How long a proxy may be of no use, as during a restart or an election, before the other servers are dialled. */
    private static final long PROXY_WAIT_MS = 3_000;
    /** How often a proxy reports whether it reaches the leader. */
    private static final long PROXY_CHECK_MS = 2_000;

    private static final int NONE = -1;

    private final Transport transport;
    private final Predicate<LinkEvent> owner;
    private final LeaderRequests requests;
    private final LongSupplier requestIds;
    private final Consumer<List<ServerPlace>> onFound;
    /** Links through configured addresses. */
    private final Map<Integer, Configured> configured = new TreeMap<>();

    /** Configured addresses whose servers have no known id, and those of them that are being dialled. */
    private final Map<String, Predicate<LinkEvent>> listeners = new LinkedHashMap<>();

    private final Map<String, Transport.Dialling> diallings = new TreeMap<>();

    private final Map<Integer, Dialled> found = new TreeMap<>();
    private List<ServerPlace> known = List.of();
    /** Servers with a new link, which have yet to be asked whether they are proxies. */
    private final ArrayDeque<Integer> unidentified = new ArrayDeque<>();

    /** The servers that are or may be proxies, whose next report is requested at {@link #checkDueMs}. */
    private final ArrayDeque<Integer> unchecked = new ArrayDeque<>();

    private long checkDueMs;
    private int proxyId = NONE;
    /** The voters as the proxy has named them, and when they are dialled. */
    private List<ServerPlace> fallback = List.of();

    private long fallbackDueMs = Long.MAX_VALUE;
    private boolean isProxyLost;
    private boolean isRequesting;
    private long requestedMs = Long.MIN_VALUE / 2;

    private record Configured(String address, Link link) {}

    private record Dialled(List<String> addresses, Transport.Dialling dialling) {}

    /**
     * Sends no request yet.
     *
     * @param owner queues the events of the links that are opened here
     * @param requestIds unused ids for the questions
     * @param onFound receives the servers whenever they differ from the last ones
     */
    FoundServers(
            Transport transport,
            Predicate<LinkEvent> owner,
            LeaderRequests requests,
            LongSupplier requestIds,
            Consumer<List<ServerPlace>> onFound) {
        this.transport = transport;
        this.owner = owner;
        this.requests = requests;
        this.requestIds = requestIds;
        this.onFound = onFound;
    }

    /** Keeps a link to whichever server is at a configured address; {@code listener} calls {@link #onConfigured}. */
    void dialConfigured(String address, Predicate<LinkEvent> listener) {
        listeners.put(address, listener);
        resumeDialling();
    }

    private void resumeDialling() {
        listeners.forEach((address, listener) -> diallings.computeIfAbsent(
                address,
                _ -> transport.dialPatiently(address, PeerPolicy.sameRegionServers(), new UnknownServer(listener))));
    }

    /** The server that takes all requests; -1 if no proxy leads to the leader. */
    int proxyId() {
        return proxyId;
    }

    /** Something happened on a link to a configured address. */
    void onConfigured(String address, LinkEvent event) {
        if (event instanceof LinkEvent.Up up) {
            configured.put(up.memberId(), new Configured(address, up.link()));
            close(up.memberId());
            unidentified.add(up.memberId());
        } else if (event instanceof LinkEvent.Down down) {
            boolean wasOpen = configured.remove(down.memberId(), new Configured(address, down.link()));
            if (wasOpen && down.memberId() == proxyId) {
                proxyId = NONE;
                isProxyLost = true;
            }
        }
    }

    /** Repeats the request when it is time; returns the number of requests. */
    int doWork(long nowMs) {

        if (isProxyLost) {
            isProxyLost = false;
            fallbackDueMs = nowMs + PROXY_WAIT_MS;
        } else if (nowMs >= fallbackDueMs) {
            fallbackDueMs = Long.MAX_VALUE;
            resumeDialling();
            dial(fallback);
        }
        while (!unidentified.isEmpty()) {
            requestedMs = nowMs;
            identify(unidentified.removeFirst(), true);
        }
        if (nowMs >= checkDueMs) {
            checkDueMs = nowMs + PROXY_CHECK_MS;
            while (!unchecked.isEmpty()) {
                identify(unchecked.removeFirst(), false);
            }
        }
        // A proxy that responds like a follower has been removed, and names the voters when it is asked.
        boolean isMissing = proxyId == NONE ? requests.isLeaderMissing() : requests.learnedLeaderId() != proxyId;
        long missingMs = requests.usesRelay() ? REPEAT_RELAYED_MS : REPEAT_MISSING_MS;
        if (isRequesting || !requests.hasLink() || nowMs - requestedMs < (isMissing ? missingMs : REPEAT_MS)) {
            return 0;
        }
        isRequesting = true;
        requestedMs = nowMs;
        int targetId = proxyId;
        requests.ask(new FindServers(requestIds.getAsLong()), response -> {
            isRequesting = false;
            onResponse(targetId, response);
        });
        return 1;
    }

    private void identify(int memberId, boolean isNewLink) {
        requests.askMember(memberId, new FindServers(requestIds.getAsLong()), response -> {
            if (mayBeProxy(memberId, response) && configured.containsKey(memberId) && !unchecked.contains(memberId)) {
                unchecked.add(memberId);
            }
            // The list of a removed server grows old, and must not replace that of the leader at every check.
            if (isNewLink || memberId == proxyId || response instanceof Proxy) {
                onResponse(memberId, response);
            }
        });
    }

    /** A proxy responds like a follower without a leader while it counts as removed, which it may after a restart. */
    private static boolean mayBeProxy(int memberId, Answer response) {
        return response instanceof Servers servers
                ? servers.leaderId() <= 0 || servers.servers().stream().noneMatch(voter -> voter.memberId() == memberId)
                : !(response instanceof Refused);
    }

    /** The leader or a proxy reports that the members have changed. */
    void onAnnouncement(Answer servers) {
        onResponse(NONE, servers);
    }

    /** {@code memberId} has responded; -1 = any server. */
    private void onResponse(int memberId, Answer response) {
        if (response instanceof Proxy proxy) {
            onProxy(proxy);
        } else if (response instanceof Servers servers
                && !servers.servers().isEmpty()
                && (proxyId == NONE || proxyId == memberId)) {
            proxyId = NONE; // If it was a proxy, it has been removed from the region.
            resumeDialling();
            dial(servers.servers());
        }
    }

    private void onProxy(Proxy proxy) {
        int memberId = proxy.proxy().memberId();
        Configured own = configured.get(memberId);
        if (own == null || (proxyId != NONE && proxyId != memberId)) {
            return;
        }
        fallback = proxy.voters();
        if (!proxy.reachesLeader()) {
            // Once the voters are dialled, they name each other: the list of a proxy that is cut off may be older.
            isProxyLost |= proxyId == memberId || (known.isEmpty() && fallbackDueMs == Long.MAX_VALUE);
            proxyId = NONE;
        } else if (proxyId != memberId) {
            stayWith(memberId, own);
        }
    }

    private void stayWith(int memberId, Configured own) {
        proxyId = memberId;
        isProxyLost = false;
        fallbackDueMs = Long.MAX_VALUE;
        List.copyOf(found.keySet()).forEach(this::close);
        diallings.forEach((address, dialling) -> {
            if (!address.equals(own.address())) {
                dialling.close();
            }
        });
        diallings.keySet().retainAll(List.of(own.address()));
        // Nor are the voters dialled after a restart.
        known = List.of();
        onFound.accept(known);
    }

    private void dial(List<ServerPlace> servers) {
        for (ServerPlace server : servers) {
            int memberId = server.memberId();
            Dialled before = found.get(memberId);
            boolean isDialled = before != null && before.addresses().equals(server.addresses());
            if (!isDialled && !configured.containsKey(memberId)) {
                close(memberId);
                Transport.Dialling dialling = transport.dialPatiently(
                        server.addresses(),
                        PeerPolicy.member(memberId, PeerPolicy.sameRegionServers()),
                        new ServerListener(memberId, owner));
                found.put(memberId, new Dialled(server.addresses(), dialling));
            }
        }
        List<Integer> gone = found.keySet().stream()
                .filter(memberId -> servers.stream().noneMatch(server -> server.memberId() == memberId))
                .toList();
        gone.forEach(this::close);
        if (!servers.equals(known)) {
            known = servers;
            onFound.accept(servers);
        }
    }

    private void close(int memberId) {
        Dialled dialled = found.remove(memberId);
        if (dialled != null) {
            dialled.dialling().close();
        }
    }
}
