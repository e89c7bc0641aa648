package dev.steppe.agent.routes;

import dev.steppe.connect.HostAddresses;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out whether a server runs when no leader can tell. It connects to the server's request port and closes its own
 * half: the kernel also accepts connections for a frozen process, but only a running one closes the other half.
 * Thread-safe; at most one thread for each server, while it is probed.
 */
final class ServerProbe {
    private static final int TIMEOUT_MS = 1_000;
    private static final int GREETING_MAX_BYTES = 4_096;

    private final Map<String, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>(); // look-up only

    /** {@code port} is that of the server's log; requests go to the next one. */
    CompletableFuture<Boolean> isAlive(String host, int port) {
        String key = host + ":" + port;
        CompletableFuture<Boolean> probe = new CompletableFuture<>();
        CompletableFuture<Boolean> running = probes.putIfAbsent(key, probe);
        if (running != null) {
            return running;
        }
        Thread thread = new Thread(
                () -> {
                    boolean isAlive = responds(host, port + 1);
                    probes.remove(key);
                    probe.complete(isAlive);
                },
                "steppe-probe");
        thread.setDaemon(true);
        thread.start();
        return probe;
    }

    private static boolean responds(String host, int port) {
        try (Socket socket = HostAddresses.of(host, port).connect(TIMEOUT_MS)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.shutdownOutput();
            InputStream input = socket.getInputStream();
            return input.readNBytes(GREETING_MAX_BYTES).length < GREETING_MAX_BYTES;
        } catch (IOException | IllegalArgumentException unreachable) {
            return false;
        }
    }
}
