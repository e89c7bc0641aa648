package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.jobspec.Jackson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls a container engine, with one connection for each request. Any thread.
 *
 * <p>No version of the API is known to all engines, so each ping negotiates it: the engine's newest one, but not beyond
 * {@link #API_MINOR} unless the engine has refused that.
 */
final class EngineClient {
    private static final System.Logger LOG = System.getLogger(EngineClient.class.getName());
    /** Requests are written for version 1.44 of the API, and use nothing that 1.40 lacks. */
    private static final int API_MINOR = 44;
    /** Podman's own routes have versions of their own. */
    private static final String LIBPOD_PREFIX = "/v3.0.0";

    private static final int RESPONSE_MAX_BYTES = 64 << 20;
    private static final long SEND_MAX_MS = 60_000;
    private static final long PING_MAX_MS = 5_000;
    /** After a ping has timed out, further pings fail at once for this long. */
    private static final long PING_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<Path> socket;
    private volatile @Nullable Identity identity;
    /** The oldest version that the engine accepts; 0 until it has refused one. */
    private volatile int oldestMinor;
    /** When the latest ping timed out; null if the engine has responded since. */
    private volatile @Nullable Long hungAtNanos;

    /** @param socket looked for at each request, since an engine may be installed after the client has started */
    EngineClient(Supplier<Path> socket) {
        this.socket = socket;
    }

    /** The engine refused a request. */
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        private final int status;

        Refused(int status, String message) {
            super(message);
            this.status = status;
        }

        /** Such as 404 for something that does not exist. */
        int status() {
            return status;
        }
    }

    /** A request. A {@code body} that is a channel is sent as an archive, any other as JSON. */
    record Request(String method, String path, @Nullable Object body, Map<String, String> headers) {
        static Request get(String path) {
            return new Request("GET", path, null, Map.of());
        }

        static Request post(String path, @Nullable Object body) {
            return new Request("POST", path, body, Map.of());
        }

        static Request delete(String path) {
            return new Request("DELETE", path, null, Map.of());
        }
    }

    /**
     * What the response to a ping says of the engine.
     *
     * @param version such as {@code 28.2.2}; empty if it does not say
     * @param newestMinor of the API, 44 for 1.44; 0 if it does not say
     */
    record Identity(boolean isPodman, String version, int newestMinor) {}

    /** A value as part of an address. */
    static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /** Fails within seconds if the engine is absent or hangs. */
    Identity ping() throws IOException {
        Long hungAt = hungAtNanos;
        if (hungAt != null && System.nanoTime() - hungAt < PING_PAUSE_NANOS) {
            throw new IOException("the engine hangs");
        }
        identity = null;
        ResponseDecoder response = new ResponseDecoder(bytes -> bytes.position(bytes.limit()));
        try (EngineConnection connection = new EngineConnection(PING_MAX_MS, PING_MAX_MS)) {
            connection.send(socket.get(), "", Request.get("/_ping"));
            connection.receive(response);
        } catch (SocketTimeoutException e) {
            if (hungAt == null) {
                LOG.log(Level.WARNING, "no containers start until the container engine responds: {0}", e.getMessage());
            }
            hungAtNanos = System.nanoTime();
            throw e;
        }
        hungAtNanos = null;
        refuseFailure(response.status(), new byte[0]);
        String product = response.headerValue("server").split(" ", 2)[0]; // docker/28.2.2 (linux)
        boolean isPodman = !response.headerValue("libpod-api-version").isEmpty();
        String version = isPodman || product.startsWith("docker/") ? product.substring(product.indexOf('/') + 1) : "";
        Identity found = new Identity(isPodman, version, minor(response.headerValue("api-version")));
        identity = found;
        return found;
    }

    /** The result of the latest ping if it succeeded, else of a new one. */
    Identity identity() throws IOException {
        Identity known = identity;
        return known == null ? ping() : known;
    }

    private static int minor(String version) {
        try {
            return version.startsWith("1.") ? Integer.parseInt(version.substring(2)) : 0;
        } catch (NumberFormatException unknown) {
            return 0;
        }
    }

    private String prefix(Request request) throws IOException {
        if (request.path().startsWith("/libpod/")) {
            return LIBPOD_PREFIX;
        }
        int minor = Math.min(identity().newestMinor(), Math.max(API_MINOR, oldestMinor));
        return minor <= 0 ? "" : "/v1." + minor;
    }

    /** Connects and sends a request. The caller reads the response and closes the channel. */
    SocketChannel open(Request request) throws IOException {
        try (EngineConnection connection = new EngineConnection(SEND_MAX_MS, SEND_MAX_MS)) {
            connection.send(socket.get(), prefix(request), request);
            return connection.detach();
        }
    }

    /** The response as JSON; missing if it is empty. A query without a result fails, since it has found nothing out. */
    JsonNode call(Request request, long timeoutMs) throws IOException {
        byte[] body = download(request, timeoutMs);
        JsonNode response = parsed(body);
        if (response.isMissingNode()
                && request.method().equals("GET")
                && !new String(body, StandardCharsets.UTF_8).strip().equals("null")) { // Go's empty list
            throw new IOException("the engine's response to " + request.path() + " is no JSON");
        }
        return response;
    }

    /** The same, but missing if the engine does not have what the request names. */
    JsonNode find(Request request, long timeoutMs) throws IOException {
        try {
            return call(request, timeoutMs);
        } catch (Refused e) {
            if (e.status() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            return MissingNode.getInstance();
        }
    }

    /** The body of the response. */
    byte[] download(Request request, long timeoutMs) throws IOException {
        String prefix = prefix(request);
        try {
            return download(prefix, request, timeoutMs);
        } catch (Refused e) {
            if (e.status() != HttpURLConnection.HTTP_BAD_REQUEST) {
                throw e;
            }
            // The engine may have dropped this version of the API, or was replaced by an older engine.
            ping();
            JsonNode versions = parsed(download("", Request.get("/version"), timeoutMs));
            oldestMinor = minor(versions.path("MinAPIVersion").asText());
            if (prefix(request).equals(prefix)) {
                throw e;
            }
            return download(prefix(request), request, timeoutMs);
        }
    }

    private byte[] download(String prefix, Request request, long timeoutMs) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        ResponseDecoder response = new ResponseDecoder(bytes -> append(bytes, body));
        try (EngineConnection connection = new EngineConnection(timeoutMs, timeoutMs)) {
            connection.send(socket.get(), prefix, request);
            connection.receive(response);
        }
        refuseFailure(response.status(), body.toByteArray());
        return body.toByteArray();
    }

    /** Passes on the messages of a long response, one on each line, and throws at one that reports an error. */
    void stream(Request request, long silenceMaxMs, long totalMaxMs, Consumer<JsonNode> messages) throws IOException {
        MessageLines lines = new MessageLines(messages);
        ResponseDecoder response = new ResponseDecoder(lines);
        try (EngineConnection connection = new EngineConnection(silenceMaxMs, totalMaxMs)) {
            connection.send(socket.get(), prefix(request), request);
            connection.receive(response);
        }
        lines.endLine();
        refuseFailure(response.status(), lines.latest);
    }

    private static final class MessageLines implements ResponseDecoder.Body {
        private final Consumer<JsonNode> messages;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private byte[] latest = {};

        MessageLines(Consumer<JsonNode> messages) {
            this.messages = messages;
        }

        @Override
        public void accept(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                byte next = bytes.get();
                if (next == '\n' || line.size() == RESPONSE_MAX_BYTES) {
                    endLine();
                } else {
                    line.write(next);
                }
            }
        }

        void endLine() throws IOException {
            if (line.size() > 0) {
                latest = line.toByteArray();
                line.reset();
                JsonNode message = parsed(latest);
                String error = message.at("/errorDetail/message")
                        .asText(message.path("error").asText());
                if (!error.isEmpty()) {
                    throw new Refused(HttpURLConnection.HTTP_OK, error);
                }
                messages.accept(message);
            }
        }
    }

    private static void append(ByteBuffer bytes, ByteArrayOutputStream body) throws IOException {
        if (body.size() + bytes.remaining() > RESPONSE_MAX_BYTES) {
            throw new IOException("the engine's response has more than " + RESPONSE_MAX_BYTES + " bytes");
        }
        byte[] part = new byte[bytes.remaining()];
        bytes.get(part);
        body.writeBytes(part);
    }

    private static JsonNode parsed(byte[] body) throws IOException {
        boolean isJson = body.length > 0 && (body[0] == '{' || body[0] == '[');
        return isJson ? Jackson.MAPPER.readTree(body) : MissingNode.getInstance();
    }

    private static void refuseFailure(int status, byte[] body) throws IOException {
        if (status >= HttpURLConnection.HTTP_BAD_REQUEST) {
            String message = parsed(body).path("message").asText(new String(body, StandardCharsets.UTF_8).strip());
            throw new Refused(status, message.isEmpty() ? "the engine answered " + status : message);
        }
    }
}
