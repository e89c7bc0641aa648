package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.connect.ClientTls;
import dev.steppe.connect.HostAddresses;
import dev.steppe.connect.HttpClients;
import dev.steppe.connect.WebAddresses;
import dev.steppe.jobspec.Jackson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Sends requests to the HTTP API of one Consul agent. Has no thread until it is needed. Any thread. */
final class ConsulApi implements AutoCloseable {
    /** How long a blocking query waits for a change. Consul adds up to a sixteenth. */
    static final long WAIT_S = 60;

    /** Requests that may block at a time. By default Consul takes 200 connections from one address. */
    static final int BLOCKING_MAX = 100;

    private static final System.Logger LOG = System.getLogger(ConsulApi.class.getName());
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int FORBIDDEN = 403;
    private static final int QUICK_CONNECTIONS_MAX = 8;
    private static final int QUOTE_MAX_CHARS = 200;

    private final ConsulConfig config;
    private @Nullable Connections connections;
    private volatile boolean isClosed;
    /** Set when a request gets no response, which renewed TLS files may cure. */
    private volatile boolean hasFailed;

    /** Blocking queries have a pool of their own, so that no other request waits for one. */
    private record Connections(HttpClient quick, HttpClient blocking, List<Buffer> files) {}

    /** @param index of the data, for the next blocking query; 0 if the response has none */
    record Response(int status, long index, String text) {
        boolean isOk() {
            return status == OK;
        }

        JsonNode json() throws IOException {
            return Jackson.MAPPER.readTree(text);
        }

        /** For people, if it is not {@link #isOk}. */
        String refusal() {
            String line = text.lines().findFirst().orElse("").strip();
            return "Consul responds " + status + " " + line.substring(0, Math.min(line.length(), QUOTE_MAX_CHARS))
                    + (status == FORBIDDEN ? "; check the node's consul.token" : "");
        }
    }

    ConsulApi(ConsulConfig config) {
        this.config = config;
    }

    /** A name as a part of a path or query. */
    static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** For people, about a request that has failed without a response. */
    String unreachable(Throwable fault) {
        Throwable cause = fault;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return "Consul at " + config.address() + " cannot be reached: "
                + Objects.requireNonNullElse(
                        cause.getMessage(), cause.getClass().getSimpleName());
    }

    /**
     * Sends a request and waits for its response.
     *
     * @param target the path after {@code /v1/}, with its query
     */
    Response call(HttpMethod method, String target, @Nullable JsonNode body) throws IOException, InterruptedException {
        knock();
        CompletableFuture<Response> response = send(method, target, body, false);
        try {
            // A client that is closed meanwhile may never complete it.
            return response.get(3 * config.timeoutMs(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(unreachable(e), e);
        }
    }

    /** Reads a document; a refusal is a fault. */
    JsonNode read(String target) throws IOException, InterruptedException {
        Response response = call(HttpMethod.GET, target, null);
        if (!response.isOk()) {
            throw new IOException(response.refusal());
        }
        return response.json();
    }

    /** Adds a service to the agent, or replaces it with all its checks. */
    Response register(JsonNode service) throws IOException, InterruptedException {
        return call(HttpMethod.PUT, "agent/service/register?replace-existing-checks=true", service);
    }

    /** Removes a service from the agent, and logs a refusal. */
    void deregister(String id) throws IOException, InterruptedException {
        Response response = call(HttpMethod.PUT, "agent/service/deregister/" + encoded(id), null);
        if (!response.isOk() && response.status() != NOT_FOUND) {
            LOG.log(Level.WARNING, "the service {0} is not removed: {1}", id, response.refusal());
        }
    }

    /** Whether the operator has set anything. The defaults apply also on a machine that is meant to have no Consul. */
    boolean isExpected() {
        return !config.equals(ConsulConfig.at(URI.create("http://" + ConsulConfig.DEFAULT_ADDRESS)));
    }

    /** Most nodes have no Consul, and should not pay for an event loop. */
    private void knock() throws IOException {
        synchronized (this) {
            if (connections != null) {
                return;
            }
        }
        try {
            HostAddresses.of(WebAddresses.host(config.address()), WebAddresses.port(config.address()))
                    .connect(config.timeoutMs())
                    .close();
        } catch (IOException e) {
            throw new IOException(unreachable(e), e);
        }
    }

    /** Sends a request; {@code isBlocking} if Consul may hold it for {@link #WAIT_S}. Does not block. */
    CompletableFuture<Response> send(HttpMethod method, String target, @Nullable JsonNode body, boolean isBlocking) {
        long silenceMaxMs = config.timeoutMs() + (isBlocking ? TimeUnit.SECONDS.toMillis(WAIT_S) * 17 / 16 : 0);
        Buffer content = Buffer.buffer(body == null ? "" : body.toString());
        try {
            Connections open = connections();
            HttpClient client = isBlocking ? open.blocking : open.quick;
            return HttpClients.request(
                            client, WebAddresses.host(config.address()), options(method, target, silenceMaxMs))
                    .compose(request ->
                            (body == null ? request.send() : request.send(content)).compose(ConsulApi::whole))
                    .recover(fault -> {
                        hasFailed = true;
                        return Future.failedFuture(fault);
                    })
                    .toCompletionStage()
                    .toCompletableFuture();
        } catch (OperatingFault unusable) {
            return CompletableFuture.failedFuture(new IOException(unusable.getMessage()));
        } catch (RuntimeException e) { // The client has ended.
            return CompletableFuture.failedFuture(e);
        }
    }

    private RequestOptions options(HttpMethod method, String target, long silenceMaxMs) {
        RequestOptions options = new RequestOptions()
                .setMethod(method)
                .setHost(WebAddresses.host(config.address()))
                .setPort(WebAddresses.port(config.address()))
                .setURI("/v1/" + target)
                .setConnectTimeout(config.timeoutMs())
                .setIdleTimeout(silenceMaxMs);
        if (!config.token().isEmpty()) {
            options.putHeader("X-Consul-Token", config.token());
        }
        if (!config.auth().isEmpty()) {
            byte[] credentials = config.auth().getBytes(StandardCharsets.UTF_8);
            options.putHeader("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        return options;
    }

    private static Future<Response> whole(HttpClientResponse response) {
        String index = response.getHeader("X-Consul-Index");
        return response.body()
                .map(body -> new Response(
                        response.statusCode(), index == null ? 0 : Long.parseLong(index), body.toString()));
    }

    /** Runs {@code action} on the event loop after {@code delayMs}, unless the client ends before. */
    void after(long delayMs, Runnable action) {
        HttpClients.after(delayMs, () -> {
            if (!isClosed) {
                action.run();
            }
        });
    }

    private synchronized Connections connections() throws OperatingFault {
        if (isClosed) {
            throw new RejectedExecutionException("the client has ended");
        } else if (connections != null && !hasFailed) {
            return connections;
        }
        hasFailed = false;
        List<Buffer> files = files(config).contents();
        Connections before = connections;
        if (before != null && files.equals(before.files)) {
            return before;
        }
        HttpClientOptions options = files(config).secure(new HttpClientOptions());
        if (config.address().getScheme().equals("https")) {
            boolean isVerifying = config.tls().isVerifying();
            options.setSsl(true).setTrustAll(!isVerifying).setVerifyHost(isVerifying);
        }
        connections = new Connections(
                HttpClients.create(options, QUICK_CONNECTIONS_MAX), HttpClients.create(options, BLOCKING_MAX), files);
        if (before != null) {
            var _ = Future.join(
                    before.quick.shutdown(2 * WAIT_S, TimeUnit.SECONDS),
                    before.blocking.shutdown(2 * WAIT_S, TimeUnit.SECONDS));
        }
        return connections;
    }

    /** The files that are in use. */
    static ClientTls files(ConsulConfig config) {
        ConsulConfig.Tls tls = config.tls();
        return config.address().getScheme().equals("https")
                ? new ClientTls(
                        tls.isVerifying() ? path(tls.caFile()) : null, null, path(tls.certFile()), path(tls.keyFile()))
                : ClientTls.NONE;
    }

    private static @Nullable Path path(String name) {
        return name.isEmpty() ? null : Path.of(name);
    }

    /** Ends all requests. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (connections != null) {
            var _ = Future.join(connections.quick.close(), connections.blocking.close());
        }
    }
}
