package dev.steppe.agent.http;

import dev.steppe.agent.http.HttpServer.Request;
import java.util.Locale;

/**
 * Keeps web pages away from a server that trusts everybody on its machine: a browser there would otherwise carry the
 * requests of any page, directly or under a name that was made to point to this machine.
 */
public final class LoopbackGuard {
    private LoopbackGuard() {}

    /**
     * Whether the request asks for this machine by one of its own names, and comes from no page but the agent's. A task
     * may serve pages on this machine too.
     */
    public static boolean isAllowed(Request request) {
        String origin = request.origin();
        return isLoopback(request.host()) && (origin == null || origin.equalsIgnoreCase("http://" + request.host()));
    }

    /** Whether {@code HOST} or {@code HOST:PORT} is this machine by one of its own names. */
    static boolean isLoopback(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        boolean hasPort = colon > hostAndPort.lastIndexOf(']');
        String host = (hasPort ? hostAndPort.substring(0, colon) : hostAndPort).toLowerCase(Locale.ROOT);
        return host.equals("localhost") || host.equals("[::1]") || isLoopbackAddress(host);
    }

    private static boolean isLoopbackAddress(String host) {
        boolean isAddress = host.startsWith("127.");
        for (int i = 0; isAddress && i < host.length(); i++) {
            isAddress = host.charAt(i) == '.' || (host.charAt(i) >= '0' && host.charAt(i) <= '9');
        }
        return isAddress;
    }
}
