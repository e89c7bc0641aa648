package dev.steppe.agent.remote;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NO_CONTENT;
import static java.net.HttpURLConnection.HTTP_OK;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the HTTP API of one agent, for one region and namespace. Paths begin with {@code /v1/}; what stands
 * between their slashes is {@linkplain #encoded encoded}. Thread-safe.
 */
public final class AgentClient {
    /** The longest time for which {@link #poll} waits. */
    public static final long POLL_MAX_MS = 60_000;

    private static final Duration RESPONSE_MAX = Duration.ofSeconds(60);
    private static final String TOKEN_HEADER = "X-Nomad-Token";
    private static final int MULTI_STATUS = 207;
    private static final String BULLET = "\t* ";
    private static final int ERROR_MAX_BYTES = 1 << 20;

    private final AgentEndpoint endpoint;
    private final URI address;
    private final String region;
    private final String namespace;
    private final String secret;
    private final boolean isStale;

    private AgentClient(
            AgentEndpoint endpoint, URI address, String region, String namespace, String secret, boolean isStale) {
        this.isStale = isStale;
        this.secret = secret;
        this.endpoint = endpoint;
        this.address = address;
        this.region = region;
        this.namespace = namespace;
    }

    /**
     * A client of the agent at {@code address}, such as {@code http://127.0.0.1:4646}.
     *
     * @param region empty = the agent's
     * @param namespace empty = {@code default}, or that of a submitted job
     */
    public static AgentClient of(String address, String region, String namespace) throws OperatingFault {
        return of(address, region, namespace, OperatorTls.NONE);
    }

    /** The same, with the files that {@code tls} names if the address begins with {@code https}. */
    public static AgentClient of(String address, String region, String namespace, OperatorTls tls)
            throws OperatingFault {
        URI parsed;
        try {
            parsed = URI.create(address.endsWith("/") ? address.substring(0, address.length() - 1) : address);
        } catch (IllegalArgumentException malformed) {
            throw noAddress(address);
        }
        String scheme = String.valueOf(parsed.getScheme());
        boolean isPlain = String.valueOf(parsed.getPath()).isEmpty() && parsed.getQuery() == null;
        if (!(scheme.equals("http") || scheme.equals("https")) || parsed.getHost() == null || !isPlain) {
            throw noAddress(address);
        }
        return new AgentClient(new AgentEndpoint(parsed, tls), parsed, region, namespace, "", false);
    }

    /** Ends all HTTP clients of a process that is about to exit. Otherwise the JVM waits 300 ms for their selectors. */
    public static void endAll() {
        Thread[] threads = new Thread[Thread.activeCount()];
        for (int i = Thread.enumerate(threads) - 1; i >= 0; i--) {
            if (threads[i].getName().endsWith("-SelectorManager")) {
                threads[i].interrupt();
            }
        }
    }

    private static OperatingFault noAddress(String address) {
        return new OperatingFault("\"" + address + "\" is no address of an agent: write it like http://127.0.0.1:4646");
    }

    /** The same agent, for requests about another region. */
    public AgentClient inRegion(String other) {
        return new AgentClient(endpoint, address, other, namespace, secret, isStale);
    }

    /** The same agent, which may respond from its own state while it has no leader. */
    public AgentClient stale() {
        return new AgentClient(endpoint, address, region, namespace, secret, true);
    }

    /** The namespace of its requests. */
    public String namespace() {
        return namespace.isEmpty() ? "default" : namespace;
    }

    /** The same agent, for requests about this namespace unless one was chosen. */
    public AgentClient withDefaultNamespace(String other) {
        return namespace.isEmpty() ? new AgentClient(endpoint, address, region, other, secret, isStale) : this;
    }

    /** The same agent, with the secret of an ACL token in each request; empty = none. */
    public AgentClient withToken(String newSecret) throws OperatingFault {
        String stripped = newSecret.strip();
        // The HTTP client would refuse such a header with a message that quotes it.
        if (!stripped.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new OperatingFault(
                    "the token has a character that no secret has: check --token, STEPPE_TOKEN and NOMAD_TOKEN");
        }
        return new AgentClient(endpoint, address, region, namespace, stripped, isStale);
    }

    /** The address of the agent, without a slash at its end. */
    public String address() {
        return address.toString();
    }

    /** The region that was chosen; empty = the agent's. */
    public String region() {
        return region;
    }

    /** {@code text} as a part of a path, or as the value of a parameter. */
    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** A response, and the index after which {@link #poll} waits for the next one. */
    public record Reply(JsonNode json, long index) {}

    /** Reads an object. */
    public JsonNode read(String path) throws OperatingFault, InterruptedException {
        return exchange("GET", path, null, RESPONSE_MAX).json();
    }

    /** A part of a list, and the {@code next_token} of the next part; empty after the last one. */
    public record Page(JsonNode rows, String nextToken) {}

    /** Reads a part of a list. */
    public Page page(String path) throws OperatingFault, InterruptedException {
        HttpResponse<InputStream> response = accepted("GET", path, null, RESPONSE_MAX);
        return new Page(
                json(response, "GET " + path),
                response.headers().firstValue("X-Nomad-NextToken").orElse(""));
    }

    /** Reads a response that is no JSON. */
    public String text(String path) throws OperatingFault, InterruptedException {
        return getText(path).text();
    }

    /** A response as it was sent, and its index. */
    public record TextReply(String text, long index) {}

    /** Reads a response without parsing it. */
    public TextReply getText(String path) throws OperatingFault, InterruptedException {
        HttpResponse<InputStream> response = accepted("GET", path, null, RESPONSE_MAX);
        try (InputStream content = response.body()) {
            return new TextReply(new String(content.readAllBytes(), StandardCharsets.UTF_8), indexOf(response));
        } catch (IOException fault) {
            throw unreachable(fault);
        }
    }

    /** Reads an object; null if it does not exist. */
    public @Nullable JsonNode find(String path) throws OperatingFault, InterruptedException {
        try {
            return read(path);
        } catch (RefusedByAgent refusal) {
            if (refusal.isMissing()) {
                return null;
            }
            throw refusal;
        }
    }

    /** Reads an object when it has changed after {@code index}, or as it is after {@code waitMs}. */
    public Reply poll(String path, long index, long waitMs) throws OperatingFault, InterruptedException {
        String held = index == 0 ? path : with(path, "index=" + index + "&wait=" + waitMs + "ms");
        return exchange("GET", held, null, RESPONSE_MAX.plusMillis(waitMs));
    }

    /** Changes something. */
    public JsonNode put(String path, JsonNode body) throws OperatingFault, InterruptedException {
        return put(path, body.toString());
    }

    /** The same with a body that is JSON already. */
    public JsonNode put(String path, String body) throws OperatingFault, InterruptedException {
        return exchange("PUT", path, body, RESPONSE_MAX).json();
    }

    /** Removes or stops something. */
    public JsonNode delete(String path) throws OperatingFault, InterruptedException {
        return exchange("DELETE", path, null, RESPONSE_MAX).json();
    }

    /** Reads a response that may have no end. The caller closes it. */
    public InputStream open(String path) throws OperatingFault, InterruptedException {
        return download(path).body();
    }

    /** The same with the headers of the response. */
    public HttpResponse<InputStream> download(String path) throws OperatingFault, InterruptedException {
        HttpResponse<InputStream> response = send(request("GET", path, null).build());
        if (response.statusCode() == HTTP_OK) {
            return response;
        }
        throw refusal(response, "GET " + path);
    }

    /** Sends any request, and returns the response whatever its status. The caller closes its body. */
    public HttpResponse<InputStream> call(String method, String path, byte[] body)
            throws OperatingFault, InterruptedException {
        return send(
                request(path).method(method, BodyPublishers.ofByteArray(body)).build());
    }

    /** The health of an agent, and whether the agent works. */
    public record Health(boolean isOk, JsonNode json) {}

    /** Reads the agent's health, which comes with status 500 if the agent does not work. */
    public Health health() throws OperatingFault, InterruptedException {
        String path = "/v1/agent/health";
        HttpResponse<InputStream> response =
                send(request("GET", path, null).timeout(RESPONSE_MAX).build());
        boolean isOk = response.statusCode() == HTTP_OK;
        boolean isJson =
                response.headers().firstValue("Content-Type").orElse("").startsWith("application/json");
        if (!isOk && !isJson) {
            throw refusal(response, "GET " + path);
        }
        return new Health(isOk, json(response, "GET " + path));
    }

    /** Sends a file of any size as the body of a PUT; returns the headers of the response. */
    public HttpHeaders upload(String path, Path file) throws OperatingFault, InterruptedException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new OperatingFault(file + " is no file that can be read: check its name and permissions");
        }
        try {
            HttpResponse<InputStream> response =
                    send(request(path).PUT(BodyPublishers.ofFile(file)).build());
            if (response.statusCode() != HTTP_OK) {
                throw refusal(response, "PUT " + path);
            }
            response.body().close();
            return response.headers();
        } catch (IOException fault) {
            throw new OperatingFault(file + " cannot be sent: " + fault, fault);
        }
    }

    /** Opens a WebSocket. */
    public WebSocket connect(String path, WebSocket.Listener listener) throws OperatingFault, InterruptedException {
        try {
            return endpoint.call(route -> openSocket(route, uri(path), listener));
        } catch (IOException fault) {
            if (fault instanceof WebSocketHandshakeException refused && refused.getResponse() != null) {
                HttpResponse<?> response = refused.getResponse();
                String message = response.body() instanceof String text ? text : "";
                throw refusal(response.statusCode(), message, "GET " + path);
            }
            throw unreachable(fault);
        }
    }

    private WebSocket openSocket(AgentEndpoint.Route route, URI uri, WebSocket.Listener listener)
            throws IOException, InterruptedException {
        WebSocket.Builder builder = route.http().newWebSocketBuilder().connectTimeout(AgentEndpoint.CONNECT_MAX);
        route.addHost(builder::header);
        try {
            return (secret.isEmpty() ? builder : builder.header(TOKEN_HEADER, secret))
                    .buildAsync(URI.create(route.of(uri).toString().replaceFirst("^http", "ws")), listener)
                    .get();
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException fault ? fault : new IOException(failure);
        }
    }

    private static String with(String path, String parameters) {
        return path + (path.contains("?") ? "&" : "?") + parameters;
    }

    /** The address of {@code path} at the agent, with the region and the namespace. */
    public URI uri(String path) {
        String read = isStale ? with(path, "stale=true") : path;
        String whole = region.isEmpty() ? read : with(read, "region=" + encoded(region));
        return URI.create(address + (namespace.isEmpty() ? whole : with(whole, "namespace=" + encoded(namespace))));
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri(path));
        return secret.isEmpty() ? builder : builder.header(TOKEN_HEADER, secret);
    }

    private HttpRequest.Builder request(String method, String path, @Nullable String body) {
        return request(path).method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    }

    private Reply exchange(String method, String path, @Nullable String body, Duration maxWait)
            throws OperatingFault, InterruptedException {
        HttpResponse<InputStream> response = accepted(method, path, body, maxWait);
        return new Reply(json(response, method + " " + path), indexOf(response));
    }

    private static long indexOf(HttpResponse<?> response) {
        return response.headers().firstValueAsLong("X-Nomad-Index").orElse(0);
    }

    private HttpResponse<InputStream> accepted(String method, String path, @Nullable String body, Duration maxWait)
            throws OperatingFault, InterruptedException {
        HttpResponse<InputStream> response =
                send(request(method, path, body).timeout(maxWait).build());
        if (!List.of(HTTP_OK, HTTP_NO_CONTENT, MULTI_STATUS).contains(response.statusCode())) {
            throw refusal(response, method + " " + path);
        }
        return response;
    }

    private JsonNode json(HttpResponse<InputStream> response, String request) throws OperatingFault {
        try (InputStream content = response.body()) {
            JsonNode json = Jackson.MAPPER.readTree(content);
            return json == null ? MissingNode.getInstance() : json;
        } catch (IOException fault) {
            throw new OperatingFault(
                    "the answer of " + address + " to " + request + " is incomplete or no JSON (" + fault
                            + "): check that an agent listens there",
                    fault);
        }
    }

    private HttpResponse<InputStream> send(HttpRequest request) throws OperatingFault, InterruptedException {
        try {
            return endpoint.call(route -> route.http().send(route.of(request), BodyHandlers.ofInputStream()));
        } catch (IOException fault) {
            throw unreachable(fault);
        }
    }

    private OperatingFault unreachable(Exception fault) {
        if (fault instanceof SSLException) {
            return new OperatingFault(
                    "the agent at " + address + " and this command do not accept each other's certificates ("
                            + fault.getMessage()
                            + "): check --ca-cert, --tls-server-name, --client-cert and --client-key",
                    fault);
        }
        return new OperatingFault(
                "no agent answers at " + address + ": start one with steppe agent, or name another with --address",
                fault);
    }

    private RefusedByAgent refusal(HttpResponse<InputStream> response, String request) {
        try (InputStream content = response.body()) {
            // The response to a conflict is no message but the current value, which may be secret.
            int shownBytes = response.statusCode() == HTTP_CONFLICT ? 0 : ERROR_MAX_BYTES;
            String message = new String(content.readNBytes(shownBytes), StandardCharsets.UTF_8);
            return refusal(response.statusCode(), message, request);
        } catch (IOException cut) {
            return refusal(response.statusCode(), "", request);
        }
    }

    private RefusedByAgent refusal(int status, String message, String request) {
        RefusedByAgent.Kind kind = RefusedByAgent.Kind.of(message);
        return new RefusedByAgent(
                status,
                kind,
                kind == RefusedByAgent.Kind.UNKNOWN_REGION
                        ? "the agent at " + address + " does not know region \"" + region
                                + "\": check --region, or ask an agent of that region"
                        : withoutBullets(message),
                request);
    }

    /** An agent lists several reasons below a line that counts them. */
    private static String withoutBullets(String message) {
        List<String> reasons = message.lines()
                .filter(line -> line.startsWith(BULLET))
                .map(line -> line.substring(BULLET.length()))
                .toList();
        return reasons.isEmpty() ? message : String.join(System.lineSeparator(), reasons);
    }
}
