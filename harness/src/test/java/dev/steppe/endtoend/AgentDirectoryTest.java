package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.DevAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task of the user {@code nobody} reaches its own directory, and nothing of the server. */
final class AgentDirectoryTest {
    private static final String JOB = """
            {"Job": {"ID": "%1$s", "Type": "batch", "TaskGroups": [{"Name": "app",
              "RestartPolicy": {"Attempts": 0, "Mode": "fail"}, "ReschedulePolicy": {"Attempts": 0, "Unlimited": false},
              "Tasks": [{"Name": "main", "Driver": "%1$s", "User": "nobody", "Resources": {"CPU": 20, "MemoryMB": 32},
                "Config": {"command": "sh", "args": ["-ec", "echo >$NOMAD_TASK_DIR/file; %2$s"]}}]}]}}
            """;

    /** For a task that sees the machine: it can neither list nor read what is beside the client's directory. */
    private static final String SERVER_IS_CLOSED = "cd DATA; test -e variables.key; test -d SERVER;"
            + " test ! -r .; test ! -r variables.key; test ! -x SERVER; test ! -r SERVER";

    /** For an isolated task. */
    private static final String SERVER_IS_HIDDEN = "test ! -e DATA/variables.key; test ! -e DATA/SERVER";

    @TempDir
    private Path directory;

    @BeforeEach
    void needsRoot() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root can change users");
        setMode(directory, "rwx--x--x");
    }

    private static void setMode(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    /**
     * The ended allocations of two tasks, each of which fails unless it can write its own directory and is kept from
     * the server's.
     *
     * @param isIsolated whether this machine lets the client isolate the task of {@code exec}
     */
    private record Probes(JsonNode rawExec, JsonNode exec, boolean isIsolated) {
        static Probes run(ApiClient api, Path data, String server) throws Exception {
            api.write("/v1/var/secret", "{\"Items\": {\"name\": \"value\"}}");
            UnaryOperator<String> withPaths =
                    script -> script.replace("SERVER", server).replace("DATA", data.toString());
            JsonNode rawExec = runTask(api, "raw_exec", withPaths.apply(SERVER_IS_CLOSED));
            boolean isIsolated = api.read("/v1/node/" + rawExec.path("NodeID").asText())
                    .at("/Attributes/driver.exec.isolated")
                    .asBoolean();
            JsonNode exec = runTask(api, "exec", withPaths.apply(isIsolated ? SERVER_IS_HIDDEN : SERVER_IS_CLOSED));
            return new Probes(rawExec, exec, isIsolated);
        }
    }

    private static JsonNode runTask(ApiClient api, String driver, String script) throws Exception {
        api.write("/v1/jobs", JOB.formatted(driver, script));
        JsonNode rows = api.await(
                "/v1/job/" + driver + "/allocations",
                found -> List.of("complete", "failed")
                        .contains(found.at("/0/ClientStatus").asText()));
        return api.read("/v1/allocation/" + rows.at("/0/ID").asText());
    }

    private Probes probeAgent() throws Exception {
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess agent = agents.start("agent", """
                    server {
                      enabled = true
                      members = { "1" = "127.0.0.1:%d" }
                    }
                    client { enabled = true }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(LocalAgents.firstOf(2)));
            return Probes.run(LocalAgents.ready(agent), directory.resolve("agent"), "server");
        }
    }

    private static void assertComplete(Probes probes) {
        assertComplete(probes.rawExec());
        assertComplete(probes.exec());
    }

    private static void assertComplete(JsonNode allocation) {
        assertEquals(
                "complete",
                allocation.path("ClientStatus").asText(),
                allocation.path("TaskStates").toString());
    }

    @Test
    void runsTasksInADirectoryThatTheAgentCreates() throws Exception {
        assertComplete(probeAgent());
    }

    @Test
    void opensAnExistingDirectoryToTasksAndClosesThatOfTheServer() throws Exception {
        Path data = directory.resolve("agent");
        setMode(Files.createDirectories(data.resolve("server")), "rwxr-xr-x");
        setMode(Files.createDirectories(data.resolve("client")), "rwx------");
        setMode(data, "rwx------");
        assertComplete(probeAgent());
    }

    @Test
    void runsTasksOnADevelopmentAgent() throws Exception {
        setMode(directory, "rwx------");
        DevOptions options = new DevOptions(List.of("global"), true, 0, 0, directory);
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real().with(new HaltSwitch.Recorder()))) {
            assertComplete(Probes.run(new ApiClient(agent.addresses().get("global")), directory, "global-1"));
        }
    }

    @Test
    void namesAClosedDirectoryAboveItsOwnUnlessTheTaskIsIsolated() throws Exception {
        setMode(directory, "rwx------");
        Probes probes = probeAgent();
        assertNamesClosedDirectory(probes.rawExec());
        if (probes.isIsolated()) {
            assertComplete(probes.exec());
        } else {
            assertNamesClosedDirectory(probes.exec());
        }
    }

    private void assertNamesClosedDirectory(JsonNode allocation) throws IOException {
        String states = allocation.path("TaskStates").toString();
        assertTrue(states.contains("cannot enter " + directory.toRealPath() + ","), states);
    }
}
