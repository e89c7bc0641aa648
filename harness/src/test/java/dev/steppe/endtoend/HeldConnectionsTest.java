package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ten thousand connections to one agent, half of them with a blocking query. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class HeldConnectionsTest {
    private static final int COUNT = 10_000;
    private static final int OTHER_FILES = 1_000;
    private static final String OK = "HTTP/1.1 200";
    private static final String JOB = """
            {"Job": {"ID": "web", "TaskGroups": [{"Name": "app", "Count": 0, "Tasks": [
              {"Name": "main", "Driver": "raw_exec", "Config": {"command": "true"}}]}]}}
            """;

    @TempDir
    private Path directory;

    @Test
    void answersReadsThatWaitedBesideIdleConnections() throws Exception {
        long fileCount = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        assumeTrue(
                fileCount >= COUNT + OTHER_FILES,
                "a process may open " + fileCount + " files here; this test needs " + (COUNT + OTHER_FILES)
                        + " (ulimit -n)");
        int first = LocalAgents.firstOf(3);
        String config = """
                ports { http = %d }
                server {
                  enabled = true
                  members = { "1" = "HOST:%d" }
                }
                limits { http_max_conns_per_client = 20000 }
                """.formatted(first, first + 1);
        List<SocketChannel> channels = new ArrayList<>();
        try (AgentFixture agents = AgentFixture.ofClasses(directory)) {
            RunningAgent agent = agents.start("agent", config).ready();
            agent.api().write("/v1/jobs", JOB);
            long index = agent.api().get("/v1/jobs").index();
            long before = agent.residentBytes();
            URI address = URI.create(agent.address());
            for (int i = 0; i < COUNT; i++) {
                SocketChannel channel = SocketChannel.open(new InetSocketAddress(address.getHost(), address.getPort()));
                channels.add(channel);
                if (i % 2 == 0) {
                    send(channel, "/v1/jobs?wait=5m&index=" + index);
                }
            }
            agent.api().read("/v1/regions"); // By a new connection, which is accepted after the others.
            long perConnection = (agent.residentBytes() - before) / COUNT;
            agent.api().done("DELETE", "/v1/job/web?purge=true", "");
            for (int i = 0; i < COUNT; i++) {
                if (i % 2 != 0) {
                    send(channels.get(i), "/v1/regions");
                }
                assertEquals(OK, answer(channels.get(i)), "connection " + i);
            }
            System.out.println(
                    "HeldConnectionsTest: " + perConnection + " bytes of memory for each of " + COUNT + " connections");
            agent.stop();
        } finally {
            for (SocketChannel channel : channels) {
                channel.close();
            }
        }
    }

    private static void send(SocketChannel channel, String path) throws IOException {
        channel.write(ByteBuffer.wrap(
                ("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII)));
    }

    /** The beginning of the next response. */
    private static String answer(SocketChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(OK.length());
        while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
            // Until the buffer is full, or the connection has ended.
        }
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
    }
}
