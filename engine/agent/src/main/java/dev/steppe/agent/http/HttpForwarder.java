package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.BAD_GATEWAY;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.SWITCHING_PROTOCOLS;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.base.OperatingFault;
import dev.steppe.download.ResponseStream;
import dev.steppe.jobspec.Jackson;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.UpgradeRejectedException;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes requests on to other agents, and their responses back, also those without an end. Any thread. */
public final class HttpForwarder {
    /** Marks a request that was passed on; it is not passed on again. */
    static final String HEADER = "X-Steppe-Forwarded";

    private static final int CONNECT_MAX_MS = 5_000;
    private static final int READ_MAX_MS = 1_000;
    private static final int CHANGE_MAX_MS = 30_000;
    private static final int SILENCE_MAX_MS = 20_000;
    private static final int CONNECTIONS_MAX = 256;
    /** WebSockets to one agent. */
    private static final int SOCKETS_MAX = 256;

    /** A longer response is passed on piece by piece. */
    private static final int WHOLE_MAX_BYTES = 32 << 10;

    private static final String INDEX_HEADERS = "x-nomad-";

    private final Vertx loops;
    private final HttpClientAgent client;
    private final WebSocketClient sockets;
    /** For callers without a certificate, whom the certificate of this agent would turn into operators. */
    private final HttpClientAgent keylessClient;

    private final WebSocketClient keylessSockets;
    private final boolean hasTls;

    public HttpForwarder(Vertx loops, @Nullable HttpTls tls) {
        this.loops = loops;
        hasTls = tls != null;
        HttpClientOptions options = new HttpClientOptions().setConnectTimeout(CONNECT_MAX_MS);
        WebSocketClientOptions ofSockets =
                new WebSocketClientOptions().setConnectTimeout(CONNECT_MAX_MS).setMaxConnections(SOCKETS_MAX);
        if (tls != null) {
            tls.secure(options);
            tls.secure(ofSockets);
        }
        client = loops.createHttpClient(options, new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX));
        sockets = loops.createWebSocketClient(ofSockets);
        keylessClient = loops.createHttpClient(
                new HttpClientOptions(options).setKeyCertOptions(null),
                new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX));
        keylessSockets = loops.createWebSocketClient(new WebSocketClientOptions(ofSockets).setKeyCertOptions(null));
    }

    /** New connections use {@code tls}; open ones go on. */
    public void renew(HttpTls tls) throws OperatingFault {
        HttpTls.await(client.updateSSLOptions(tls.ofClient(), true));
        HttpTls.await(sockets.updateSSLOptions(tls.ofClient(), true));
        HttpTls.await(keylessClient.updateSSLOptions(tls.ofKeylessClient(), true));
        HttpTls.await(keylessSockets.updateSSLOptions(tls.ofKeylessClient(), true));
    }

    /** Sends the request to the agent at {@code address}, {@code HOST:PORT}. */
    public void forward(String address, Request request, Exchange exchange) {
        if (exchange.client() != null) { // The other agent would see the certificate of this one.
            exchange.respond(
                    Response.text(FORBIDDEN, "the request of a client is not passed on: send it to " + address));
            return;
        }
        if (request.isForwarded()) {
            exchange.respond(Response.text(
                    ERROR,
                    "the request was passed on already: " + address
                            + " should answer it, so the addresses of these agents do not fit together"));
            return;
        }
        if (!isPermitted(address)) {
            exchange.respond(Response.text(
                    BAD_GATEWAY, "nothing is passed on to " + address + ": without TLS, agents are on this machine"));
            return;
        }
        String uri = request.query().isEmpty() ? request.path() : request.path() + "?" + request.query();
        if (exchange.isUpgrade()) {
            connect(request.lacksCertificate() ? keylessSockets : sockets, address, uri, exchange);
            return;
        }
        (request.lacksCertificate() ? keylessClient : client)
                .request(options(address, HttpMethod.valueOf(request.method()), uri))
                .onFailure(fault -> refuse(address, fault, exchange))
                .onSuccess(sent -> send(address, sent, request, exchange));
    }

    /** Joins the WebSocket that the client wants with one to the other agent. */
    private void connect(WebSocketClient connector, String address, String uri, Exchange exchange) {
        int colon = address.lastIndexOf(':');
        WebSocketConnectOptions options = new WebSocketConnectOptions()
                .setHost(address.substring(0, colon))
                .setPort(Integer.parseInt(address, colon + 1, address.length(), 10))
                .setURI(uri)
                .setAllowOriginHeader(false) // Agents refuse what comes from a web page.
                .putHeader(HEADER, "1");
        loops.runOnContext(start -> connector
                .connect(options)
                .onFailure(fault -> refuseSocket(address, fault, exchange))
                .onSuccess(remote -> {
                    if (hasTls && !HttpTls.mayAnswer(remote, uri)) {
                        remote.close();
                        exchange.respond(Response.text(BAD_GATEWAY, wrongCertificate(address)));
                        return;
                    }
                    remote.pause();
                    SocketRelay toClient = new SocketRelay(true);
                    SocketRelay toAgent = new SocketRelay(false); // A command ends when nobody is there for it.
                    toAgent.connect(new VertxSocket(remote, loops.getOrCreateContext(), toClient));
                    exchange.socket(toAgent).whenComplete((own, fault) -> {
                        if (fault == null) {
                            toClient.connect(own);
                        } else {
                            remote.close();
                        }
                    });
                    remote.resume();
                }));
    }

    private static void refuseSocket(String address, Throwable fault, Exchange exchange) {
        if (fault instanceof UpgradeRejectedException refusal && refusal.getStatus() != SWITCHING_PROTOCOLS) {
            Buffer body = refusal.getBody();
            exchange.respond(
                    Response.text(refusal.getStatus(), body == null ? "refused by " + address : body.toString()));
        } else {
            refuse(address, fault, exchange);
        }
    }

    private static String wrongCertificate(String address) {
        return "the agent at " + address + " has no certificate of a member that may answer this request";
    }

    /** Reads a JSON object from the agent at {@code address}; null if it does not answer soon. */
    public CompletionStage<@Nullable JsonNode> read(String address, String path) {
        if (!isPermitted(address)) {
            return CompletableFuture.completedFuture(null);
        }
        return client.request(options(address, HttpMethod.GET, path).setTimeout(READ_MAX_MS))
                .compose(sent -> hasTls && !HttpTls.mayAnswer(sent.connection(), path)
                        ? Future.failedFuture("no certificate of a member")
                        : sent.send())
                .compose(response -> response.statusCode() == OK
                        ? response.body()
                        : Future.failedFuture("status " + response.statusCode()))
                .toCompletionStage()
                .<@Nullable JsonNode>handle((body, fault) -> fault == null ? json(body) : null);
    }

    /** Reads a long response of the agent at {@code address}. Blocks. */
    public ResponseStream download(String address, String path) throws IOException {
        if (!isPermitted(address)) {
            throw new IOException("without TLS, agents are on this machine, and " + address + " is not");
        }
        return ResponseStream.send(
                client.request(options(address, HttpMethod.GET, path)).compose(sent -> {
                    if (hasTls && !HttpTls.mayAnswer(sent.connection(), path)) {
                        sent.reset();
                        return Future.failedFuture(wrongCertificate(address));
                    }
                    return Future.succeededFuture(sent);
                }),
                SILENCE_MAX_MS);
    }

    /**
     * Sends a request without a body to the agent at {@code address}, and returns the response, which is null if it is
     * no JSON. Fails if that refuses it, or does not answer.
     */
    public CompletionStage<@Nullable JsonNode> change(String address, String method, String path) {
        if (!isPermitted(address)) {
            throw new RequestRefused(BAD_GATEWAY, "nothing is passed on to " + address);
        }
        return client.request(options(address, HttpMethod.valueOf(method), path).setTimeout(CHANGE_MAX_MS))
                .compose(sent -> hasTls && !HttpTls.mayAnswer(sent.connection(), path)
                        ? Future.failedFuture(new RequestRefused(BAD_GATEWAY, wrongCertificate(address)))
                        : sent.send())
                .compose(response -> response.body()
                        .<@Nullable JsonNode>compose(body -> response.statusCode() == OK
                                ? Future.succeededFuture(json(body))
                                : Future.failedFuture(new RequestRefused(response.statusCode(), body.toString()))))
                .toCompletionStage();
    }

    private static @Nullable JsonNode json(Buffer body) {
        try {
            return Jackson.MAPPER.readTree(body.getBytes());
        } catch (IOException e) {
            return null;
        }
    }

    /** Clients name their addresses themselves: one must not lead a server to a stranger. */
    private boolean isPermitted(String address) {
        String port = address.substring(address.lastIndexOf(':') + 1);
        boolean hasPort = port.length() < address.length() - 1
                && !port.isEmpty()
                && port.length() <= 5
                && port.chars().allMatch(c -> c >= '0' && c <= '9');
        return hasPort && (hasTls || LoopbackGuard.isLoopback(address));
    }

    private static RequestOptions options(String address, HttpMethod method, String uri) {
        int colon = address.lastIndexOf(':');
        return new RequestOptions()
                .setMethod(method)
                .setHost(address.substring(0, colon))
                .setPort(Integer.parseInt(address, colon + 1, address.length(), 10))
                .setURI(uri)
                .putHeader(HEADER, "1");
    }

    private void send(String address, HttpClientRequest sent, Request request, Exchange exchange) {
        if (hasTls && !HttpTls.mayAnswer(sent.connection(), request.path())) {
            sent.reset();
            exchange.respond(Response.text(BAD_GATEWAY, wrongCertificate(address)));
            return;
        }
        exchange.onClosed(sent::reset);
        HttpServer.Upload upload = exchange.upload();
        if (upload == null) {
            sent.end(Buffer.buffer(request.body().bytes()));
        } else {
            pump(upload, sent.setChunked(true));
        }
        sent.response()
                .onFailure(fault -> refuse(address, fault, exchange))
                .onSuccess(response -> receive(address, response, exchange));
    }

    /** Takes the next part when the other agent has taken the last one. */
    private static void pump(HttpServer.Upload upload, HttpClientRequest sent) {
        upload.next().whenComplete((part, fault) -> {
            if (fault != null) {
                sent.reset();
            } else if (part.bytes().length == 0) {
                sent.end();
            } else {
                sent.write(Buffer.buffer(part.bytes())).onSuccess(written -> pump(upload, sent));
            }
        });
    }

    private static void refuse(String address, Throwable fault, Exchange exchange) {
        exchange.respond(Response.text(
                BAD_GATEWAY, "the agent at " + address + " cannot be reached (" + fault.getMessage() + "): start it"));
    }

    private void receive(String address, HttpClientResponse response, Exchange exchange) {
        String type = response.getHeader("Content-Type");
        Map<String, String> headers = new LinkedHashMap<>();
        response.headers().forEach((name, value) -> {
            if (name.regionMatches(true, 0, INDEX_HEADERS, 0, INDEX_HEADERS.length())
                    || name.equalsIgnoreCase("Digest")) {
                headers.put(name, value);
            }
        });
        String length = response.getHeader("Content-Length");
        if (response.statusCode() == OK && (length == null || Long.parseLong(length) > WHOLE_MAX_BYTES)) {
            if (length != null) {
                headers.put("Content-Length", length);
            }
            relay(response, exchange.stream(type == null ? "application/octet-stream" : type, headers));
            return;
        }
        response.body()
                .onFailure(fault -> refuse(address, fault, exchange))
                .onSuccess(body -> exchange.respond(new Response(
                        response.statusCode(), type == null ? "" : type, headers, Content.of(body.getBytes()))));
    }

    /** The other agent waits while the caller reads too slowly. */
    private static void relay(HttpClientResponse response, Stream stream) {
        Context loop = Objects.requireNonNull(Vertx.currentContext());
        response.handler(piece -> {
            response.pause();
            stream.send(Content.of(piece.getBytes()))
                    .whenComplete((sent, fault) -> loop.runOnContext(now -> response.resume()));
        });
        response.endHandler(end -> stream.end());
        response.exceptionHandler(fault -> stream.fail());
    }
}
