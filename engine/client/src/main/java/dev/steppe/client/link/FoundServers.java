package dev.steppe.client.link;

import dev.steppe.gateway.GatewayMessage.FindServers;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import dev.steppe.gateway.GatewayMessage.Servers;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.gateway.ServerListener;
import dev.steppe.transport.Link;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Asks the servers of a region for each other, and keeps a link to each that no configured address leads to. Owned by
 * the thread of the {@link GatewayClient}.
 */
final class FoundServers {
    private static final long REPEAT_MS = 30_000;
    /** While there is no link to the leader. */
    private static final long REPEAT_MISSING_MS = 250;

    private final Transport transport;
    private final Predicate<LinkEvent> owner;
    private final LeaderRequests requests;
    private final LongSupplier requestIds;
    private final Consumer<List<ServerPlace>> onFound;
    /** Links through configured addresses. */
    private final Map<Integer, Link> configured = new TreeMap<>();

    private final Map<Integer, Dialled> found = new TreeMap<>();
    private List<ServerPlace> known = List.of();
    private boolean isRequesting;
    private long requestedMs = Long.MIN_VALUE / 2;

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

    /** Something happened on a link to a configured address. */
    void onConfigured(LinkEvent event) {
        if (event instanceof LinkEvent.Up up) {
            configured.put(up.memberId(), up.link());
            close(up.memberId());
            requestedMs = Long.MIN_VALUE / 2;
        } else if (event instanceof LinkEvent.Down down) {
            configured.remove(down.memberId(), down.link());
        }
    }

    /** Repeats the request when it is time; returns the number of requests. */
    int doWork(long nowMs) {
        boolean isMissing = requests.isLeaderMissing();
        if (isRequesting || !requests.hasLink() || nowMs - requestedMs < (isMissing ? REPEAT_MISSING_MS : REPEAT_MS)) {
            return 0;
        }
        isRequesting = true;
        requestedMs = nowMs;
        requests.ask(new FindServers(requestIds.getAsLong()), response -> {
            isRequesting = false;
            if (response instanceof Servers servers && !servers.servers().isEmpty()) {
                dial(servers.servers());
            }
        });
        return 1;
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
