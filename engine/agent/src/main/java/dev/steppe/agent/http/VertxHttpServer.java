package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.TOO_MANY_REQUESTS;

import dev.steppe.access.Authorizer;
import dev.steppe.access.Principal;
import dev.steppe.agent.http.OpenConnections.Verdict;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.TaskApi;
import dev.steppe.command.Role;
import dev.steppe.connect.EventLoops;
import dev.steppe.transport.tls.CallerVerdict;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import org.jspecify.annotations.Nullable;

/** An {@link HttpServer} of Vert.x. Its event loops read requests and write responses, and never compute one. */
public final class VertxHttpServer implements HttpServer {
    public static final String HOST = "127.0.0.1";
    /** Connections of a port are spread over this many event loops. */
    private static final int LISTENERS = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);

    /** Vert.x lets listeners share any free port if they name the same negative number. */
    private static final AtomicInteger LAST_SHARED_PORT = new AtomicInteger();

    /** Longer than the longest blocking query. */
    private static final int IDLE_MAX_SECONDS = 600;

    private static final String NO_OPERATOR =
            "the certificate of a client may not use this API: use one of an operator";

    private static final long CLOSE_WAIT_SECONDS = 10;
    /** How long a refused connection may take to ask for something, and so to learn why. */
    private static final long REFUSED_MAX_MS = 2_000;

    /** Vert.x needs a bound, but {@link PeerCertificate} decides when an open request must end. */
    private static final Duration DRAIN_MAX = Duration.ofDays(365);

    private static final MemoryBudget REQUESTS = MemoryBudget.ofHeap();
    private static final MemoryBudget RESPONSES = MemoryBudget.ofHeap();

    private final List<io.vertx.core.http.HttpServer> listeners;

    private VertxHttpServer(List<io.vertx.core.http.HttpServer> listeners) {
        this.listeners = listeners;
    }

    /** The event loops; close it after the servers. */
    public static Vertx loops() {
        return EventLoops.start(LISTENERS + 1); // one more for forwarded requests
    }

    /** Closes the event loops. */
    public static void close(Vertx loops) {
        try {
            loops.close().toCompletionStage().toCompletableFuture().get(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("the HTTP server did not end", e);
        }
    }

    /**
     * Where a server listens, and how much memory its clients may take.
     *
     * @param port 0 stands for any free port
     * @param requests bounds the requests that are being read or handled
     * @param responses bounds the responses that are being sent
     */
    public record Binding(String host, int port, int bodyMaxBytes, MemoryBudget requests, MemoryBudget responses) {
        /** With the budgets that all servers of the process share, as they share its heap. */
        public Binding(String host, int port, int bodyMaxBytes) {
            this(host, port, bodyMaxBytes, REQUESTS, RESPONSES);
        }
    }

    /** Blocks until it listens. */
    public static VertxHttpServer listen(
            Vertx loops, Binding binding, @Nullable HttpTls tls, OpenConnections connections, Handler handler)
            throws OperatingFault {
        return listen(loops, binding, tls, connections, handler, LISTENERS);
    }

    static VertxHttpServer listen(
            Vertx loops,
            Binding binding,
            @Nullable HttpTls tls,
            OpenConnections connections,
            Handler handler,
            int listenerCount)
            throws OperatingFault {
        HttpServerOptions options = options();
        if (tls != null) {
            tls.secure(options);
        }
        int port = binding.port() == 0 ? LAST_SHARED_PORT.decrementAndGet() : binding.port();
        List<io.vertx.core.http.HttpServer> listeners = new ArrayList<>();
        for (int i = 0; i < listenerCount; i++) {
            io.vertx.core.http.HttpServer server = loops.createHttpServer(options);
            serve(server, loops, binding, tls, connections, handler);
            listen(loops, server, binding.host(), port);
            listeners.add(server);
        }
        return new VertxHttpServer(listeners);
    }

    /**
     * Listens on a new Unix socket, without TLS. The kernel limits the path that is bound to 107 bytes, so that path
     * leads through a symbolic link in the temporary directory. Blocks until it listens.
     */
    public static TaskApi.Listener listen(
            Vertx loops, Path socket, int bodyMaxBytes, OpenConnections connections, Handler handler)
            throws IOException {
        io.vertx.core.http.HttpServer server = loops.createHttpServer(options());
        serve(server, loops, new Binding(socket.toString(), 0, bodyMaxBytes), null, connections, handler);
        Path directory = Files.createTempDirectory("steppe-");
        Path link = directory.resolve("d");
        try {
            Files.createSymbolicLink(
                    link, Objects.requireNonNull(socket.toAbsolutePath().getParent()));
            server.listen(SocketAddress.domainSocketAddress(
                            link.resolve(socket.getFileName()).toString()))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
            return () -> closeLater(server);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closeLater(server);
            throw new IOException("interrupted before the socket listened", e);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException | IllegalStateException e) {
            closeLater(server);
            throw new IOException("cannot listen: " + Objects.requireNonNullElse(e.getCause(), e), e);
        } finally {
            Files.deleteIfExists(link);
            Files.delete(directory);
        }
    }

    private static void closeLater(io.vertx.core.http.HttpServer server) {
        try {
            server.close();
        } catch (RejectedExecutionException ended) {
            System.getLogger("dev.steppe").log(System.Logger.Level.DEBUG, "the event loops have closed the socket");
        }
    }

    private static HttpServerOptions options() {
        return new HttpServerOptions()
                .setHandle100ContinueAutomatically(true)
                .setHttp2ClearTextEnabled(false)
                .setIdleTimeout(IDLE_MAX_SECONDS);
    }

    private static void serve(
            io.vertx.core.http.HttpServer server,
            Vertx loops,
            Binding binding,
            @Nullable HttpTls tls,
            OpenConnections connections,
            Handler handler) {
        Set<HttpConnection> refused = ConcurrentHashMap.newKeySet(); // look-up only
        server.requestHandler(request -> {
            if (!connections.drain().admits(request)) {
                request.connection().close();
                return;
            }
            VertxExchange exchange =
                    new VertxExchange(request, loops.getOrCreateContext(), binding.responses(), connections);
            if (refused.contains(request.connection())) {
                exchange.respondAndClose(TOO_MANY_REQUESTS, connections.message() + ": close one, and try again");
                return;
            }
            String refusal = tls == null ? "" : refusal(request, exchange, tls);
            if (refusal.isEmpty()) {
                new VertxRequestReader(request, exchange, binding.requests(), binding.bodyMaxBytes(), handler).start();
            } else {
                exchange.respondAndClose(FORBIDDEN, refusal);
            }
        });
        server.connectionHandler(connection -> {
            HeadMeter.attach(connection, binding.requests());
            PeerCertificate shown = tls == null ? null : tls.peerOf(connection.sslSession());
            if (shown != null) {
                shown.watch(loops, connection, () -> connection.shutdown(DRAIN_MAX));
            }
            // Each task's socket counts as an address, so that one task cannot use up the connections of all.
            SocketAddress peer = connection.remoteAddress();
            String address = peer == null || peer.isDomainSocket() ? binding.host() : VertxExchange.hostOf(peer);
            admit(loops, connection, address, connections, refused);
        });
    }

    /** Each deployment gets the next event loop. */
    private static void listen(Vertx loops, io.vertx.core.http.HttpServer server, String host, int port)
            throws OperatingFault {
        String address = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        try {
            loops.deployVerticle(context -> server.listen(port, address))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperatingFault("interrupted before the HTTP server listened", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw new OperatingFault(
                    cause instanceof BindException || cause instanceof IOException
                            ? "cannot listen on " + host + ":" + Math.max(0, port) + " (" + cause.getMessage()
                                    + "): name another port"
                            : "the HTTP server does not start: " + cause,
                    e);
        }
    }

    /**
     * Every route is listed for operators; a client may only request the data that it takes over. With ACLs, other
     * callers go on to the check of their tokens. Decided before the body is read, and before anything is passed on.
     *
     * @return why the request is refused; empty if it is not
     */
    private static String refusal(HttpServerRequest request, VertxExchange exchange, HttpTls tls) {
        PeerCertificate shown = PeerCertificate.of(request.connection());
        if (shown != null) {
            CallerVerdict verdict = shown.verdict();
            if (!verdict.refusal().isEmpty()) {
                return verdict.refusal();
            } else if (exchange.isUpgrade()) {
                shown.onUpgrade();
            }
            Principal principal = HttpTls.principal(verdict);
            if (principal == null) {
                return "a certificate with URIs, of which none names a member, may not use this API: an operator's"
                        + " certificate has no URI";
            } else if (principal.kind() != Principal.Kind.NODE) {
                return Authorizer.isUnrestricted(principal, Role.OPERATOR) ? "" : NO_OPERATOR;
            } else if (ApiPaths.isSnapshotRequest(request.method().name(), request.uri())) {
                exchange.sentBy(principal);
                return "";
            }
        }
        exchange.sentWithoutCertificate();
        return tls.acceptsTokens() ? "" : NO_OPERATOR;
    }

    private static void admit(
            Vertx loops,
            HttpConnection connection,
            String address,
            OpenConnections connections,
            Set<HttpConnection> refused) {
        Verdict verdict = connections.open(address);
        connection.closeHandler(closed -> {
            refused.remove(connection);
            connections.close(address, verdict);
        });
        if (verdict == Verdict.REFUSED) {
            refused.add(connection);
            loops.setTimer(REFUSED_MAX_MS, late -> connection.close());
        } else if (verdict == Verdict.CLOSED) {
            connection.close();
        }
    }

    @Override
    public int port() {
        return listeners.get(0).actualPort();
    }

    @Override
    public void close() {
        listeners.forEach(server ->
                server.close().toCompletionStage().toCompletableFuture().join());
    }
}
