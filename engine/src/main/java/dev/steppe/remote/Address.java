package dev.steppe.remote;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * Where workers are served.
 *
 * @param host a name or an IP address; an IPv6 address is in brackets
 */
record Address(String host, int port) {
    private static final int PORT_MAX = 65_535;

    /** Parses {@code HOST:PORT}. */
    static Address parse(String text) {
        try {
            URI uri = new URI("//" + text);
            if (uri.getHost() != null
                    && uri.getPort() >= 0
                    && uri.getPort() <= PORT_MAX
                    && text.equals(uri.getHost() + ":" + uri.getPort())) {
                return new Address(uri.getHost(), uri.getPort());
            }
        } catch (URISyntaxException malformed) {
            throw invalid(text);
        }
        throw invalid(text);
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException(
                "\"" + text + "\" is no address: write HOST:PORT, such as node-1.example:4650");
    }

    /** Whether the host is this machine by one of its own names. No name is resolved. */
    boolean isLoopback() {
        return host.equals("localhost")
                || host.equals("[::1]")
                || (host.startsWith("127.") && host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9')));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
