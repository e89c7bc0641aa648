package dev.steppe.agent.remote;

import dev.steppe.base.OperatingFault;
import dev.steppe.connect.HostAddresses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * Connects to an agent. The JDK's client tries only the first address of a name; if that is dead, requests go to one
 * that accepts, still with the name in {@code Host} and in the expected certificate. Thread-safe.
 */
final class AgentEndpoint {
    static final Duration CONNECT_MAX = Duration.ofSeconds(10);

    private static final String HOST = "Host";

    private static final boolean MAY_SET_HOST = allowHost();

    private final URI address;
    private final OperatorTls tls;
    private volatile Route route;

    /** @param authority where {@code http} connects; {@code name} is that of the agent's address */
    record Route(HttpClient http, String authority, String name) {
        /** The same resource, at the address of this route. */
        URI of(URI uri) {
            String whole = uri.toString();
            int path = whole.indexOf("://") + "://".length() + name.length();
            return URI.create(uri.getScheme() + "://" + authority + whole.substring(path));
        }

        HttpRequest of(HttpRequest request) {
            if (authority.equals(name)) {
                return request;
            }
            HttpRequest.Builder moved =
                    HttpRequest.newBuilder(request, (header, value) -> true).uri(of(request.uri()));
            addHost(moved::header);
            return moved.build();
        }

        void addHost(BiConsumer<String, String> headers) {
            if (MAY_SET_HOST && !authority.equals(name)) {
                headers.accept(HOST, name);
            }
        }
    }

    /** Sends one request. */
    interface Exchange<T> {
        T over(Route route) throws IOException, InterruptedException;
    }

    AgentEndpoint(URI address, OperatorTls tls) throws OperatingFault {
        this.address = address;
        this.tls = tls;
        route = new Route(client(tls), address.getRawAuthority(), address.getRawAuthority());
    }

    /** False if another client of this JVM has read the property before. */
    private static boolean allowHost() {
        System.getProperties().putIfAbsent("jdk.httpclient.allowRestrictedHeaders", HOST);
        try {
            HttpRequest.newBuilder().header(HOST, "name");
            return true;
        } catch (IllegalArgumentException restricted) {
            return false;
        }
    }

    private boolean isTls() {
        return address.getScheme().equals("https");
    }

    private HttpClient client(OperatorTls chosen) throws OperatingFault {
        HttpClient.Builder http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_MAX);
        if (isTls()) {
            chosen.secure(http);
        } else {
            http.sslContext(new NoTls()).sslParameters(new SSLParameters());
        }
        return http.build();
    }

    /** Never used. The default context would read all authorities of the machine, which takes a tenth of a second. */
    private static final class NoTls extends SSLContext {
        NoTls() {
            super(null, null, "none");
        }
    }

    /** Repeats {@code exchange} only if it could not connect, and has thus sent nothing. */
    <T> T call(Exchange<T> exchange) throws IOException, InterruptedException, OperatingFault {
        try {
            return exchange.over(route);
        } catch (ConnectException | HttpConnectTimeoutException dead) {
            int port = address.getPort() >= 0 ? address.getPort() : isTls() ? 443 : 80;
            HostAddresses host = HostAddresses.of(address.getHost(), port);
            if (host.all().size() == 1) {
                throw dead;
            }
            InetAddress live;
            try (Socket socket = host.connect(CONNECT_MAX.toMillis())) {
                live = socket.getInetAddress();
            }
            String literal = live instanceof Inet6Address ? "[" + live.getHostAddress() + "]" : live.getHostAddress();
            Route other = new Route(
                    client(tls.withDefaultServerName(address.getHost())),
                    literal + ":" + port,
                    address.getRawAuthority());
            route = other;
            return exchange.over(other);
        }
    }
}
