package dev.steppe.agent.http;

import dev.steppe.connect.Dialer;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.tls.CallerVerdict;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.util.Objects;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Connections to other agents. With TLS, no byte of a request is sent before the peer has shown the expected
 * certificate; without TLS, only this machine is reached. Any thread.
 */
final class AgentConnections {
    static final String WRONG_CERTIFICATE = "it has no certificate of a member that may answer this request";

    private static final int CONNECT_MAX_MS = 10_000;
    /** To one address. More than the forwarder admits for it, so that no request waits for a connection. */
    private static final int CONNECTIONS_MAX = 2 * (Forwarder.BRIEF_MAX + Forwarder.LASTING_MAX);

    private static final int PORT_MAX = 65_535;

    private final Vertx loops;
    private final @Nullable HttpTls tls;
    private final HttpClientAgent certified;
    private final HttpClientAgent keyless;
    private final WebSocketClient sockets;

    /**
     * The other end of a connection.
     *
     * @param address {@code HOST:PORT}
     * @param isKeyless whether this agent withholds its own certificate
     */
    record Peer(String address, Destination.Identity identity, boolean isKeyless) {}

    AgentConnections(Vertx loops, @Nullable HttpTls tls) {
        this.loops = loops;
        this.tls = tls;
        certified = client(loops, tls, false);
        keyless = tls == null ? certified : client(loops, tls, true);
        sockets = loops.createWebSocketClient(new WebSocketClientOptions()
                .setSsl(tls != null)
                .setVerifyHost(false)
                .setConnectTimeout(CONNECT_MAX_MS)
                .setMaxConnections(CONNECTIONS_MAX));
    }

    private static HttpClientAgent client(Vertx loops, @Nullable HttpTls tls, boolean isKeyless) {
        HttpClientOptions options = new HttpClientOptions().setConnectTimeout(CONNECT_MAX_MS);
        if (tls != null) {
            tls.secure(options, isKeyless);
        }
        return loops.httpClientBuilder()
                .with(options)
                .with(new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX))
                // The requests on a connection report its fault. Vert.x would also log it, in a format of its own.
                .withConnectHandler(connection -> {
                    connection.exceptionHandler(fault -> {});
                    PeerCertificate shown = tls == null ? null : tls.peerOf(connection.sslSession());
                    if (shown != null) {
                        shown.watch(loops, connection, () -> {});
                    }
                })
                .build();
    }

    /** A request of which nothing has been sent yet. */
    Future<HttpClientRequest> open(Peer peer, HttpMethod method, String uri, MultiMap headers) {
        RequestOptions options =
                new RequestOptions().setMethod(method).setURI(uri).setHeaders(headers);
        return locate(peer, options)
                .compose(located ->
                        Dialer.request(loops, peer.isKeyless() ? keyless : certified, options.getHost(), options))
                .onFailure(fault -> onFailure(peer, fault))
                .compose(request -> {
                    if (tls == null) {
                        return Future.succeededFuture(request);
                    }
                    HttpConnection connection = request.connection();
                    CallerVerdict verdict = Objects.requireNonNull(PeerCertificate.of(connection))
                            .verdict();
                    if (!verdict.refusal().isEmpty() || tls.showsFormerCertificate(connection)) {
                        // The pool has kept it from an earlier time. The handshake of a new one decides.
                        request.exceptionHandler(closed -> {});
                        return connection.close().transform(closed -> open(peer, method, uri, headers));
                    }
                    // Otherwise a client that took the address of another agent would receive its requests and tokens.
                    PeerName holder = verdict.name();
                    if (holder == null || !peer.identity().matches(holder)) {
                        request.exceptionHandler(closed -> {});
                        connection.close();
                        request.reset();
                        return Future.<HttpClientRequest>failedFuture(new SSLPeerUnverifiedException(WRONG_CERTIFICATE))
                                .onFailure(fault -> onFailure(peer, fault));
                    }
                    // Under TLS 1.3, the peer refuses this agent's certificate only after the handshake.
                    request.response().onFailure(fault -> onFailure(peer, fault));
                    return Future.succeededFuture(request);
                });
    }

    private void onFailure(Peer peer, Throwable fault) {
        if (tls != null) {
            tls.onFailure(peer.address(), fault);
        }
    }

    /** The headers of a WebSocket leave as soon as it is connected, so the TLS handshake checks the identity. */
    Future<WebSocket> openSocket(Peer peer, String uri, MultiMap headers) {
        WebSocketConnectOptions options = new WebSocketConnectOptions()
                .setURI(uri)
                .setHeaders(headers)
                .setAllowOriginHeader(false); // Agents refuse what comes from a web page.
        if (tls != null) {
            options.setSslOptions(tls.expecting(peer.identity(), peer.isKeyless()));
        }
        return locate(peer, options)
                .compose(located -> Dialer.inTurn(
                        loops,
                        options.getHost(),
                        options.getPort(),
                        server -> sockets.connect(options.setServer(server))))
                .onFailure(fault -> onFailure(peer, fault))
                .onSuccess(socket -> {
                    PeerCertificate shown = tls == null ? null : tls.peerOf(socket.sslSession());
                    if (shown != null) {
                        shown.watch(loops, () -> !socket.isClosed(), () -> {}, socket::close);
                    }
                });
    }

    /** Clients name their addresses themselves: one must not lead a server to a stranger. */
    private Future<?> locate(Peer peer, RequestOptions options) {
        String address = peer.address();
        int colon = address.lastIndexOf(':');
        int port;
        try {
            port = Integer.parseInt(address.substring(colon + 1));
        } catch (NumberFormatException malformed) {
            port = 0;
        }
        if (colon < 1 || port < 1 || port > PORT_MAX) {
            return Future.failedFuture("that is no address of the form HOST:PORT");
        } else if (tls == null && !LoopbackGuard.isLoopback(address)) {
            return Future.failedFuture("without TLS, agents are on this machine");
        }
        return Future.succeededFuture(
                options.setHost(address.substring(0, colon)).setPort(port));
    }
}
