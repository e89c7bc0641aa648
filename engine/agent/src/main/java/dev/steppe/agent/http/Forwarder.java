package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.AgentConnections.Peer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.download.ResponseStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to other agents, be it to a region, a leader or a node, and relays their responses. A request carries
 * the token of its user, and this agent's certificate only if the user has shown one, so being forwarded grants
 * nothing. Each destination has its own limits and connections, so a silent one holds up only the requests to it.
 *
 * <p>Any thread may call; the open requests are owned by one event loop.
 */
public final class Forwarder {
    /** Open requests to one destination that wait for no change. */
    static final int BRIEF_MAX = 1_024;
    /** Open blocking queries and streams to one destination. */
    static final int LASTING_MAX = 4_096;

    static final long TICK_MS = 1_000;

    private static final int DOWNLOAD_SILENCE_MAX_MS = 20_000;

    private final Context loop;
    private final AgentConnections connections;
    private final PeerMonitor monitor;
    private final Map<Share, Set<ForwardedRequest>> open = new HashMap<>();

    /**
     * How a request is forwarded.
     *
     * @param waitMs how long the destination may wait for a change; {@link #UNBOUNDED} for a stream
     * @param effect whether it can be sent again
     */
    public record Terms(long waitMs, Effect effect) {
        public static final long UNBOUNDED = Long.MAX_VALUE;

        boolean isLasting() {
            return waitMs > 0;
        }
    }

    /** What it would do to send a request twice. */
    public enum Effect {
        /** Nothing: the request changes nothing. */
        NONE,
        /** Nothing if the servers keep receipts. */
        RECEIPTED,
        /** It could be carried out twice. */
        UNREPEATABLE
    }

    /** The requests that share a limit. */
    private record Share(String destination, boolean isLasting) {}

    /** A forwarder that keeps its own time. */
    public static Forwarder start(Vertx loops, @Nullable HttpTls tls) {
        Forwarder forwarder = new Forwarder(loops, tls);
        forwarder.loop.runOnContext(now -> forwarder.scheduleTick());
        return forwarder;
    }

    /**
     * A periodic timer would make up for the ticks that it missed while this process was paused, all at once, and so
     * count the pause as silence of the destinations.
     */
    private void scheduleTick() {
        loop.owner().setTimer(TICK_MS, timer -> {
            tick();
            scheduleTick();
        });
    }

    /** A forwarder whose time passes by {@link #tick}. */
    Forwarder(Vertx loops, @Nullable HttpTls tls) {
        loop = loops.getOrCreateContext();
        connections = new AgentConnections(loops, tls);
        monitor = new PeerMonitor(connections);
    }

    /**
     * Sends the request to an agent of the destination, and responds with what that agent responds, or why none did.
     */
    public void forward(Destination destination, Request request, Terms terms, Exchange exchange) {
        if (request.provenance().hopCount() >= Provenance.HOPS_MAX) {
            exchange.respond(Response.text(
                    ERROR,
                    "the request was forwarded " + Provenance.HOPS_MAX + " times and has not reached "
                            + destination.name() + ": check the addresses that the agents advertise"));
            return;
        }
        if (exchange.client() != null) {
            exchange.respond(Response.text(FORBIDDEN, "a client must request data from the node that has them"));
            return;
        }
        boolean withholdsKey = request.lacksCertificate();
        destination.addresses().whenComplete((addresses, fault) -> {
            if (fault == null) {
                List<Peer> peers = addresses.stream()
                        .distinct()
                        .map(address -> new Peer(address, destination.identity(), withholdsKey))
                        .toList();
                loop.runOnContext(now -> admit(destination.name(), peers, request, terms, exchange));
            } else {
                Throwable cause = fault.getCause() == null ? fault : fault.getCause();
                int status = cause instanceof RequestRefused refused ? refused.status() : ERROR;
                exchange.respond(Response.text(status, String.valueOf(cause.getMessage())));
            }
        });
    }

    /**
     * Sends a request of this agent, and collects the response. Where no agent responds, that has the status 502, 503
     * or 504.
     *
     * @param uri the path with its query
     * @param secret of the token on whose behalf it is sent; empty for none
     */
    public CompletionStage<Response> send(
            Destination destination, String method, String uri, String secret, Content body) {
        int mark = uri.indexOf('?');
        String path = mark < 0 ? uri : uri.substring(0, mark);
        String query = mark < 0 ? "" : uri.substring(mark + 1);
        ResponseCollector collector = new ResponseCollector();
        forward(
                destination,
                new Request(method, path, query, null, "", Provenance.OWN, secret, body, false),
                new Terms(0, method.equals("GET") ? Effect.NONE : Effect.RECEIPTED),
                collector);
        return collector.response();
    }

    /** Reads a long response from a node. This agent shows its certificate, also that of a client. Blocks. */
    public ResponseStream download(Destination node, String path) throws IOException {
        return ResponseStream.send(
                Future.fromCompletionStage(node.addresses(), loop)
                        .compose(addresses -> connections.open(
                                new Peer(addresses.get(0), node.identity(), false),
                                HttpMethod.GET,
                                path,
                                Provenance.OWN.next("").headers())),
                DOWNLOAD_SILENCE_MAX_MS);
    }

    private void admit(String destination, List<Peer> peers, Request request, Terms terms, Exchange exchange) {
        Set<ForwardedRequest> share =
                open.computeIfAbsent(new Share(destination, terms.isLasting()), _ -> new LinkedHashSet<>());
        if (share.size() >= (terms.isLasting() ? LASTING_MAX : BRIEF_MAX)) {
            String kind = terms.isLasting() ? "blocking queries and streams" : "requests";
            exchange.respond(Response.text(
                    UNAVAILABLE, share.size() + " " + kind + " to " + destination + " are open already: try again"));
            return;
        }
        ForwardedRequest forwarded = new ForwardedRequest(
                new ForwardedRequest.Candidates(destination, peers, monitor),
                new Attempt.Transfer(request, exchange, connections, loop),
                terms,
                share::remove);
        share.add(forwarded);
        forwarded.start();
    }

    /** Lets one tick pass. */
    void tick() {
        loop.runOnContext(now -> {
            monitor.onTick();
            open.values().removeIf(Set::isEmpty);
            open.values().stream().flatMap(Set::stream).toList().forEach(ForwardedRequest::onTick);
        });
    }
}
