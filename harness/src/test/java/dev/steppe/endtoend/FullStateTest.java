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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region whose smallest server is a process with a heap of 192 MiB. */
@StartsProcesses
final class FullStateTest {
    private static final String JOB = """
            {"Job": {"ID": "job-%d", "TaskGroups": [{"Name": "g", "Count": 0, "Tasks": [{"Name": "t", "Driver": "exec",
              "Config": {"command": "true"}, "Templates": [{"DestPath": "local/a", "EmbeddedTmpl": "%s"}]}]}]}}
            """;

    @TempDir
    private Path directory;

    @Test
    void refusesNewJobsUntilOthersArePurged() throws Exception {
        try (AgentFixture agents = AgentFixture.ofClasses(directory)) {
            RunningAgent agent =
                    agents.start("only", "server { enabled = true }").ready();
            ApiClient api = agent.api();

            int number = fill(api, "(-Xmx)");

            api.done("DELETE", "/v1/job/job-0?purge=true", "");
            api.done("DELETE", "/v1/job/job-1?purge=true", "");
            api.writeRepeatable("/v1/jobs", job(number));
            assertFalse(agent.log().contains("OutOfMemoryError"));
        }
    }

    /** The two other servers run in the JVM of the test. */
    @Test
    @Tag("extended")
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

            int number = fill(api, "(-Xmx), beginning with server 3");

            snapshot("save", small, file);
            api.done("DELETE", "/v1/job/job-0?purge=true", "");
            api.done("DELETE", "/v1/job/job-1?purge=true", "");
            api.writeRepeatable("/v1/jobs", job(number));
            snapshot("restore", small, file);
            small.api().await("/v1/job/job-0");
            assertFalse(small.log().contains("OutOfMemoryError"));
        }
    }

    /** Submits jobs until the state is full; returns the number of the next job. */
    private static int fill(ApiClient api, String advice) throws IOException, InterruptedException {
        int number = 0;
        ApiClient.Reply reply;
        do {
            reply = api.send("PUT", "/v1/jobs", job(number++));
        } while (reply.status() != 507 && number < 400);
        assertTrue(reply.text().contains(advice), reply.text());
        return number;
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
