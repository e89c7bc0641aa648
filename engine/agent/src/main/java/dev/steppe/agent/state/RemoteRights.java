package dev.steppe.agent.state;

import dev.steppe.access.RightsTransfer;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.refusal.RefusalCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * What the agent of a client knows about tokens, and whether its region has ACLs. It requests both from the servers,
 * and uses a response for a limited time. Any thread.
 */
public final class RemoteRights {
    /** How long a token keeps its rights without a newer response, so that streams outlast an election. */
    static final long VALID_NS = TimeUnit.SECONDS.toNanos(30);

    /** Requests with made-up secrets must crowd out neither the heartbeats on the link, nor those for known tokens. */
    private static final int OPEN_MAX = 256;

    private final ServerRequests servers;
    private final NanoClock clock;
    private final Path marker;

    /** By hash, at most one for each. Guarded by this. */
    private final Map<String, OpenRequest> open = new HashMap<>();

    /** By the hash of a secret, or a workload identity; empty for the anonymous policy. Has no unknown tokens. */
    private final Map<String, Known> byHash = new ConcurrentHashMap<>();

    private volatile boolean hasAcls;
    private volatile boolean copiesTokens;

    private record Known(Rights rights, long receivedNs) {}

    private static final class OpenRequest {
        /** For those who have called since it was sent: its response may be older than a deletion that they saw. */
        private @Nullable CompletableFuture<Answer> next;
    }

    /**
     * {@code marker} is a file that exists while the region has ACLs: a restart without servers must not open the API.
     */
    public RemoteRights(ServerRequests servers, NanoClock clock, Path marker) {
        this.servers = servers;
        this.clock = clock;
        this.marker = marker;
        hasAcls = !Files.notExists(marker);
    }

    /** Whether the region had ACLs when a server last responded. */
    public boolean hasAcls() {
        return hasAcls;
    }

    /** Whether an unknown token may be on its way from the authoritative region. */
    public boolean copiesTokens() {
        return copiesTokens;
    }

    /** The rights from a recent response, regardless of expiry; {@link Rights#UNKNOWN} if there is none. */
    public Rights rights(String secretHash) {
        Known known = byHash.get(secretHash);
        return known != null && isRecent(known) ? known.rights() : Rights.UNKNOWN;
    }

    private boolean isRecent(Known known) {
        return clock.nanoTime() - known.receivedNs() < VALID_NS;
    }

    /** Requests whether the region has ACLs, until a server responds. */
    public void refreshRegion() {
        boolean _ = servers.post(
                () -> servers.request(requestId -> new GatewayMessage.ReadRights(requestId, ""), this::onRegion));
    }

    private void onRegion(Answer response) {
        if (response instanceof TokenRights found) {
            onRights("", found);
        } else if (!(response instanceof GatewayMessage.Refused)) {
            refreshRegion();
        }
    }

    /** Requests the rights again. The result, on the thread of the link, is whether a server has responded. */
    public CompletableFuture<Boolean> refresh(String secretHash) {
        return request(secretHash).thenApply(this::isConclusive);
    }

    /** A server that does not know the request has no ACLs. It cannot end those that the region was seen to have. */
    private boolean isConclusive(Answer response) {
        return response instanceof TokenRights
                || (!hasAcls
                        && response instanceof GatewayMessage.Refused refused
                        && refused.refusal().code() == RefusalCode.PEER_TOO_OLD);
    }

    private synchronized CompletableFuture<Answer> request(String secretHash) {
        OpenRequest earlier = open.get(secretHash);
        if (earlier != null) {
            if (earlier.next == null) {
                earlier.next = new CompletableFuture<>();
            }
            return earlier.next;
        }
        CompletableFuture<Answer> result = new CompletableFuture<>();
        boolean hasRoom = open.size() < OPEN_MAX || secretHash.isEmpty() || byHash.containsKey(secretHash);
        if (hasRoom && servers.post(() -> send(secretHash, result))) {
            open.put(secretHash, new OpenRequest());
        } else {
            result.complete(new GatewayMessage.Busy(0));
        }
        return result;
    }

    /** On the thread of the link. */
    private void send(String secretHash, CompletableFuture<Answer> result) {
        servers.request(requestId -> new GatewayMessage.ReadRights(requestId, secretHash), response -> {
            if (response instanceof TokenRights found) {
                onRights(secretHash, found);
            }
            sendNext(secretHash);
            result.complete(response);
        });
    }

    private synchronized void sendNext(String secretHash) {
        OpenRequest ended = open.remove(secretHash);
        if (ended != null && ended.next != null) {
            open.put(secretHash, new OpenRequest());
            send(secretHash, ended.next);
        }
    }

    private void onRights(String secretHash, TokenRights found) {
        copiesTokens = found.copiesTokens();
        Rights rights = RightsTransfer.rights(secretHash, found);
        byHash.values().removeIf(known -> !isRecent(known));
        if (rights.status() == Rights.Status.UNKNOWN) {
            byHash.remove(secretHash);
        } else {
            byHash.put(secretHash, new Known(rights, clock.nanoTime()));
        }
        if (hasAcls != found.hasAcls()) {
            hasAcls = found.hasAcls();
            storeMarker();
        }
    }

    private void storeMarker() {
        try {
            if (hasAcls) {
                Files.write(marker, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            } else {
                Files.deleteIfExists(marker);
            }
        } catch (IOException e) {
            System.getLogger("dev.steppe")
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot record in {0} whether the region has ACLs ({1}): set acl.enabled at this agent",
                            marker,
                            e);
        }
    }
}
