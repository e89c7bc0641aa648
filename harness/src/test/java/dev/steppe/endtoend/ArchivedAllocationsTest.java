package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Collected allocations through the API of a server with an archive, and of a server without one. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ArchivedAllocationsTest {
    private static final String TOKEN = "X-Nomad-Token";
    private static final String SERVER = """
            acl { enabled = true }
            server {
              enabled           = true
              id                = %d
              members           = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
              job_gc_interval   = "100ms"
              eval_gc_threshold = "0s"
            }
            """;
    private static final String ARCHIVE_AND_CLIENT = """
            server { archive_max_mb = 1 }
            client { enabled = true }
            plugin "raw_exec" { config { enabled = true } }
            """;
    private static final String JOB = """
            {"Job": {"ID": "once", "Namespace": "team", "Type": "batch", "TaskGroups": [{"Name": "app",
              "RestartPolicy": {"Attempts": 0, "Mode": "fail"}, "ReschedulePolicy": {"Attempts": 0},
              "Tasks": [{"Name": "main", "Driver": "raw_exec",
                "Config": {"command": "/bin/sh", "args": ["-c", "exit 7"]}}]}]}}
            """;

    @TempDir
    private Path directory;

    private String root = "";

    @Test
    void showsHowAnAllocationEndedToThoseWhoMayReadItsNamespace() throws Exception {
        int port = LocalAgents.firstOf(6);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess first = agents.start("a", SERVER.formatted(1, port, port + 2, port + 4) + ARCHIVE_AND_CLIENT);
            AgentProcess second = agents.start("b", SERVER.formatted(2, port, port + 2, port + 4));
            agents.start("c", SERVER.formatted(3, port, port + 2, port + 4));
            ApiClient archiving = LocalAgents.ready(first);
            root = write(archiving, "PUT", "/v1/acl/bootstrap", "")
                    .path("SecretID")
                    .asText();
            write(archiving, "PUT", "/v1/namespace/team", "{\"Name\": \"team\"}");
            String member = reader(archiving, "team");
            String stranger = reader(archiving, "default");
            JsonNode before = runUntilCollected(archiving);
            String path = "/v1/allocation/" + before.path("ID").asText();
            String list = "/v1/allocations?prefix=" + before.path("ID").asText().substring(0, 8) + "&namespace=";
            for (ApiClient api : List.of(archiving, LocalAgents.ready(second))) {
                JsonNode after = read(api, path, member);
                for (String field : List.of("EvalID", "NodeName", "ClientStatus", "CreateTime", "TaskStates")) {
                    assertEquals(before.get(field), after.get(field), field);
                }
                assertTrue(after.findValuesAsText("ExitCode").contains("7"), after::toString);
                Eventually.equal(1, () -> read(api, list + "team", member).size());
                assertEquals(0, read(api, list + "default", root).size());
                assertEquals(0, read(api, list + "*", stranger).size());
                int refusal = api.equals(archiving) ? 403 : 404;
                Eventually.equal(
                        refusal,
                        () -> api.send("GET", path, "", TOKEN, stranger).status());
            }
        }
    }

    private JsonNode runUntilCollected(ApiClient api) throws Exception {
        String list = "/v1/allocations?namespace=team";
        write(api, "PUT", "/v1/jobs", JOB);
        JsonNode ended = Eventually.value(
                () -> read(api, list, root).path(0),
                row -> row.path("ClientStatus").asText().equals("failed")
                        && row.at("/TaskStates/main/Events").size() > 0);
        write(api, "DELETE", "/v1/job/once?namespace=team&purge=true", "");
        Eventually.equal(0, () -> read(api, list, root).size());
        return ended;
    }

    private String reader(ApiClient api, String namespace) throws IOException {
        String policy = """
                {"Name": "%s", "Rules": "namespace \\"%s\\" { policy = \\"read\\" }"}
                """.formatted(namespace, namespace);
        write(api, "PUT", "/v1/acl/policy/" + namespace, policy);
        String token = "{\"Type\": \"client\", \"Policies\": [\"" + namespace + "\"]}";
        return write(api, "PUT", "/v1/acl/token", token).path("SecretID").asText();
    }

    private JsonNode write(ApiClient api, String method, String path, String body) throws IOException {
        return Eventually.value(() -> api.send(method, path, body, TOKEN, root), reply -> reply.status() == 200)
                .json();
    }

    private static JsonNode read(ApiClient api, String path, String token) throws IOException {
        return Eventually.value(() -> api.send("GET", path, "", TOKEN, token), reply -> reply.status() == 200)
                .json();
    }
}
