package dev.steppe.download;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

    private @Nullable Vertx loop;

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
        int port = address.getPort() >= 0 ? address.getPort() : isHttps ? HTTPS_PORT : HTTP_PORT;
        URI ascii = URI.create(address.toASCIIString());
        String path = ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath();
        RequestOptions request = new RequestOptions()
                .setHost(address.getHost())
                .setPort(port)
                .setSsl(isHttps)
                .setURI(ascii.getRawQuery() == null ? path : path + "?" + ascii.getRawQuery())
                .putHeader("User-Agent", "steppe")
                .putHeader("Accept", "*/*");
        headers.forEach(request::putHeader);
        ProxyOptions proxy = proxies.of(isHttps, address.getHost(), port);
        // Names are resolved as for every other program of the machine, not by the resolver of Vert.x.
        if (proxy == null) {
            InetAddress server = InetAddress.getByName(address.getHost());
            request.setServer(SocketAddress.inetSocketAddress(new InetSocketAddress(server, port)));
        } else {
            request.setProxyOptions(
                    proxy.setHost(InetAddress.getByName(proxy.getHost()).getHostAddress()));
        }
        return ResponseStream.send(client(isTrusting).request(request), SILENCE_MAX_MS);
    }

    private synchronized HttpClientAgent client(boolean isTrusting) {
        if (loop == null) {
            loop = EventLoops.single();
        }
        HttpClientAgent client = clients.get(isTrusting);
        if (client == null) {
            client = loop.createHttpClient(
                    new HttpClientOptions()
                            .setTrustAll(isTrusting)
                            .setVerifyHost(!isTrusting)
                            .setConnectTimeout(CONNECT_MAX_MS)
                            .setKeepAlive(false)
                            .setMaxChunkSize(PIECE_MAX_BYTES)
                            .setMaxHeaderSize(HEADERS_MAX_BYTES),
                    new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX));
            clients.put(isTrusting, client);
        }
        return client;
    }

    /** Ends all downloads. */
    @Override
    public synchronized void close() {
        if (loop != null) {
            loop.close();
        }
    }
}
