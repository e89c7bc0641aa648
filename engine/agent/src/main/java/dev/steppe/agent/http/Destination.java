package dev.steppe.agent.http;

import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The agents of which any may serve a forwarded request.
 *
 * @param name for messages, such as {@code region west}; the limits on open requests apply to each name
 * @param identity what the certificate of such an agent states
 * @param addresses of their HTTP APIs, each {@code HOST:PORT}; fails with {@link RequestRefused} if none is known
 */
public record Destination(String name, Identity identity, CompletionStage<List<String>> addresses) {
    /** Stands for every client of a region, where the servers do not know the certificate of a node. */
    public static final long ANY_CLIENT = 0;

    private static final long NO_CLIENT = -1;

    /**
     * The certificates that a destination may show. That of a server of the region is always among them, because an
     * agent that is both server and client shows it.
     */
    public record Identity(String region, long clientId) {
        boolean matches(PeerName holder) {
            return holder.region().equals(region)
                    && (holder.role() == PeerRole.SERVER || clientId == ANY_CLIENT || clientId == holder.memberId());
        }
    }

    /** Any server of a region. */
    public static Destination region(String region, CompletionStage<List<String>> addresses) {
        return new Destination("region " + region, new Identity(region, NO_CLIENT), addresses);
    }

    /** One server of a region, such as its leader. */
    public static Destination server(String region, int memberId, String address) {
        return at("server " + memberId + " of region " + region, new Identity(region, NO_CLIENT), address);
    }

    /** The client of a node; {@code clientId} is the number in its certificate, or {@link #ANY_CLIENT}. */
    public static Destination node(String region, String node, long clientId, String address) {
        return at("node " + node, new Identity(region, clientId), address);
    }

    private static Destination at(String name, Identity identity, String address) {
        return new Destination(name, identity, CompletableFuture.completedFuture(List.of(address)));
    }
}
