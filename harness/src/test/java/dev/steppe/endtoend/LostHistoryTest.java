package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that restarts, is set back to a copy of its directory, or begins anew, while its client goes on. */
@StartsProcesses
final class LostHistoryTest {
    @TempDir
    private Path directory;

    private LocalAgents agents;
    private int port;
    private AgentProcess server;
    private ApiClient api;

    @BeforeEach
    void open() throws Exception {
        agents = new LocalAgents(directory);
        port = LocalAgents.firstOf(2);
        startServer();
    }

    /** Tasks outlive their client. */
    @AfterEach
    void close() {
        agents.close();
        TaskProcesses.kill(directory);
    }

    @Test
    void showsTheSameTimesAfterARestart() throws Exception {
        startClient();
        deploy("old");
        api.await("/v1/job/web/evaluations", ApiClient.allRowsHave("Status", "complete"));
        List<String> before = times();

        agents.end(server);
        startServer();

        Eventually.equal(before, this::times);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givesNoIdTwiceAndReplacesTheTaskOfTheLostHistory(boolean hasBackup) throws Exception {
        if (hasBackup) {
            backUp();
        }
        startClient();
        deploy("old");
        List<String> lostIds = ids();
        for (int i = 0; i < 50; i++) { // The client is then far ahead of the restored log.
            api.write("/v1/var/filler", "{\"Items\": {\"i\": \"" + i + "\"}}");
        }
        api.write("/v1/jobs", job("other", "old"));
        api.await("/v1/job/other/deployment", LostHistoryTest::isSuccessful);

        restore();
        deploy("new");

        assertEquals(1, taskOf("new").size());
        Eventually.equal(List.of(), () -> taskOf("old"));
        List<String> newIds = ids();
        for (int i = 0; i < lostIds.size(); i++) {
            assertNotEquals(lostIds.get(i), newIds.get(i));
        }
        assertEquals(404, api.get("/v1/deployment/" + lostIds.get(1)).status());
    }

    @Test
    void repeatsTheReportsThatTheBackupLacks() throws Exception {
        AgentProcess client = startClient();
        agents.end(client);
        api.write("/v1/jobs", job("web", "old"));
        api.await("/v1/job/web/allocations", rows -> rows.size() == 1);
        backUp();
        startClient();
        api.await("/v1/job/web/deployment", LostHistoryTest::isSuccessful);
        List<ProcessHandle> task = Eventually.value(() -> taskOf("old"), processes -> processes.size() == 1);

        restore();

        api.await("/v1/job/web/deployment", LostHistoryTest::isSuccessful);
        assertEquals(
                "running",
                api.read("/v1/job/web/allocations")
                        .at("/0/TaskStates/main/State")
                        .asText());
        assertEquals(task, taskOf("old"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("extended")
    void endsAnAllocationThatWasShuttingDownInTheBackup(boolean isForgotten) throws Exception {
        AgentProcess client = startClient();
        deploy("old");
        List<Path> records = records();
        api.write("/v1/jobs", job("other", "new"));
        api.await("/v1/job/other/deployment", LostHistoryTest::isSuccessful);
        agents.end(client);
        assertEquals(200, api.send("DELETE", "/v1/job/web", "").status());
        awaitAllocation("DesiredStatus", "stop");
        backUp();
        client = startClient();
        awaitAllocation("ClientStatus", "complete");
        if (isForgotten) {
            agents.end(client);
            for (Path record : records) {
                Files.move(record, directory.resolve(record.getFileName()));
            }
            startClient();
        }

        restore();

        awaitAllocation("ClientStatus", "complete");
        assertEquals(1, taskOf("new").size());
    }

    private void awaitAllocation(String field, String value) throws Exception {
        api.await(
                "/v1/job/web/allocations",
                rows -> rows.path(0).path(field).asText().equals(value));
    }

    /** What the client keeps of each allocation. */
    private List<Path> records() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("client/client/state"))) {
            return files.toList();
        }
    }

    private void startServer() throws Exception {
        server = agents.start("server", """
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                """.formatted(port));
        api = LocalAgents.ready(server);
    }

    private AgentProcess startClient() throws Exception {
        AgentProcess client = agents.start("client", """
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d"]
                }
                plugin "raw_exec" { config { enabled = true } }
                """.formatted(port));
        api.await("/v1/nodes", rows -> rows.at("/0/Status").asText().equals("ready"));
        return client;
    }

    private void backUp() throws Exception {
        agents.end(server);
        Path from = directory.resolve("server");
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("backup").resolve(from.relativize(file)));
            }
        }
        startServer();
    }

    /** Without a backup, the server begins anew. */
    private void restore() throws Exception {
        agents.end(server);
        Files.move(directory.resolve("server"), directory.resolve("lost"));
        if (Files.exists(directory.resolve("backup"))) {
            Files.move(directory.resolve("backup"), directory.resolve("server"));
        }
        startServer();
    }

    private void deploy(String release) throws Exception {
        api.write("/v1/jobs", job("web", release));
        api.await("/v1/job/web/deployment", LostHistoryTest::isSuccessful);
        Eventually.value(() -> taskOf(release), processes -> processes.size() == 1);
    }

    private static boolean isSuccessful(JsonNode deployment) {
        return deployment.path("Status").asText().equals("successful");
    }

    private String job(String id, String release) {
        return """
                {"Job": {"ID": "%s", "TaskGroups": [{"Name": "app",
                  "Update": {"MaxParallel": 1, "HealthCheck": "task_states", "MinHealthyTime": 100000000},
                  "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
                    "Config": {"command": "sh", "args": ["-c", "echo $$ >> %s; exec sleep 600"]}}]}]}}
                """.formatted(id, directory.resolve(release + ".pids"));
    }

    /** The processes of a release that are alive. */
    private List<ProcessHandle> taskOf(String release) throws IOException {
        Path file = directory.resolve(release + ".pids");
        return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .stream()
                        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                        .filter(process -> process.info().command().isPresent()) // A zombie has none.
                        .toList();
    }

    /** Of the job's allocation, its deployment, and the evaluation that placed it. */
    private List<String> ids() throws Exception {
        JsonNode allocation = api.read("/v1/job/web/allocations").path(0);
        return List.of(
                allocation.path("ID").asText(),
                api.read("/v1/job/web/deployment").path("ID").asText(),
                allocation.path("EvalID").asText());
    }

    private List<String> times() throws Exception {
        JsonNode allocation = api.read("/v1/job/web/allocations").path(0);
        JsonNode deployment = api.read("/v1/job/web/deployment");
        JsonNode evaluation =
                api.read("/v1/evaluation/" + allocation.path("EvalID").asText());
        List<String> times = new ArrayList<>();
        for (JsonNode row : List.of(allocation, deployment, evaluation)) {
            assertNotEquals(0, row.path("CreateTime").asLong(), row::toString);
            times.add(row.path("CreateTime").asText());
            times.add(row.path("ModifyTime").asText());
        }
        times.add(deployment.at("/TaskGroups/app/RequireProgressBy").asText());
        return times;
    }
}
