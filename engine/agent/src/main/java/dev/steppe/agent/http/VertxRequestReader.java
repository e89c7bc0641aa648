package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.TOO_LARGE;

import dev.steppe.agent.http.HttpServer.Handler;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.MemoryBudget.Lease;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Arrays;
import java.util.Map;

/**
 * Collects one request and hands it to the handler. Until it is answered, the request has a lease for its bytes and for
 * the objects that parsing makes of them. Owned by the event loop of the connection.
 */
final class VertxRequestReader {
    /** Most field names and values in a body. */
    static final int VALUES_MAX = 500_000;
    /** What a JSON value, a parameter or a header takes once it is parsed, without its text. */
    private static final int VALUE_BYTES = 128;
    /** The head of an ordinary request needs no lease, since the number of connections is limited. */
    private static final int HEAD_FREE_BYTES = 4 << 10;
    /** Less than this is no progress: a peer cannot keep its lease with a byte now and then. */
    private static final int PROGRESS_MIN_BYTES = 16 << 10;

    private static final byte[] EMPTY = {};

    private final HttpServerRequest request;
    private final VertxExchange exchange;
    private final int bodyMaxBytes;
    private final Handler handler;
    private final Lease lease;
    private final long headBytes;
    private byte[] body = EMPTY;
    private int length;

    VertxRequestReader(
            HttpServerRequest request, VertxExchange exchange, MemoryBudget budget, int bodyMaxBytes, Handler handler) {
        this.request = request;
        this.exchange = exchange;
        this.bodyMaxBytes = bodyMaxBytes;
        this.handler = handler;
        lease = budget.lease(() -> exchange.onLoop(this::refuseAsBusy));
        headBytes = Math.max(0, parsedHeadBytes(request) - HEAD_FREE_BYTES);
    }

    void start() {
        if (headBytes > 0 && !reserve(headBytes)) {
            return;
        }
        if (exchange.isUpgrade()) {
            request.pause(); // What follows belongs to the WebSocket.
            handler.onRequest(described(Content.NONE), exchange);
            return;
        }
        if (ApiPaths.REGION_SNAPSHOT.equals(request.path()) && !request.method().equals(HttpMethod.GET)) {
            exchange.beginUpload();
            handler.onRequest(described(Content.NONE), exchange);
            return;
        }
        request.handler(this::onPart);
        request.endHandler(end -> onEnd());
        request.exceptionHandler(fault -> exchange.closed());
    }

    private void onPart(Buffer part) {
        if (exchange.isAnswered()) {
            return;
        }
        int newLength = length + part.length();
        if (newLength > bodyMaxBytes) {
            refuseAsTooLarge(bodyMaxBytes + " bytes");
            return;
        }
        if (newLength > body.length) {
            int capacity = Math.min(bodyMaxBytes, Math.max(newLength, 2 * body.length));
            if (!reserve(headBytes + capacity)) {
                return;
            }
            body = Arrays.copyOf(body, capacity);
        } else if (newLength / PROGRESS_MIN_BYTES > length / PROGRESS_MIN_BYTES) {
            lease.onProgress();
        }
        part.getBytes(body, length);
        length = newLength;
    }

    private void onEnd() {
        if (exchange.isAnswered()) {
            return;
        }
        byte[] whole = length == body.length ? body : Arrays.copyOf(body, length);
        body = EMPTY;
        int valueCount = valueCount(whole);
        if (valueCount > VALUES_MAX) {
            refuseAsTooLarge(VALUES_MAX + " JSON names and values");
            return;
        }
        // Only a plain read may be revoked from here on: anything else may have had its effect.
        if (length > 0 || (headBytes > 0 && !request.method().equals(HttpMethod.GET))) {
            if (!lease.pin(headBytes + 2L * length + (long) VALUE_BYTES * valueCount)) {
                refuseAsBusy();
                return;
            }
            exchange.releaseWhenAnswered(lease);
        }
        handler.onRequest(described(Content.of(whole)), exchange);
    }

    private boolean reserve(long bytes) {
        exchange.releaseWhenEnded(lease);
        boolean isGranted = lease.resize(bytes);
        if (!isGranted) {
            refuseAsBusy();
        }
        return isGranted;
    }

    private void refuseAsBusy() {
        body = EMPTY;
        exchange.abort("the server has no memory for this request while it handles others: try again");
    }

    private void refuseAsTooLarge(String limit) {
        body = EMPTY;
        exchange.respondAndClose(TOO_LARGE, "the request has more than " + limit + ": send less at once");
    }

    private static long parsedHeadBytes(HttpServerRequest request) {
        String uri = request.uri();
        long bytes = 4L * uri.length(); // As sent, as path and query, decoded, and as the key of a shared response.
        for (int at = uri.indexOf('&'); at >= 0; at = uri.indexOf('&', at + 1)) {
            bytes += VALUE_BYTES;
        }
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += VALUE_BYTES + header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }

    /**
     * At least the number of names and values in {@code json}. Separators inside strings do not count, unless the text
     * may have comments or another encoding than UTF-8: these could hide where a string begins.
     */
    static int valueCount(byte[] json) {
        int count = 0;
        boolean areStringsKnown = true;
        for (int at = 0; at < json.length; at++) {
            byte next = json[at];
            if (next == '"' && areStringsKnown) {
                at = endOfString(json, at);
                areStringsKnown = at == json.length || json[at] != 0;
            } else if (next == ',' || next == ':' || next == '[' || next == '{') {
                count++;
            } else if (next == 0 || next == '/' || next == '#') {
                areStringsKnown = false;
            }
        }
        return count;
    }

    /** The offset of the closing quote, of a zero byte before it, or the length. */
    private static int endOfString(byte[] json, int openingQuote) {
        int at = openingQuote + 1;
        while (at < json.length && json[at] != '"' && json[at] != 0) {
            at += json[at] == '\\' && at + 1 < json.length && json[at + 1] != 0 ? 2 : 1;
        }
        return at;
    }

    private Request described(Content content) {
        return new Request(
                request.method().name(),
                request.path() == null ? "/" : request.path(),
                request.query() == null ? "" : request.query(),
                request.getHeader("Origin"),
                String.valueOf(request.getHeader("Host")),
                Provenance.of(request.headers()),
                secret(),
                content,
                exchange.lacksCertificate());
    }

    private String secret() {
        String secret = request.getHeader(Request.TOKEN_HEADER);
        if (secret != null && !secret.isEmpty()) {
            return secret;
        }
        String authorization = String.valueOf(request.getHeader("Authorization"));
        String scheme = "Bearer ";
        return authorization.regionMatches(true, 0, scheme, 0, scheme.length())
                ? authorization.substring(scheme.length()).strip()
                : "";
    }
}
