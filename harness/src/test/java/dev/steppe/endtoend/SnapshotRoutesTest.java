package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code operator snapshot save} and {@code restore} against agents in this process. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class SnapshotRoutesTest {
    private static final String JOB = """
            {"Job": {"ID": "%s", "TaskGroups": [{"Name": "web", "Count": 1, "Tasks": [{
              "Name": "main", "Driver": "raw_exec", "Config": {"command": "sleep", "args": ["120"]},
              "Resources": {"CPU": 20, "MemoryMB": 16}}]}]}}
            """;

    @TempDir
    private Path directory;

    private LocalAgents agents = new LocalAgents(Path.of(""));
    private Path file = Path.of("");
    private int port;
    private String output = "";

    @BeforeEach
    void prepare() throws OperatingFault {
        agents = new LocalAgents(directory);
        file = directory.resolve("state.snap");
        port = LocalAgents.firstOf(6);
    }

    @AfterEach
    void endAgents() {
        agents.close();
        TaskProcesses.kill(directory);
        assertEquals(List.of(), agents.halts());
    }

    private static String alone(int firstPort) {
        return "server {\nenabled = true\nmembers = { \"1\" = \"127.0.0.1:" + firstPort + "\" }\n}\n";
    }

    private int snapshot(String verb, AgentProcess agent, Object... more) {
        CommandRun run = CommandRun.merged("operator", "snapshot", verb, "-address", agent.address(), more);
        output = run.out();
        return run.exitCode();
    }

    private void done(String verb, AgentProcess agent, Object... more) {
        assertEquals(0, snapshot(verb, agent, more), () -> output);
    }

    private static void put(ApiClient api, String variable, String value) throws IOException {
        api.writeRepeatable("/v1/var/" + variable, "{\"Items\": {\"name\": \"" + value + "\"}}");
    }

    private static JsonNode runningTask(ApiClient api, String job) throws IOException, InterruptedException {
        return api.await(
                        "/v1/job/" + job + "/allocations",
                        rows -> rows.at("/0/TaskStates/main/State").asText().equals("running"))
                .get(0);
    }

    @Test
    void setsTheStateBackAndTheIndexForward() throws Exception {
        AgentProcess agent = agents.start("server", alone(port));
        ApiClient api = LocalAgents.ready(agent);
        put(api, "kept", "saved");
        done("save", agent, file);
        put(api, "kept", "later");
        long index = api.get("/v1/var/kept").index();
        FutureTask<ApiClient.Reply> blocked = new FutureTask<>(() -> api.get("/v1/var/kept?index=" + index));
        new Thread(blocked).start();
        try (InputStream events = AgentClient.of(agent.address(), "", "").open("/v1/event/stream")) {
            done("restore", agent, file);
            events.transferTo(OutputStream.nullOutputStream()); // Returns because the restore ends the stream.
        }

        assertEquals("saved", blocked.get().json().at("/Items/name").asText());
        assertTrue(blocked.get().index() > index);
        for (String path : List.of("/v1/jobs", "/v1/vars", "/v1/nodes", "/v1/namespaces", "/v1/var/none")) {
            assertTrue(api.get(path).index() > index, path);
        }
        long restoredIndex = api.get("/v1/jobs").index();
        agents.end(agent);
        ApiClient restarted = LocalAgents.ready(agents.start("server", alone(port)));
        put(restarted, "next", "value");
        assertTrue(restarted.get("/v1/var/next").index() > restoredIndex);
        assertEquals("saved", restarted.read("/v1/var/kept").at("/Items/name").asText());
    }

    @Test
    void refusesDamagedAndForeignFilesAndChangesNothing() throws Exception {
        AgentProcess west = agents.start("west", "region = \"west\"\n" + alone(port + 2));
        AgentProcess agent = agents.start("server", alone(port));
        ApiClient api = LocalAgents.ready(agent);
        LocalAgents.ready(west);
        done("save", west, file);
        byte[] foreign = Files.readAllBytes(file);
        put(api, "kept", "saved");
        done("save", agent, file);
        byte[] good = Files.readAllBytes(file);
        byte[] tar = new GZIPInputStream(new ByteArrayInputStream(good)).readAllBytes();
        tar[3 * 512 + 40] ^= 1; // In the state, behind two headers and the metadata.
        put(api, "kept", "later");
        // A restore raises every index; that of the variables also moves when the server publishes its address.
        long index = api.get("/v1/jobs").index();

        assertRefused(agent, foreign, "is of region west, and this is region global");
        assertRefused(agent, new byte[0], "ends too early");
        assertRefused(agent, Arrays.copyOf(good, good.length - 3), "ends too early");
        assertRefused(agent, "job \"web\" {}".repeat(500_000).getBytes(StandardCharsets.UTF_8), "no complete snapshot");
        assertRefused(agent, gzip("text".repeat(500).getBytes(StandardCharsets.UTF_8)), "no tar archive");
        assertRefused(agent, gzip(tar), "do not match SHA256SUMS");

        assertEquals(index, api.get("/v1/jobs").index());
        assertEquals("later", api.read("/v1/var/kept").at("/Items/name").asText());
    }

    private void assertRefused(AgentProcess agent, byte[] content, String reason) throws IOException {
        assertEquals(1, snapshot("restore", agent, Files.write(file, content)));
        assertTrue(output.contains(reason), output);
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(content);
        }
        return bytes.toByteArray();
    }

    @Test
    void passesALargeSnapshotOnToItsRegion() throws Exception {
        AgentProcess west = agents.start("west", "region = \"west\"\n" + alone(port + 2));
        AgentProcess agent = agents.start(
                "server", alone(port) + """
                other_region "west" {
                  members = { "1" = "127.0.0.1:%d" }
                  http = "%s"
                }
                """.formatted(port + 2, west.address().substring("http://".length())));
        ApiClient api = LocalAgents.ready(west);
        for (int i = 0; i < 20; i++) {
            put(api, "large-" + i, "x".repeat(50_000));
        }
        done("save", agent, "-region", "west", file);
        put(api, "later", "value");

        done("restore", agent, "-region", "west", file);

        assertEquals(20, api.read("/v1/vars").size());
    }

    @Test
    void aNewRegionOfThreeServersTakesOverTheRunningTasks() throws Exception {
        AgentProcess lost = agents.start("lost", alone(port));
        agents.start("client", """
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d"]
                }
                plugin "raw_exec" { config { enabled = true } }
                """.formatted(port));
        ApiClient before = LocalAgents.ready(lost);
        put(before, "kept", "saved");
        before.write("/v1/jobs", JOB.formatted("saved"));
        JsonNode task = runningTask(before, "saved");
        done("save", lost, file);
        before.write("/v1/jobs", JOB.formatted("unsaved"));
        runningTask(before, "unsaved");
        long seenIndex = before.get("/v1/allocations").index();
        agents.end(lost);

        Path keys = directory.resolve("keys");
        List<AgentProcess> servers = startThree(keys);
        ApiClient api = LocalAgents.ready(servers.get(2));
        api.await("/v1/nodes", nodes -> nodes.size() == 1);
        boolean isLeading = api.await(
                        "/v1/status/leader", leader -> !leader.asText().isEmpty())
                .asText()
                .endsWith(":" + port);
        done("restore", servers.get(isLeading ? 1 : 0), file);

        assertTrue(output.contains("warning: the restored variables cannot be read yet"), output);
        VariableKeys.addAll(directory.resolve("lost").resolve(VariableKeys.FILE_NAME), keys);
        assertEquals("saved", api.await("/v1/var/kept").at("/Items/name").asText());
        assertTrue(api.get("/v1/allocations").index() > seenIndex);
        assertEquals(404, api.get("/v1/job/unsaved").status());
        api.write("/v1/jobs", JOB.formatted("next"));
        runningTask(api, "next");
        assertEquals(task.path("TaskStates"), runningTask(api, "saved").path("TaskStates"));
        assertEquals(1, api.read("/v1/job/saved/allocations").size());
        Eventually.equal(2L, this::taskCount);
        api.done("DELETE", "/v1/job/saved", "");
        api.done("DELETE", "/v1/job/next", "");
        Eventually.equal(0L, this::taskCount);
    }

    @Test
    @Tag("extended")
    void restoresAlthoughTheLeaderEndsMeanwhile() throws Exception {
        Path keys = directory.resolve("keys");
        VariableKeys.create(keys);
        List<AgentProcess> servers = startThree(keys);
        ApiClient api = LocalAgents.ready(servers.get(0));
        for (int i = 0; i < 60; i++) {
            put(api, "large-" + i, "x".repeat(50_000));
        }
        done("save", servers.get(0), file);
        put(api, "later", "value");
        String leader = api.await("/v1/status/leader", place -> !place.asText().isEmpty())
                .asText();
        int leading = (Integer.parseInt(leader.substring(leader.indexOf(':') + 1)) - port) / 2;
        AgentProcess follower = servers.get((leading + 1) % 3);
        ApiClient survivor = LocalAgents.ready(follower);
        Callable<Long> applied = () ->
                survivor.read("/v1/agent/self").at("/stats/raft/applied_index").asLong();
        long before = applied.call();
        FutureTask<Integer> restore = new FutureTask<>(() -> snapshot("restore", follower, file));
        new Thread(restore).start();

        Eventually.value(applied, index -> index > before);
        agents.end(servers.get(leading));

        assertEquals(0, restore.get(), () -> output);
        survivor.await("/v1/vars", variables -> variables.size() == 60);
    }

    private List<AgentProcess> startThree(Path keys) throws OperatingFault, IOException {
        List<AgentProcess> servers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            servers.add(agents.start("server-" + id, """
                    server {
                      enabled = true
                      id = %d
                      members = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
                      variables_key_file = "%s"
                    }
                    """.formatted(id, port, port + 2, port + 4, keys)));
        }
        return servers;
    }

    private long taskCount() {
        return TaskProcesses.in(directory).size();
    }
}
