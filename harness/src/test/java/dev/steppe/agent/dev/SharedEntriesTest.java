package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that arrive together may share an entry of the log; each is answered as if it had come alone. */
@Tag("system")
final class SharedEntriesTest {
    private static final int REQUEST_COUNT = 48;

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "global");
        client = agent.api();
    }

    private static List<JsonNode> writeAtOnce(String path, IntFunction<String> body) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(REQUEST_COUNT);
        try {
            List<JsonNode> responses = new ArrayList<>();
            for (Future<JsonNode> response : threads.invokeAll(IntStream.range(0, REQUEST_COUNT)
                    .<Callable<JsonNode>>mapToObj(number -> () -> client.write(path, body.apply(number)))
                    .toList())) {
                responses.add(response.get());
            }
            return responses;
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void eachJobHasItsOwnMetaFileAndEvaluation() throws Exception {
        List<JsonNode> responses = writeAtOnce(
                "/v1/jobs",
                number -> ApiJobs.service("web-" + number, 1, 1, "\"Meta\": {\"item\": \"" + number + "\"},")
                        .replace("job {}", "# " + number));
        for (int number = 0; number < REQUEST_COUNT; number++) {
            String job = "/v1/job/web-" + number;
            JsonNode evaluation = client.read(
                    "/v1/evaluation/" + responses.get(number).path("EvalID").asText());
            assertEquals("web-" + number, evaluation.path("JobID").asText());
            assertEquals(number, client.read(job).at("/Meta/item").asInt(-1));
            assertEquals(
                    "# " + number,
                    client.read(job + "/submission").path("Source").asText());
        }
    }

    @Test
    void eachDispatchStartsItsOwnChild() throws Exception {
        client.write("/v1/jobs", """
                {"Job": {"ID": "parent", "Type": "batch", "ParameterizedJob": {"MetaRequired": ["item"]},
                 "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "mock"}]}]}}
                """);
        List<JsonNode> responses = writeAtOnce(
                "/v1/job/parent/dispatch",
                number -> "{\"Meta\": {\"item\": \"" + number + "\"}, \"Priority\": " + number + "}");
        for (int number = 0; number < REQUEST_COUNT; number++) {
            JsonNode response = responses.get(number);
            String id = response.path("DispatchedJobID").asText();
            assertTrue(id.matches("parent/dispatch-[0-9]+-[0-9a-f]{8}"), id);
            JsonNode child = client.read("/v1/job/" + id);
            assertEquals(number, child.at("/Meta/item").asInt(-1));
            assertEquals(number == 0 ? 50 : number, child.path("Priority").asInt());
            assertEquals(
                    id,
                    client.read("/v1/evaluation/" + response.path("EvalID").asText())
                            .path("JobID")
                            .asText());
        }
        assertEquals(
                400,
                client.send("PUT", "/v1/job/parent/dispatch", "{\"Priority\": 101}")
                        .status());
    }
}
