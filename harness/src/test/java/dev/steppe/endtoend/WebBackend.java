package dev.steppe.endtoend;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * A task that serves its version; the arguments are the port, the version, and the milliseconds before it listens. From
 * its stop signal on it responds with status 500 for a second, so that a balancer which still uses it cannot hide that
 * by a retry.
 */
final class WebBackend {
    private WebBackend() {}

    public static void main(String[] arguments) throws IOException {
        LockSupport.parkNanos(Long.parseLong(arguments[2]) * 1_000_000);
        AtomicBoolean isStopping = new AtomicBoolean();
        byte[] body = arguments[1].getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(isStopping.get() ? 500 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isStopping.set(true);
            LockSupport.parkNanos(1_000_000_000L);
        }));
        server.start();
    }
}
