package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers and clients in processes of their own, on this machine. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class AgentProcessTest {
    private static final int TASKS = 4;

    @TempDir
    private Path directory;

    @AutoClose
    private AgentFixture agents;

    @BeforeEach
    void openFixture() throws Exception {
        agents = AgentFixture.ofClasses(directory);
    }

    private Map<String, Long> processes() throws IOException {
        Map<String, Long> byAllocation = new TreeMap<>();
        try (Stream<Path> files = Files.list(Files.createDirectories(directory.resolve("pids")))) {
            for (Path file : files.toList()) {
                String text = Files.readString(file).strip();
                if (!text.isEmpty()) {
                    byAllocation.put(file.getFileName().toString(), Long.parseLong(text));
                }
            }
        }
        return byAllocation;
    }

    private String job() {
        String script = "echo $$ > " + directory.resolve("pids") + "/$NOMAD_ALLOC_ID; echo up; exec sleep 600";
        return """
                {"Job": {"ID": "web", "Type": "service", "TaskGroups": [{"Name": "app", "Count": %d,
                  "Update": {"MaxParallel": 1, "HealthCheck": "task_states", "MinHealthyTime": 300000000,
                             "HealthyDeadline": 60000000000, "ProgressDeadline": 90000000000},
                  "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
                   "Config": {"command": "sh", "args": ["-c", "%s"]}}]}]}}
                """.formatted(TASKS, script);
    }

    @Test
    void tasksAndDeploymentSurviveTheLossOfTheLeaderAndOfAClient() throws Exception {
        assertEquals(Map.of(), processes());
        int first = LocalAgents.firstOf(6);
        List<Integer> http = PortReservations.reservePairs(5);
        List<String> addresses = Stream.of(0, 2, 4)
                .map(offset -> "\"" + agents.host() + ":" + (first + offset) + "\"")
                .toList();
        String members = "members = { \"1\" = %s, \"2\" = %s, \"3\" = %s }".formatted(addresses.toArray());
        List<RunningAgent> servers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            servers.add(agents.start(
                    "server-" + id,
                    "ports { http = %d }\nserver {\n  enabled = true\n  id = %d\n  bootstrap_expect = 3\n  %s\n}\n"
                            .formatted(http.get(id - 1), id, members)));
        }
        List<RunningAgent> clients = new ArrayList<>();
        for (int number = 1; number <= 2; number++) {
            clients.add(agents.start("client-" + number, """
                    ports { http = %d }
                    client {
                      enabled = true
                      servers = %s
                      min_dynamic_port = %d
                      max_dynamic_port = %d
                    }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(
                            http.get(2 + number), addresses, 19_000 + 1_000 * number, 19_999 + 1_000 * number)));
        }
        agents.awaitReady();
        servers.get(1).api().writeRepeatable("/v1/jobs", job());
        int leader = leader(servers.get(0).api(), first);
        ApiClient other = servers.get((leader + 1) % 3).api();
        other.await(
                "/v1/job/web/allocations",
                rows -> rows.findValuesAsText("ClientStatus").contains("running"));
        servers.get(leader).kill();
        List<String> nodes = other.read("/v1/nodes?stale").findValuesAsText("ID");
        clients.get(0).kill();
        RunningAgent again = agents.start("client-1").ready();
        JsonNode deployment = other.await(
                "/v1/job/web/deployment", item -> !item.path("Status").asText().equals("running"));
        assertEquals("successful", deployment.path("Status").asText(), deployment.toString());

        assertEquals(nodes, other.await("/v1/nodes").findValuesAsText("ID"));
        // A task is running, and soon healthy, before its shell has written anything.
        Map<String, Long> processes = Eventually.value(this::processes, started -> started.size() >= TASKS);
        assertEquals(TASKS, processes.size(), "no task was replaced or started twice");
        for (Map.Entry<String, Long> entry : processes.entrySet()) {
            assertTrue(ProcessHandle.of(entry.getValue()).isPresent(), "the task goes on");
            Eventually.passes(() -> assertEquals("up\n", output(other, entry.getKey()), "any server passes logs on"));
        }
        again.stop();
        assertTrue(processes.values().stream()
                .allMatch(pid -> ProcessHandle.of(pid).isPresent()));
        servers.get((leader + 1) % 3).stop();
    }

    /** The position of the leader among the servers. */
    private static int leader(ApiClient server, int first) throws Exception {
        String address = server.await(
                        "/v1/status/leader", leader -> !leader.asText().isEmpty())
                .asText();
        return (Integer.parseInt(address.substring(address.indexOf(':') + 1)) - first) / 2;
    }

    private static String output(ApiClient server, String allocation) throws Exception {
        ApiClient.Reply reply = server.get("/v1/client/fs/logs/" + allocation + "?task=main&type=stdout");
        assertEquals(200, reply.status(), reply.text());
        assertNotEquals("", reply.text());
        return new String(new ObjectMapper().readTree(reply.text()).path("Data").binaryValue(), StandardCharsets.UTF_8);
    }
}
