package dev.steppe.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mocks stand at the ports of the servers. */
final class ServerGroupLeaderTest {
    private final List<HttpServer> mocks = new ArrayList<>();

    @AfterEach
    void stopMocks() {
        mocks.forEach(mock -> mock.stop(0));
    }

    @Test
    void namesNoLeaderWhoseApiDoesNotListenYet(@TempDir Path directory) throws Exception {
        try (ServerGroup group = new ServerGroup(directory)) {
            int port = group.httpPort(1);
            String leader = "\"127.0.0.1:" + (port + 1) + "\"";
            mock(group.httpPort(0), leader);

            assertThrows(OperatingFault.class, group::leader);

            mock(port, leader);
            assertEquals("http://127.0.0.1:" + port, group.leader());
        }
    }

    private void mock(int port, String leader) throws IOException {
        HttpServer mock = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        mock.createContext("/v1/status/", exchange -> {
            boolean isPeers = exchange.getRequestURI().getPath().endsWith("/peers");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write((isPeers ? "[1, 2, 3]" : leader).getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        mock.start();
        mocks.add(mock);
    }
}
