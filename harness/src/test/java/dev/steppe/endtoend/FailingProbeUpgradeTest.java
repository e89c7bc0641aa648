package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.cli.CommandRun;
import dev.steppe.cli.SteppeMain;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A task keeps its GPU while {@code nvidia-smi} fails, during the upgrade from 1.0.0 and after it. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class FailingProbeUpgradeTest {
    private static final Path RELEASE =
            Path.of(System.getProperty("steppe.releases", "../../shared/compat"), "8c8eb837", "steppe.jar");
    private static final String WORKS = "echo 'GPU-1, Example 100, 16000, 550.1'";
    private static final String FAILS = "exit 18";
    private static final String AGENT = """
            server {
              enabled = true
              %s
            }
            client {
              enabled = true
              options = { "driver.raw_exec.enable" = "1", "driver.allowlist" = "raw_exec" }
              meta { start = "%d" }
            }
            """;
    private static final String JOB = """
            {"Job": {"ID": "train", "Type": "batch", "TaskGroups": [{"Name": "model", "Tasks": [{"Name": "main",
              "Driver": "raw_exec", "Config": {"command": "sleep", "args": ["600"]},
              "Resources": {"CPU": 20, "MemoryMB": 16, "Devices": [{"Name": "nvidia/gpu", "Count": 1}]}}]}]}}
            """;

    @TempDir
    private Path directory;

    private RunningAgent agent;
    private int startCount;

    @Test
    void evictsOnlyWhenAnOperatorConfirmsTheLoss() throws Exception {
        assumeTrue(Files.exists(RELEASE), "no jar of the release at " + RELEASE);
        String present = JavaCommand.ownClassPath();
        try (AgentFixture agents = AgentFixture.ofProgram(directory, directory.resolve("steppe"))) {
            restart(agents, RELEASE.toAbsolutePath().toString(), WORKS, "");
            agent.api().write("/v1/jobs", JOB);
            String id = agent.api()
                    .await(
                            "/v1/job/train/allocations",
                            rows -> rows.at("/0/ClientStatus").asText().equals("running"))
                    .at("/0/ID")
                    .asText();

            restart(agents, present, FAILS, "max_level = 3");
            assertRunsOn(id);
            restart(agents, present, WORKS, "");
            JsonNode node = restart(agents, present, FAILS, "");
            assertRunsOn(id);
            String message = node.path("StatusDescription").asText();
            assertTrue(message.contains("1 GPU (nvidia-smi has ended with code 18)"), message);
            assertTrue(agent.log().contains(message), agent.log());
            String nodeId = node.path("ID").asText();
            assertTrue(steppe("status", nodeId).endedWith(0).out().contains(message));

            steppe("confirm-size", nodeId).endedWith(0);
            agent.api()
                    .await(
                            "/v1/allocation/" + id,
                            row -> row.path("DesiredStatus").asText().equals("evict"));
            assertEquals(
                    "",
                    agent.api()
                            .read("/v1/node/" + nodeId)
                            .path("StatusDescription")
                            .asText());
            steppe("confirm-size", nodeId).endedWith(1);
        }
    }

    private void assertRunsOn(String id) throws Exception {
        JsonNode rows = agent.api().read("/v1/job/train/allocations");
        assertEquals(1, rows.size(), rows::toString);
        assertEquals(
                List.of(id, "run", "running", "0"),
                List.of(
                        rows.at("/0/ID").asText(),
                        rows.at("/0/DesiredStatus").asText(),
                        rows.at("/0/ClientStatus").asText(),
                        rows.at("/0/TaskStates/main/Restarts").asText()));
    }

    private CommandRun steppe(String command, String nodeId) {
        return CommandRun.merged("node", command, nodeId, "--address", agent.address());
    }

    /** Returns the node as this start has registered it. */
    private JsonNode restart(AgentFixture agents, String classPath, String probe, String setting) throws Exception {
        if (agent != null) {
            agent.kill();
        }
        script("nvidia-smi", probe);
        String java = JavaCommand.of(SteppeMain.class).classPath(classPath).words().stream()
                .collect(Collectors.joining("' '", "'", "'"));
        script("steppe", "PATH='" + directory + "':$PATH exec " + java + " \"$@\"");
        int start = ++startCount;
        agent = agents.start("one", AGENT.formatted(setting, start)).ready();
        ApiClient api = agent.api();
        String id = api.await("/v1/nodes", rows -> rows.size() == 1).at("/0/ID").asText();
        return api.await("/v1/node/" + id, node -> node.at("/Meta/start").asInt() == start);
    }

    private void script(String name, String line) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + line + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
