package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.CommandRun;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Regions that come back from a backup, from a surviving server, or from the directory of an embedded engine. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class RegionRestoreTest {
    private static final String SECRET = "{\"Items\": {\"name\": \"value\"}}";

    @TempDir
    private Path directory;

    private LocalAgents agents = new LocalAgents(Path.of(""));
    private int firstPort;
    private String output = "";

    @BeforeEach
    void prepare() throws OperatingFault {
        agents = new LocalAgents(directory);
        firstPort = LocalAgents.firstOf(6);
    }

    @AfterEach
    void endAgents() {
        agents.close();
    }

    private String address(int id) {
        return "127.0.0.1:" + (firstPort + 2 * (id - 1));
    }

    private String server(int id, String more, int... memberIds) {
        String members = IntStream.of(memberIds)
                .mapToObj(member -> "\"" + member + "\" = \"" + address(member) + "\"")
                .collect(Collectors.joining(", "));
        return "server {\nenabled = true\nid = %d\nmembers = { %s }\n%s\n}\n".formatted(id, members, more);
    }

    private int steppe(Object... words) {
        CommandRun run = CommandRun.merged(words);
        output = run.out();
        return run.exitCode();
    }

    private void done(Object... words) {
        assertEquals(0, steppe(words), () -> output);
    }

    private void add(AgentProcess leader, int id) {
        done("operator", "raft", "add-peer", "-address", leader.address(), "-member", id, "-peer-address", address(id));
    }

    private String refusal(String name, String content) {
        return String.valueOf(assertThrows(OperatingFault.class, () -> agents.start(name, content))
                .getMessage());
    }

    private static void awaitSecret(AgentProcess agent) throws IOException, InterruptedException {
        assertEquals(
                "value",
                LocalAgents.ready(agent)
                        .await("/v1/var/kept", variable -> variable.has("Items"))
                        .at("/Items/name")
                        .asText());
    }

    /** Leaves the stopped server {@code lost} with a variable, and its backup. */
    private Path loseServer() throws Exception {
        AgentProcess lost = agents.start("lost", server(1, "", 1));
        LocalAgents.ready(lost).write("/v1/var/kept", SECRET);
        Path backup = directory.resolve("backup");
        done("log", "backup", directory.resolve("lost/server"), "--to", backup);
        agents.end(lost);
        return backup;
    }

    @Test
    @Tag("smoke")
    void restoresBackupAndKeysOnAnotherServer() throws Exception {
        Path backup = loseServer();
        AgentProcess empty = agents.start("new", server(2, "", 2));
        LocalAgents.ready(empty).write("/v1/var/other", SECRET);
        Path config = directory.resolve("new.hcl");
        Path keys = directory.resolve("lost").resolve(VariableKeys.FILE_NAME);

        assertEquals(1, steppe("server", "restore", backup, "--config", config));
        assertTrue(output.contains("a server runs on"), output);
        agents.end(empty);
        done("server", "restore", backup, "--config", config, "--variables-key", keys);

        AgentProcess restored = agents.start("new", server(2, "", 2));
        awaitSecret(restored);
        assertEquals(404, LocalAgents.ready(restored).get("/v1/var/other").status());
        assertTrue(Files.exists(directory.resolve("new/server.before-restore-1/identity")));
        assertEquals(
                2, Files.readAllLines(directory.resolve("new/variables.key")).size());
    }

    @Test
    void startsOnARecoveredLogOnlyInItsOwnRegion() throws Exception {
        Path backup = loseServer();
        Path recovered = directory.resolve("new/server");
        done("log", "recover", "--unsafe-new-cluster", backup, "--to", recovered, "--address", address(1));
        Files.copy(directory.resolve("lost/variables.key"), directory.resolve("new/variables.key"));

        String west = "region = \"west\"\n" + server(1, "", 1);
        assertTrue(refusal("new", west).contains("has the log of another region than west"));
        assertEquals(1, steppe("server", "restore", backup, "--config", directory.resolve("new.hcl")));
        assertTrue(output.contains("has the log of another region than west"), output);

        awaitSecret(agents.start("new", server(1, "", 1)));
    }

    @Test
    void takesOverALogWithAChosenClusterIdOnRequest() throws Exception {
        Path backup = loseServer();
        Path recovered = directory.resolve("new/server");
        done(
                "log",
                "recover",
                "--unsafe-new-cluster",
                backup,
                "--to",
                recovered,
                "--address",
                address(1),
                "--cluster",
                77);
        Files.copy(directory.resolve("lost/variables.key"), directory.resolve("new/variables.key"));

        assertTrue(refusal("new", server(1, "", 1)).contains("steppe server restore --any-region"));
        done("server", "restore", "--any-region", "--config", directory.resolve("new.hcl"));

        awaitSecret(agents.start("new", server(1, "", 1)));
    }

    @Test
    void doesNotBeginAnEmptyRegionAfterAnInterruptedRestore() throws Exception {
        Path backup = loseServer();
        Files.createDirectory(directory.resolve("lost/server.restoring"));
        Files.move(directory.resolve("lost/server"), directory.resolve("lost/server.before-restore-1"));
        Files.writeString(directory.resolve("lost/server.restoring/identity-unfinished"), "half");

        assertTrue(refusal("lost", server(1, "", 1)).contains("was interrupted"));

        done("server", "restore", backup, "--config", directory.resolve("lost.hcl"));
        awaitSecret(agents.start("lost", server(1, "", 1)));
    }

    @Test
    void opensTheDirectoryOfAnEmbeddedEngineAndKeepsItForOneRegion() throws Exception {
        try (Engine engine = Engine.open(
                EngineConfig.builder().directory(directory.resolve("engine")).build())) {
            engine.register(List.of(Node.of("machine", "dc1", new Resources(1_000, 1_000, 1_000))))
                    .join();
        }

        AgentProcess first = agents.start("engine", server(1, "", 1));
        assertEquals(
                "machine",
                LocalAgents.ready(first)
                        .await("/v1/nodes", nodes -> !nodes.isEmpty())
                        .at("/0/Name")
                        .asText());
        Eventually.equal(
                address(1),
                () -> LocalAgents.ready(first).read("/v1/status/leader").asText());
        AgentProcess second = agents.start("second", server(2, "joins = true", 1, 2));
        add(first, 2);
        assertEquals(
                1,
                LocalAgents.ready(second)
                        .await("/v1/nodes", nodes -> !nodes.isEmpty())
                        .size());
        agents.end(second);
        agents.end(first);

        assertTrue(refusal("engine", "region = \"west\"\n" + server(1, "", 1)).contains("another region than west"));
    }

    @Test
    @Tag("extended")
    void growsFromTheLastServerAndStopsOldOnesThatReturn() throws Exception {
        Path keys = directory.resolve("keys");
        VariableKeys.create(keys);
        String shared = "variables_key_file = \"" + keys + "\"\n";
        AgentProcess first = agents.start("first", server(1, shared, 1, 2, 3));
        AgentProcess second = agents.start("second", server(2, shared, 1, 2, 3));
        AgentProcess third = agents.start("third", server(3, shared, 1, 2, 3));
        LocalAgents.ready(second).writeRepeatable("/v1/var/kept", SECRET);
        agents.end(second);
        Path config = directory.resolve("second.hcl");
        assertEquals(1, steppe("server", "restore", "--config", config));
        assertTrue(output.contains("stop all its servers"), output);
        agents.end(first);
        agents.end(third);

        done("server", "restore", "--config", config);
        AgentProcess returned = agents.start("first", server(1, shared, 1, 2, 3));
        second = agents.start("second", server(2, shared, 1, 2, 3));

        Eventually.equal(1, () -> agents.halts().size());
        assertTrue(agents.halts().get(0).sentence().contains("was restored at " + address(2)));
        agents.end(returned);
        assertTrue(refusal("third", server(3, shared, 1, 2, 3)).contains("was restored at " + address(2)));
        assertTrue(refusal("empty", server(3, shared, 1, 2, 3)).contains("set server.joins = true"));
        assertFalse(Files.exists(directory.resolve("empty/server/identity")));
        awaitSecret(second);

        first = agents.start("new-first", server(1, shared + "joins = true", 1, 2));
        add(second, 1);
        agents.start("new-third", server(3, shared + "joins = true", 1, 2, 3));
        add(second, 3);
        agents.end(second);
        ApiClient api = LocalAgents.ready(first);
        Eventually.equal(200, () -> api.send("PUT", "/v1/var/later", SECRET).status());
        awaitSecret(first);
        assertEquals(1, agents.halts().size());
    }
}
