package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server and a client, each an agent of its own: volumes that the server lets the client make. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class VolumeCreationTest {
    private static final String JOB = """
            {"Job": {"ID": "%1$s", "Type": "batch", "TaskGroups": [{"Name": "app",
              "Volumes": {"data": {"Type": "host", "Source": "%1$s"}},
              "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
               "Config": {"command": "sh", "args": ["-c", "echo row > local/data/table"]},
               "VolumeMounts": [{"Volume": "data", "Destination": "local/data"}]}]}]}}
            """;

    @TempDir
    private Path directory;

    @Test
    void aJobWritesIntoVolumesThatWereCreatedAndRegistered() throws Exception {
        Assumptions.assumeTrue(
                "root".equals(System.getProperty("user.name")), "skipped: only root can mount volumes for processes");
        int first = LocalAgents.firstOf(2);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess server = agents.start(
                    "server", "server {\n  enabled = true\n  members = { \"1\" = \"127.0.0.1:" + first + "\" }\n}\n");
            ApiClient api = LocalAgents.ready(server);
            LocalAgents.ready(agents.start("client", """
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d"]
                    }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(first)));
            String created = "{\"Volume\": {\"Name\": \"fresh\", \"PluginID\": \"mkdir\"}}";
            JsonNode fresh = api.write("/v1/volume/host/create", created).path("Volume");
            Path made = Path.of(fresh.path("HostPath").asText());
            assertWrites(api, fresh.path("ID").asText(), "fresh", made);
            assertFalse(Files.exists(made), "what was created goes with the volume");

            Path known = Files.createDirectory(directory.resolve("known"));
            String node = fresh.path("NodeID").asText();
            String registered = "{\"Volume\": {\"Name\": \"known\", \"HostPath\": \"%s\", \"NodeID\": \"%s\"}}";
            String id = api.write("/v1/volume/host/register", registered.formatted(known, node))
                    .at("/Volume/ID")
                    .asText();
            assertWrites(api, id, "known", known);
            assertTrue(Files.exists(known.resolve("table")), "what was there before stays");
            ApiClient.Reply refused =
                    api.send("PUT", "/v1/volume/host/register", registered.formatted("/no/such", node));
            assertEquals(
                    "/no/such is not there on the node: make it, or name another directory",
                    refused.text().strip());
            assertEquals(List.of(), agents.halts());
        }
    }

    private static void assertWrites(ApiClient api, String id, String name, Path place) throws Exception {
        api.await("/v1/volume/host/" + id, row -> row.path("State").asText().equals("ready"));
        api.write("/v1/jobs", JOB.formatted(name));
        api.await(
                "/v1/job/" + name + "/allocations",
                rows -> rows.findValuesAsText("ClientStatus").contains("complete"));
        assertEquals("row\n", Files.readString(place.resolve("table")));
        api.done("DELETE", "/v1/job/" + name + "?purge=true", "");
        api.done("DELETE", "/v1/volume/host/" + id, "");
        assertEquals(404, api.get("/v1/volume/host/" + id).status());
    }
}
