package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region whose smallest server is a process with a heap of 192 MiB; the two others run in the JVM of the test. */
@StartsProcesses
final class FullStateTest {
    private static final String JOB = """
            {"Job": {"ID": "job-%d", "TaskGroups": [{"Name": "g", "Count": 0, "Tasks": [{"Name": "t", "Driver": "exec",
              "Config": {"command": "true"}, "Templates": [{"DestPath": "local/a", "EmbeddedTmpl": "%s"}]}]}]}}
            """;

    @TempDir
    private Path directory;

    @Test
    void fillsOnlyTheSmallestHeapAndRestoresWhatItSaves() throws Exception {
        int port = LocalAgents.firstOf(6);
        Path file = directory.resolve("full.snap");
        try (AgentFixture processes = AgentFixture.ofClasses(directory);
                LocalAgents agents = new LocalAgents(directory)) {
            String server = """
                    server {
                      enabled = true
                      id = %%d
                      members = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "%s:%d" }
                    }
                    """.formatted(port, port + 2, processes.host(), port + 4);
            RunningAgent small = processes.start("small", server.formatted(3));
            agents.start("first", server.formatted(1));
            ApiClient api = LocalAgents.ready(agents.start("second", server.formatted(2)));
            small.ready();
            Eventually.equal(budgetLine(small.api()), () -> budgetLine(api));

            int number = 0;
            ApiClient.Reply reply;
            do {
                reply = api.send("PUT", "/v1/jobs", job(number++));
            } while (reply.status() != 507 && number < 400);
            assertTrue(reply.text().contains("(-Xmx), beginning with server 3"), reply.text());

            snapshot("save", small, file);
            api.done("DELETE", "/v1/job/job-0?purge=true", "");
            api.done("DELETE", "/v1/job/job-1?purge=true", "");
            api.writeRepeatable("/v1/jobs", job(number));
            snapshot("restore", small, file);
            small.api().await("/v1/job/job-0");
            assertFalse(small.log().contains("OutOfMemoryError"));
        }
    }

    /** Its template cannot be compressed much. */
    private static String job(int number) {
        byte[] noise = new byte[150_000];
        new Random(number).nextBytes(noise);
        return JOB.formatted(number, Base64.getEncoder().encodeToString(noise));
    }

    private static String budgetLine(ApiClient api) throws IOException, InterruptedException {
        return api.get("/v1/metrics?format=prometheus&scope=process")
                .text()
                .lines()
                .filter(line -> line.startsWith("steppe_state_budget_bytes"))
                .findFirst()
                .orElseThrow();
    }

    private static void snapshot(String verb, RunningAgent agent, Path file) {
        CommandRun.of("operator", "snapshot", verb, "-address", agent.address(), file)
                .endedWith(0);
    }
}
