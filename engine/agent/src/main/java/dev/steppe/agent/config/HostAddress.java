package dev.steppe.agent.config;

import dev.steppe.ip.IpNetwork;
import org.jspecify.annotations.Nullable;

/**
 * Where a process listens or is reached.
 *
 * @param host a name or an address; one of IPv6 in brackets
 */
public record HostAddress(String host, int port) {
    /** Where a server accepts requests and other regions by default. */
    public static final int JOIN_PORT = 4648;

    static final int PORT_MAX = 65_535;

    /** Reads {@code HOST} or {@code HOST:PORT}; null if it is neither. Without a port, IPv6 needs no brackets. */
    public static @Nullable HostAddress parse(String text, int defaultPort) {
        if (text.indexOf(':') >= 0 && IpNetwork.of(text + "/0") != null) {
            return new HostAddress("[" + text + "]", defaultPort);
        }
        int colon = text.lastIndexOf(':');
        boolean hasPort = colon > text.lastIndexOf(']') && (text.indexOf(':') == colon || text.startsWith("["));
        String host = hasPort ? text.substring(0, colon) : text;
        int port = hasPort ? port(text.substring(colon + 1)) : defaultPort;
        boolean isHost = !host.isEmpty()
                && host.chars().allMatch(c -> c > ' ' && c < 127 && c != '/' && c != '@')
                && (host.indexOf(':') < 0 || (host.startsWith("[") && host.endsWith("]")));
        return isHost && port > 0 ? new HostAddress(host, port) : null;
    }

    private static int port(String digits) {
        boolean isNumber =
                !digits.isEmpty() && digits.length() <= 5 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        int port = isNumber ? Integer.parseInt(digits) : 0;
        return port <= PORT_MAX ? port : 0;
    }

    /** Whether only this machine can be meant. */
    boolean isLoopback() {
        return host.equals("localhost")
                || host.equals("[::1]")
                || (host.startsWith("127.") && host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9')));
    }

    /** Whether all addresses of this machine are meant. */
    boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("[::]");
    }

    /** The port after this one, on the same host. */
    public HostAddress next() {
        return new HostAddress(host, port + 1);
    }

    /** {@code HOST:PORT}. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
