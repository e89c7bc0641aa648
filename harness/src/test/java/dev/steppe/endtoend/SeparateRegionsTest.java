package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two regions that know each other by {@code other_region}, each with an agent of its own. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class SeparateRegionsTest {
    private static final String JOB = """
            {"Job": {"ID": "shop", "Type": "service",
              "Multiregion": {"Strategy": {"MaxParallel": 1}, "Regions": [{"Name": "east"}, {"Name": "west"}]},
              "TaskGroups": [{"Name": "app", "Count": 1, "Services": [{"Name": "shop", "Provider": "nomad"}],
                "Update": {"HealthCheck": "task_states", "MinHealthyTime": 100000000},
                "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
                  "Config": {"command": "sleep", "args": ["600"]}}]}]}}
            """;

    @TempDir
    private Path directory;

    private static String region(String name, int port, String other, int otherPort, int otherHttp) {
        return """
                region = "%s"
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                client {
                  enabled = true
                  min_dynamic_port = %d
                  max_dynamic_port = %d
                }
                plugin "raw_exec" { config { enabled = true } }
                other_region "%s" {
                  members = { "1" = "127.0.0.1:%d" }
                  http = "127.0.0.1:%d"
                }
                """.formatted(
                        name,
                        port,
                        name.equals("east") ? 20_000 : 21_000,
                        name.equals("east") ? 20_999 : 21_999,
                        other,
                        otherPort,
                        otherHttp);
    }

    @Test
    void rollOutAJobThatTheSecondOneWasGivenAndAnswerForEachOther() throws Exception {
        int first = LocalAgents.firstOf(4);
        List<Integer> http = PortReservations.reservePairs(2);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess left =
                    agents.start("east", http.get(0), region("east", first, "west", first + 2, http.get(1)));
            AgentProcess right =
                    agents.start("west", http.get(1), region("west", first + 2, "east", first, http.get(0)));
            ApiClient east = LocalAgents.ready(left);
            ApiClient west = LocalAgents.ready(right);
            assertEquals(List.of("east", "west"), texts(west.read("/v1/regions")));
            assertEquals(
                    "127.0.0.1:" + first,
                    west.read("/v1/status/leader?region=east").asText());
            Eventually.equal(
                    List.of("server-1.east alive", "server-1.west alive"),
                    () -> members(east.read("/v1/agent/members").path("Members")));
            // It is refused until the regions have found each other.
            Eventually.value(() -> west.send("PUT", "/v1/jobs", JOB), reply -> reply.status() == 200);
            for (ApiClient api : List.of(east, west)) {
                for (String region : List.of("east", "west")) {
                    JsonNode deployment = api.await(
                            "/v1/job/shop/deployment?region=" + region,
                            row -> List.of("successful", "failed")
                                    .contains(row.path("Status").asText()));
                    assertEquals("successful", deployment.path("Status").asText(), deployment.toString());
                }
            }
            assertEquals(
                    List.of("east", "west"),
                    east.read("/v1/service/shop/regions").findValuesAsText("Region"));
            east.done("DELETE", "/v1/job/shop?global=true", "");
            for (String region : List.of("east", "west")) {
                east.await(
                        "/v1/job/shop/allocations?region=" + region, ApiClient.allRowsHave("ClientStatus", "complete"));
            }
            agents.end(right);
            Eventually.equal(
                    List.of("server-1.east alive", "server-1.west failed"),
                    () -> members(east.read("/v1/agent/members").path("Members")));
            JsonNode regions = east.read("/v1/service/shop/regions").path("Regions");
            assertEquals(List.of("east", "west"), regions.findValuesAsText("Name"));
            assertEquals(
                    List.of(true, false),
                    regions.findValuesAsText("Error").stream()
                            .map(String::isEmpty)
                            .toList());
            assertEquals(List.of(), agents.halts());
        }
    }

    private static List<String> members(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false)
                .map(row -> row.path("Name").asText() + " " + row.path("Status").asText())
                .toList();
    }

    private static List<String> texts(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }
}
