package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The real {@code nomad} command operates three servers through one that does not lead. Runs with
 * {@code -Dnomad.cli=/path/to/nomad}.
 */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
@Tag("extended")
final class NomadOperationsTest {
    private static final long TIMEOUT_SECONDS = 60;
    private static final String MARK = "a line for whoever follows the log";
    private static final String JOB = """
            job "web" {
              group "app" {
                task "main" {
                  driver = "raw_exec"
                  config {
                    command = "sleep"
                    args    = ["600"]
                  }
                  resources {
                    cpu    = 20
                    memory = 16
                  }
                }
              }
            }
            """;

    @TempDir
    private Path directory;

    private final String command = System.getProperty("nomad.cli", "");
    private final List<String> wrong = new ArrayList<>();
    private String address = "";

    @BeforeEach
    void isPossible() {
        Assumptions.assumeTrue(
                !command.isEmpty(), "name the nomad command with -Dnomad.cli=/path/to/nomad to run this test");
    }

    @AfterEach
    void endTasks() {
        TaskProcesses.kill(directory);
    }

    @Test
    void operatesAGroupOfServers() throws Exception {
        int first = LocalAgents.firstOf(6);
        try (LocalAgents agents = new LocalAgents(directory)) {
            List<AgentProcess> servers = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                servers.add(agents.start("server-" + id, """
                        server {
                          enabled = true
                          id = %d
                          members = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
                        }
                        """.formatted(id, first, first + 2, first + 4)));
            }
            ApiClient api = LocalAgents.ready(servers.get(0));
            address = servers.get(0).address();
            LocalAgents.ready(agents.start("client", """
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d"]
                    }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(first)));
            Files.writeString(directory.resolve("web.nomad.hcl"), JOB);
            JsonNode peers = api.read("/v1/operator/raft/configuration").path("Servers");
            nomad(0, "operator raft transfer-leadership -peer-address 127.0.0.1:" + (first + 4));
            nomad(
                    0,
                    "operator raft transfer-leadership -peer-id "
                            + peers.at("/1/ID").asText());
            api.await(
                    "/v1/operator/autopilot/health",
                    health -> health.path("Healthy").asBoolean());
            nomad(0, "operator autopilot health");
            nomad(0, "operator autopilot get-config");
            nomad(0, "operator autopilot set-config -cleanup-dead-servers=false");
            nomad(0, "operator autopilot set-config -cleanup-dead-servers=true -last-contact-threshold=5s");
            nomad(1, "operator autopilot set-config -last-contact-threshold=0s");
            nomad(0, "job run web.nomad.hcl");
            String allocation = api.read("/v1/job/web/allocations").at("/0/ID").asText();
            nomad(7, "alloc exec -i=false -t=false " + allocation + " sh -c exit${IFS}7");
            deletesEvaluations(api);
            nomad(1, "operator raft remove-peer -peer-id nosuch");
            nomad(0, "operator raft remove-peer -peer-id " + peers.at("/2/ID").asText());
            nomad(0, "server members");
            followsTheLog(List.of("monitor", "-log-level=DEBUG"));
            followsTheLog(List.of("monitor", "-log-level=DEBUG", "-server-id=server-2.global"));
            followsTheLog(List.of("monitor", "-log-level=DEBUG", "-server-id=leader"));
            nomad(0, "job stop -purge web");
            assertEquals(List.of(), wrong);
            assertEquals(List.of(), agents.halts());
        }
    }

    private void deletesEvaluations(ApiClient api) throws Exception {
        nomad(0, "job run -detach web.nomad.hcl");
        String evaluation = api
                .await(
                        "/v1/evaluations?job=web",
                        rows -> rows.size() > 1
                                && rows.findValuesAsText("Status").stream().allMatch("complete"::equals))
                .findValuesAsText("ID")
                .stream()
                .filter(id -> isUnused(api, id))
                .findFirst()
                .orElseThrow();
        nomad(1, "eval delete " + evaluation);
        nomad(0, "operator scheduler set-config -pause-eval-broker=true");
        nomad(0, "eval delete " + evaluation);
        nomad(0, "operator scheduler set-config -pause-eval-broker=false");
        assertEquals(404, api.get("/v1/evaluation/" + evaluation).status());
    }

    private static boolean isUnused(ApiClient api, String evaluation) {
        try {
            return api.read("/v1/evaluation/" + evaluation + "/allocations").isEmpty();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void followsTheLog(List<String> words) throws IOException {
        Process process = start(words).redirectErrorStream(true).start();
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            // The command gets only what is logged once it has connected.
            Eventually.value(
                    () -> {
                        System.getLogger("dev.steppe").log(System.Logger.Level.DEBUG, MARK);
                        return lines.ready() ? lines.readLine() : "";
                    },
                    line -> line.endsWith("[DEBUG] agent: " + MARK));
        } finally {
            process.destroyForcibly();
        }
    }

    private ProcessBuilder start(List<String> words) {
        List<String> all = new ArrayList<>(words);
        all.add(0, command);
        ProcessBuilder builder = new ProcessBuilder(all).directory(directory.toFile());
        builder.environment().put("NOMAD_ADDR", address);
        return builder;
    }

    private void nomad(int expected, String line) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process process = start(List.of(line.split(" ", -1)))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .start();
        boolean hasEnded = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        assertTrue(hasEnded, () -> line + " does not end");
        if (process.exitValue() != expected) {
            wrong.add(line + "\nended with " + process.exitValue() + "\n"
                    + Files.readString(output, StandardCharsets.UTF_8));
        }
    }
}
