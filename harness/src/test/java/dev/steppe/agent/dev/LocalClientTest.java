package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** From a submission over HTTP to a process on this machine, and back to its output. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class LocalClientTest {
    private static final String JOB = """
            {"Job": {"ID": "hello", "Type": "batch", "TaskGroups": [{"Name": "app", "Tasks": [
              {"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
               "Config": {"command": "sh", "args": ["-c", "echo $$ as $NOMAD_ALLOC_ID $WORD; exec sleep 600"]},
               "Templates": [{"DestPath": "secrets/env", "Envvars": true, "Splay": 0,
                "EmbeddedTmpl": "WORD={{ with nomadVar `shared/words` }}{{ .word }}{{ end }}"}]}]}]}}
            """;

    private static final String COUNTING_JOB = """
            {"Job": {"ID": "count", "Type": "batch", "TaskGroups": [{"Name": "app", "Tasks": [
              {"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
               "LogConfig": {"MaxFiles": 5, "MaxFileSizeMB": 1},
               "Config": {"command": "sh", "args": ["-c",
                "trap 'seq 2 400000; exit 0' USR1; echo 1; while :; do sleep 0.02; done"]}}]}]}}
            """;

    @TempDir
    private Path directory;

    @Test
    @Tag("smoke")
    void runsWhatIsPlacedOnThisMachineAndEndsItWithTheAgent() throws Exception {
        HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
        DevOptions options = new DevOptions(List.of("east"), true, 0, 0, directory);
        long pid;
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real().with(halts))) {
            ApiClient client = new ApiClient(agent.addresses().get("east"));
            client.write("/v1/var/shared/words", "{\"Items\": {\"word\": \"variable\"}}");
            client.write("/v1/jobs", JOB);
            String id = client.await(
                            "/v1/job/hello/allocations",
                            rows -> rows.at("/0/ClientStatus").asText().equals("running"))
                    .at("/0/ID")
                    .asText();
            JsonNode task = client.read("/v1/allocation/" + id).at("/TaskStates/main");
            assertEquals("running", task.path("State").asText());
            assertEquals("Received", task.at("/Events/0/Type").asText());
            assertTrue(awaitOutput(client, id, " variable\n").contains(" as " + id));
            client.write("/v1/var/shared/words", "{\"Items\": {\"word\": \"changed\"}}");
            String output = awaitOutput(client, id, " changed\n");
            String last = output.substring(output.indexOf('\n') + 1);
            pid = Long.parseLong(last.substring(0, last.indexOf(' ')));
            assertTrue(ProcessHandle.of(pid).isPresent());
            assertEquals(
                    client.read("/v1/nodes").at("/0/ID").asText(),
                    client.read("/v1/agent/self").at("/stats/client/node_id").asText());
            assertEquals(
                    "127.0.0.1",
                    client.read("/v1/nodes?resources=true")
                            .at("/0/NodeResources/Networks/0/IP")
                            .asText(),
                    "where the services of a development agent listen");
            String files = "/v1/client/fs/ls/" + id + "?path=/";
            assertEquals("alloc", client.read(files).at("/0/Name").asText());
            assertEquals(404, client.get(files + "../..").status());
            String log = id + "?path=alloc/logs/main.stdout.0";
            assertEquals(
                    output.substring(2, 5),
                    client.get("/v1/client/fs/readat/" + log + "&offset=2&limit=3")
                            .text());
            assertEquals(
                    output.substring(output.length() - 4),
                    client.get("/v1/client/fs/readat/" + log + "&limit=-1&offset=" + (output.length() - 4))
                            .text());
            JsonNode end = client.read("/v1/client/fs/stream/" + log + "&follow=false&origin=end&offset=4");
            assertEquals(
                    output.substring(output.length() - 4),
                    new String(end.path("Data").binaryValue(), StandardCharsets.UTF_8));
            assertEquals(200, client.get("/v1/client/stats").status());
            String restart = "/v1/client/allocation/" + id + "/restart";
            ApiClient.Reply refused = client.send("PUT", restart, "{\"TaskName\": \"other\"}");
            assertEquals("the allocation has no task \"other\"", refused.text().strip());
            assertFollowedOverRotationsToTheEnd(client);
        }
        assertFalse(ProcessHandle.of(pid).isPresent(), "the task is still there");
        assertEquals(List.of(), halts.halts());
    }

    private static void assertFollowedOverRotationsToTheEnd(ApiClient client) throws Exception {
        client.write("/v1/jobs", COUNTING_JOB);
        String id = client.await(
                        "/v1/job/count/allocations",
                        rows -> rows.at("/0/ClientStatus").asText().equals("running"))
                .at("/0/ID")
                .asText();
        awaitOutput(client, id, "1\n");
        String logs = "/v1/client/fs/logs/" + id + "?task=main&type=stdout";
        HttpRequest follow = HttpRequest.newBuilder(
                        client.get(logs).response().uri().resolve(logs + "&follow=true&plain=true"))
                .build();
        try (Stream<String> lines =
                HttpClient.newHttpClient().send(follow, BodyHandlers.ofLines()).body()) {
            client.write("/v1/client/allocation/" + id + "/signal", "{\"Signal\": \"SIGUSR1\"}");
            assertIterableEquals(
                    IntStream.rangeClosed(1, 400_000)
                            .mapToObj(Integer::toString)
                            .toList(),
                    lines.toList());
        }
        assertEquals(
                "alloc/logs/main.stdout.2",
                client.read(logs + "&origin=end&offset=7").path("File").asText());
    }

    private static String awaitOutput(ApiClient client, String id, String end) throws Exception {
        return Eventually.value(() -> output(client, id), output -> output.endsWith(end));
    }

    private static String output(ApiClient client, String id) throws Exception {
        String frame = client.get("/v1/client/fs/logs/" + id + "?task=main&type=stdout")
                .response()
                .body();
        return frame.isEmpty()
                ? ""
                : new String(new ObjectMapper().readTree(frame).path("Data").binaryValue(), StandardCharsets.UTF_8);
    }
}
