package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** More connections to the HTTP API than its configuration allows. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ConnectionLimitTest {
    @TempDir
    private Path directory;

    @Test
    void refusesConnectionsBeyondTheLimitAndNamesThemOnce() throws Exception {
        List<String> log = new CopyOnWriteArrayList<>();
        Runnable end = AgentLog.follow(System.Logger.Level.WARNING, line -> log.add(line.text()));
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess agent = agents.start("server", """
                    server {
                      enabled = true
                      members = { "1" = "127.0.0.1:%d" }
                    }
                    limits { http_max_conns = 2 }
                    """.formatted(LocalAgents.firstOf(2)));
            URI address = URI.create(agent.address());
            try (Socket first = connect(address);
                    Socket second = connect(address)) {
                assertEquals("HTTP/1.1 200 OK", status(first));
                assertEquals("HTTP/1.1 200 OK", status(second));
                for (int i = 0; i < 3; i++) {
                    try (Socket refused = connect(address)) {
                        assertEquals("HTTP/1.1 429 Too Many Requests", status(refused));
                    }
                }
                assertEquals("HTTP/1.1 200 OK", status(first), "open connections go on");
            }
            // The agent notices the end of a connection a little later.
            Eventually.equal("HTTP/1.1 200 OK", () -> {
                try (Socket next = connect(address)) {
                    return status(next);
                }
            });
        } finally {
            end.run();
        }
        List<String> refusals = log.stream()
                .filter(line -> line.contains("limits.http_max_conns"))
                .toList();
        assertEquals(1, refusals.size(), refusals.toString());
        assertTrue(refusals.get(0).contains("127.0.0.1"), refusals.get(0));
    }

    private static Socket connect(URI address) throws IOException {
        return new Socket(address.getHost(), address.getPort());
    }

    /** The first line of the response to a request. */
    private static String status(Socket socket) throws IOException {
        socket.getOutputStream()
                .write("GET /v1/regions HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        BufferedReader reader =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
        String first = reader.readLine();
        int length = 0;
        for (String line = reader.readLine(); line != null && !line.isEmpty(); line = reader.readLine()) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length: ")) {
                length = Integer.parseInt(line.substring(16));
            }
        }
        for (int i = 0; i < length; i++) {
            reader.read();
        }
        return String.valueOf(first);
    }
}
