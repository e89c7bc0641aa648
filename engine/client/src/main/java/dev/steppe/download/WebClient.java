package dev.steppe.download;

import dev.steppe.connect.HttpClients;
import dev.steppe.connect.WebAddresses;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;

/** Sends GET requests to servers of the web. Has no thread before the first request. Any thread. */
public final class WebClient implements AutoCloseable {
    private static final int CONNECT_MAX_MS = 10_000;
    private static final long SILENCE_MAX_MS = 60_000;
    private static final int PIECE_MAX_BYTES = 64 << 10;
    private static final int HEADERS_MAX_BYTES = 256 << 10;
    /** To one server. A download never waits for another one. */
    private static final int CONNECTIONS_MAX = 4_096;

    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private final Proxies proxies;
    /**
     * By whether they trust everybody. One client with options for each request would reuse the first request's trust.
     */
    private final Map<Boolean, HttpClientAgent> clients = new TreeMap<>();

    private boolean isClosed;

    /** A client that uses the proxies which {@code environment} names. */
    public WebClient(Map<String, String> environment) {
        proxies = new Proxies(Map.copyOf(environment));
    }

    /**
     * Sends one request; a redirection is a response like any other.
     *
     * @param isTrusting whether any certificate of the server is accepted
     */
    public ResponseStream get(URI address, Map<String, String> headers, boolean isTrusting) throws IOException {
        boolean isHttps = "https".equalsIgnoreCase(address.getScheme());
        int port = WebAddresses.port(address) >= 0 ? WebAddresses.port(address) : isHttps ? HTTPS_PORT : HTTP_PORT;
        URI ascii = URI.create(address.toASCIIString());
        String path = ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath();
        RequestOptions request = new RequestOptions()
                .setHost(WebAddresses.host(address))
                .setPort(port)
                .setSsl(isHttps)
                .setURI(ascii.getRawQuery() == null ? path : path + "?" + ascii.getRawQuery())
                .putHeader("User-Agent", "steppe")
                .putHeader("Accept", "*/*");
        headers.forEach(request::putHeader);
        request.setProxyOptions(proxies.of(isHttps, WebAddresses.host(address), port));
        return ResponseStream.send(
                HttpClients.request(client(isTrusting), WebAddresses.host(address), request), SILENCE_MAX_MS);
    }

    private synchronized HttpClientAgent client(boolean isTrusting) throws IOException {
        if (isClosed) {
            throw new IOException("the client has ended");
        }
        return clients.computeIfAbsent(
                isTrusting,
                _ -> HttpClients.create(
                        new HttpClientOptions()
                                .setTrustAll(isTrusting)
                                .setVerifyHost(!isTrusting)
                                .setConnectTimeout(CONNECT_MAX_MS)
                                .setKeepAlive(false)
                                .setMaxChunkSize(PIECE_MAX_BYTES)
                                .setMaxHeaderSize(HEADERS_MAX_BYTES),
                        CONNECTIONS_MAX));
    }

    /** Ends all downloads. */
    @Override
    public synchronized void close() {
        isClosed = true;
        clients.values().forEach(HttpClientAgent::close);
    }
}
