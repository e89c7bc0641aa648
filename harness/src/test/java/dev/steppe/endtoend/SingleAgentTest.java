package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.region.spi.RolloutWatcherProvider;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What only an agent in a process of its own can show. All tests share that agent. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class SingleAgentTest {
    private static final int CONNECTION_COUNT = 10_000;
    private static final int OTHER_FILE_COUNT = 1_000;
    private static final String OK = "HTTP/1.1 200";
    private static final String SERVER = """
            ports { http = %d }
            server {
              enabled         = true
              members         = { "1" = "HOST:%d" }
              num_schedulers  = 3
              rollout_watcher = "freeze"
              rollout_watcher_config { reason = "no release before Monday" }
            }
            limits { http_max_conns_per_client = 20000 }
            """;
    private static final String JOB = """
            {"Job": {"ID": "%s", %s "TaskGroups": [{"Name": "app", "Count": 0,
              "Tasks": [{"Name": "main", "Driver": "exec", "Config": {"command": "true"}}]}]}}
            """;

    @AutoClose
    private static AgentFixture agents;

    private static String settings;
    private static RunningAgent agent;

    @BeforeAll
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    static void start(@TempDir Path directory) throws Exception {
        Path plugin = directory.resolve("plugin");
        Files.writeString(
                Files.createDirectories(plugin.resolve("META-INF/services"))
                        .resolve(RolloutWatcherProvider.class.getName()),
                FreezeWatcherProvider.class.getName());
        int port = LocalAgents.firstOf(3);
        settings = SERVER.formatted(port, port + 1);
        agents = AgentFixture.ofClasses(directory, plugin);
        agent = agents.start("agent", settings + "log_level = \"error\"").ready();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (agent != null) {
            agent.stop();
        }
    }

    @Test
    void runsTheConfiguredPlannersAndAWatcherOfTheOperator() throws Exception {
        ApiClient api = agent.api();
        JsonNode self = api.read("/v1/agent/self");
        JsonNode planners = api.read("/v1/agent/schedulers/config");
        assertEquals(3, self.at("/config/Server/NumSchedulers").asInt());
        assertEquals(3, planners.path("num_schedulers").asInt());

        String regions = "\"Multiregion\": {\"Regions\": [{\"Name\": \"global\"}]},";
        ApiClient.Reply refused = api.send("PUT", "/v1/jobs", JOB.formatted("frozen", regions));
        assertTrue(refused.text().contains("no release before Monday"), refused.text());
    }

    @Test
    void readsTheLogLevelAgainAndGoesOn() throws Exception {
        assertFalse(agent.log().contains(" agent: "), "nothing is an error");
        agents.configure("agent", settings + "log_level = \"info\"");
        reload("[INFO]  agent: the certificates and the log level were read again");
        Path file = agents.configure("agent", settings + "log_level = \"info\"\ndatacenter = \"other\"");
        reload("other settings have changed, and need a restart of the agent");
        Files.writeString(file, "log_level = \"loud\"");
        reload("log_level must be trace, debug, info, warn or error");
        assertEquals(200, agent.api().get("/v1/regions").status());
    }

    private static void reload(String expectedLine) throws IOException, InterruptedException {
        agent.hangUp();
        Eventually.value(agent::log, written -> written.contains(expectedLine));
    }

    /** Half of the connections have a blocking query. */
    @Test
    void answersReadsThatWaitedBesideIdleConnections() throws Exception {
        long neededCount = CONNECTION_COUNT + OTHER_FILE_COUNT;
        long fileCount = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        assumeTrue(
                fileCount >= neededCount,
                "a process may open " + fileCount + " files here; this test needs " + neededCount + " (ulimit -n)");
        ApiClient api = agent.api();
        api.write("/v1/jobs", JOB.formatted("web", ""));
        long index = api.get("/v1/jobs").index();
        long beforeBytes = agent.residentBytes();
        URI address = URI.create(agent.address());
        List<SocketChannel> channels = new ArrayList<>();
        try {
            for (int i = 0; i < CONNECTION_COUNT; i++) {
                SocketChannel channel = SocketChannel.open(new InetSocketAddress(address.getHost(), address.getPort()));
                channels.add(channel);
                if (i % 2 == 0) {
                    send(channel, "/v1/jobs?wait=5m&index=" + index);
                }
            }
            agent.api().read("/v1/regions"); // By a new connection, which is accepted after the others.
            System.out.println("bytes of memory for each of " + CONNECTION_COUNT + " connections: "
                    + (agent.residentBytes() - beforeBytes) / CONNECTION_COUNT);
            api.done("DELETE", "/v1/job/web?purge=true", "");
            for (int i = 0; i < CONNECTION_COUNT; i++) {
                if (i % 2 != 0) {
                    send(channels.get(i), "/v1/regions");
                }
                assertEquals(OK, answer(channels.get(i)), "connection " + i);
            }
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
