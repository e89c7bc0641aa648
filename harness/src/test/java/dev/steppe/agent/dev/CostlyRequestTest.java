package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.waiting.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests that would cost an agent much time or memory. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class CostlyRequestTest {
    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "global");
        client = agent.api();
    }

    private static String jobFileWith(String expression) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("JobHCL", "job \"a\" {\n meta { a = " + expression + " }\n}")
                .toString();
    }

    @Test
    void refusesAJobFileThatMakesTooMuch() throws Exception {
        String page = "join(\"\", [for i in range(400) : format(\"%1000s\", i)])";
        Reply reply =
                client.send("PUT", "/v1/jobs/parse", jobFileWith("formatlist(\"${" + page + "}%s\", range(1000))"));
        assertEquals(400, reply.status());
        assertTrue(reply.text().contains("The file makes too much"), reply.text());
    }

    @Test
    void refusesAJobWithTooManyObjectsBeforeItReadsThem() throws Exception {
        String job = "{\"Job\": {\"ID\": \"a\", \"TaskGroups\": [" + "{},".repeat(50_000) + "{}]}}";
        String message = client.send("PUT", "/v1/jobs", job).text();
        assertTrue(message.contains("has more than 50000 objects"), message);
    }

    @Test
    void evaluatesJobFilesOnAThreadOfTheirOwn() {
        HttpRequest slow = HttpRequest.newBuilder(URI.create(agent.address() + "/v1/jobs/%70arse"))
                .PUT(HttpRequest.BodyPublishers.ofString(jobFileWith("bcrypt(\"a\", 12)")))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        AtomicReference<CompletableFuture<?>> pending = new AtomicReference<>(CompletableFuture.completedFuture(0));
        List<String> names = Eventually.value(
                () -> {
                    if (pending.get().isDone()) {
                        pending.set(http.sendAsync(slow, HttpResponse.BodyHandlers.discarding()));
                    }
                    return threadsIn("ParseRoute");
                },
                found -> !found.isEmpty());
        assertTrue(names.stream().allMatch(name -> name.contains("api-hcl")), names.toString());
    }

    private static List<String> threadsIn(String type) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> Arrays.stream(thread.getValue())
                        .anyMatch(frame -> frame.getClassName().endsWith("." + type)
                                && frame.getMethodName().equals("parse")))
                .map(thread -> thread.getKey().getName())
                .toList();
    }

    @Test
    void refusesAnUnknownFieldInTheFilterOfEveryListEvenIfItIsEmpty() throws Exception {
        for (String list : List.of(
                "jobs?",
                "nodes?",
                "allocations?",
                "evaluations?",
                "evaluations/count?",
                "deployments?",
                "namespaces?",
                "node/pools?",
                "vars?",
                "volumes?type=host&")) {
            Reply reply = client.get("/v1/" + list + "filter=Nope+==+1");
            assertEquals(400, reply.status(), list);
            assertTrue(reply.text().contains("struct field with name \"Nope\""), reply.text());
        }
    }
}
