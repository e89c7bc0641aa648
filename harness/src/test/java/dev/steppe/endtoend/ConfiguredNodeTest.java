package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Metadata, host networks and actions of a client, all reached through a server that is another agent. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ConfiguredNodeTest {
    private static final String METADATA = "/v1/client/metadata";
    private static final String CLIENT = """
            client {
              enabled = true
              server_join { retry_join = ["127.0.0.1:%d"] }
              network_interface = "lo"
              host_network "inner" { cidr = "127.0.0.0/8" }
              meta { zone = "a" }
              options = { "driver.raw_exec.enable" = "1", "driver.allowlist" = "raw_exec" }
              disable_remote_exec = %s
            }
            """;
    private static final String JOB = """
            {"Job": {"ID": "web", "Type": "service",
              "Constraints": [{"LTarget": "${meta.rack}", "Operand": "=", "RTarget": "r1"}],
              "TaskGroups": [{"Name": "app", "Count": 1,
                "Networks": [{"DynamicPorts": [{"Label": "http", "HostNetwork": "inner"}]}],
                "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
                  "Env": {"RACK": "${meta.rack}"}, "Config": {"command": "sleep", "args": ["600"]},
                  "Actions": [{"Name": "where", "Command": "sh", "Args": ["-c", "echo $RACK $NOMAD_IP_http; exit 3"]}]
            }]}]}}
            """;

    @TempDir
    private Path directory;

    private String serverAddress = "";

    private CommandRun steppe(String... words) {
        return CommandRun.merged(words, "--address", serverAddress);
    }

    @Test
    void appliedMetadataPlacesAJobWhoseActionSeesItAndSurvivesARestart() throws Exception {
        int rpc = LocalAgents.firstOf(2);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess serverAgent =
                    agents.start("server", "server { enabled = true }\nports { rpc = %d }\n".formatted(rpc));
            serverAddress = serverAgent.address();
            ApiClient server = LocalAgents.ready(serverAgent);
            AgentProcess client = agents.start("client", CLIENT.formatted(rpc, false));
            LocalAgents.ready(client);
            String node = server.await("/v1/nodes", rows -> rows.size() == 1)
                    .at("/0/ID")
                    .asText();
            assertEquals("", server.write("/v1/jobs", JOB).path("Warnings").asText(""));
            refusesInvalidMetadata(server, node);

            CommandRun applied = steppe("node", "meta", "apply", "-node-id", node, "-unset", "zone", "rack=r1");
            assertEquals(0, applied.exitCode(), applied.out());
            server.await("/v1/job/web/allocations", rows -> isAny(rows, "running"));
            assertEquals(
                    "[{\"Name\":\"where\",\"TaskGroupName\":\"app\",\"TaskName\":\"main\",\"Command\":\"sh\","
                            + "\"Args\":[\"-c\",\"echo $RACK $NOMAD_IP_http; exit 3\"]}]",
                    server.read("/v1/job/web/actions").toString());
            CommandRun action = steppe("job", "action", "-json", "-i=false", "-job", "web", "where");
            assertEquals(3, action.exitCode(), action.out());
            assertTrue(action.out().contains("r1 127.0.0.1"), action.out());

            agents.end(client);
            ApiClient restarted = LocalAgents.ready(agents.start("client", CLIENT.formatted(rpc, true)));
            assertEquals(
                    "{\"Meta\":{\"rack\":\"r1\"},\"Dynamic\":{\"rack\":\"r1\",\"zone\":null},\"Static\":{\"zone\":\"a\"}}",
                    restarted.read(METADATA).toString());
            JsonNode row = server.await(
                    "/v1/node/" + node,
                    found -> !client.address().endsWith(found.path("HTTPAddr").asText()));
            assertEquals("{\"rack\":\"r1\"}", row.path("Meta").toString());
            assertEquals(
                    List.of("raw_exec"),
                    row.path("Drivers").properties().stream()
                            .map(Map.Entry::getKey)
                            .toList());
            assertEquals("lo", row.at("/HostNetworks/inner/Interface").asText());
            CommandRun refused = steppe("job", "action", "-i=false", "-job", "web", "where");
            assertTrue(refused.out().contains("client.disable_remote_exec"), refused.out());

            server.done("DELETE", "/v1/job/web", "");
            server.await("/v1/job/web/allocations", rows -> !isAny(rows, "running"));
        }
    }

    private static boolean isAny(JsonNode allocations, String status) {
        return allocations.findValuesAsText("ClientStatus").contains(status);
    }

    private static void refusesInvalidMetadata(ApiClient server, String node) throws Exception {
        String tooLong = "{\"good\": \"1\", \"long\": \"" + "x".repeat(5_000) + "\"}";
        for (String meta : List.of("{}", "{\"\": \"1\"}", "{\"a b\": \"1\"}", "{\"a\": 1}", tooLong)) {
            ApiClient.Reply reply =
                    server.send("POST", METADATA, "{\"NodeID\": \"%s\", \"Meta\": %s}".formatted(node, meta));
            assertEquals(400, reply.status(), reply.text());
        }
        assertEquals(
                "{}", server.read(METADATA + "?node_id=" + node).path("Dynamic").toString());
        assertEquals(
                "Unknown node nosuch", server.get(METADATA + "?node_id=nosuch").text());
    }
}
