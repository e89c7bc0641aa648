package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The manual's procedures for the key of the variables and for signing keys, on three servers with a file each. */
@StartsProcesses
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class KeyProceduresTest {
    private static final List<Integer> SERVERS = List.of(1, 2, 3);
    private static final String HEALTH = "/v1/agent/health";
    private static final String JOB = """
            {"Job": {"ID": "%s", "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "raw_exec",
              "Config": {"command": "sleep", "args": ["600"]}, "Resources": {"CPU": 20, "MemoryMB": 16},
              "Identity": {"File": true}, "Templates": [{"DestPath": "local/a", "ChangeMode": "restart", "Splay": 0,
                "EmbeddedTmpl": "{{ with nomadVar \\"nomad/jobs\\" }}{{ .name }}{{ end }}"}]}]}]}}
            """;

    @TempDir
    private Path directory;

    private final SortedMap<Integer, AgentProcess> servers = new TreeMap<>();
    private LocalAgents agents;
    private AgentProcess client;
    private int port;
    private String oldLine;
    private String oldId;

    @BeforeEach
    void prepare() throws Exception {
        agents = new LocalAgents(directory);
        port = LocalAgents.firstOf(9);
        VariableKeys.create(keysOf(1));
        oldLine = Files.readString(keysOf(1));
        oldId = idsOf(1).get(0);
        setKeys(SERVERS, "rw-------", oldLine);
    }

    @AfterEach
    void end() {
        agents.close();
        TaskProcesses.kill(directory);
        assertEquals(List.of(), agents.halts());
    }

    private Path keysOf(int id) {
        return directory.resolve("keys-" + id);
    }

    private List<String> idsOf(int id) throws Exception {
        return VariableKeys.shared(keysOf(id)).ids();
    }

    private String newLine() throws IOException {
        Path file = Files.createTempDirectory(directory, "new").resolve("key");
        VariableKeys.create(file);
        return Files.readString(file);
    }

    private void setKeys(List<Integer> ids, String permissions, String text) throws IOException {
        for (int id : ids) {
            Path next = Files.writeString(directory.resolve("next"), text);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(permissions));
            Files.move(next, keysOf(id), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private void start(int id, String settings) throws Exception {
        servers.put(
                id,
                agents.start(
                        "server-" + id,
                        port + 5 + id,
                        settings + """
                server {
                  enabled            = true
                  id                 = %d
                  members            = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
                  variables_key_file = "%s"
                }
                """.formatted(id, port, port + 2, port + 4, keysOf(id))));
    }

    private void startAll() throws Exception {
        for (int id : SERVERS) {
            start(id, "");
        }
        client = agents.start("client", """
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d", "127.0.0.1:%d", "127.0.0.1:%d"]
                }
                plugin "raw_exec" { config { enabled = true } }
                """.formatted(port, port + 2, port + 4));
        SERVERS.forEach(this::api);
        LocalAgents.ready(client);
    }

    private void restartAll() throws Exception {
        agents.end(client);
        servers.values().forEach(agents::end);
        startAll();
    }

    private ApiClient api(int id) {
        return LocalAgents.ready(servers.get(id));
    }

    private CommandRun operator(Object... words) {
        return CommandRun.of("operator", words, "-address", servers.get(1).address());
    }

    private void put(String variable, String value) throws IOException {
        api(1).writeRepeatable("/v1/var/" + variable, "{\"Items\": {\"name\": \"" + value + "\"}}");
    }

    private JsonNode run(String job) throws Exception {
        api(1).writeRepeatable("/v1/jobs", JOB.formatted(job));
        return task(job);
    }

    private JsonNode task(String job) throws Exception {
        return api(1).await(
                        "/v1/job/" + job + "/allocations",
                        rows -> rows.at("/0/TaskStates/t/State").asText().equals("running"))
                .at("/0/TaskStates/t");
    }

    private void assertSound(String variable, String value) throws Exception {
        for (int id : SERVERS) {
            assertEquals(
                    value,
                    api(id).await("/v1/var/" + variable).at("/Items/name").asText());
            api(id).await(HEALTH, health -> !health.has("problems"));
        }
    }

    private void awaitProblem(int id, int status, String part) {
        Eventually.value(
                () -> api(id).get(HEALTH),
                reply -> reply.status() == status && reply.text().contains(part));
    }

    /** Counts up by compare-and-set, and probes every server meanwhile. Returns the last count. */
    private int countUntil(AtomicBoolean isDone) throws Exception {
        List<ApiClient> apis = SERVERS.stream().map(this::api).toList();
        int count = 0;
        for (int turn = 0; !isDone.get(); turn++) {
            ApiClient api = apis.get(turn % apis.size());
            assertFalse(api.get(HEALTH).text().contains("failure"));
            JsonNode row = api.read("/v1/var/counter");
            assertEquals(count, row.at("/Items/name").asInt());
            String body = "{\"Items\": {\"name\": \"" + (count + 1) + "\"}}";
            ApiClient.Reply reply = api.send("PUT", "/v1/var/counter?cas=" + row.path("ModifyIndex"), body);
            assertTrue(reply.status() == 200 || reply.status() == 409, reply.text());
            count += reply.status() == 200 ? 1 : 0;
        }
        return count;
    }

    @Test
    void oneCommandRotatesTheKeyAndTheOldOneIsNeededOnlyByOldSnapshots() throws Exception {
        startAll();
        put("nomad/jobs", "shared");
        put("counter", "0");
        api(1).write("/v1/namespace/other", "{\"Name\": \"other\"}");
        put("far?namespace=other", "away");
        JsonNode lock = api(1).write("/v1/var/locked?lock-acquire", "{\"Lock\": {\"TTL\": \"1h\"}}");
        JsonNode far = api(1).read("/v1/var/far?namespace=other");
        JsonNode before = run("before");
        Path snapshot = directory.resolve("old.snap");
        operator("snapshot", "save", snapshot).endedWith(0);

        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Integer> counter = new FutureTask<>(() -> countUntil(isDone));
        new Thread(counter).start();
        try {
            String printed = operator("variables-key", "rotate").endedWith(0).out();
            assertTrue(printed.contains("The key " + oldId + " may go"), printed);
            operator("variables-key", "remove", "-force", idsOf(1).get(0)).isRefused(1, "the active key");
            operator("variables-key", "remove", oldId).endedWith(0);
        } finally {
            isDone.set(true);
        }
        int count = counter.get();
        String newLine = Files.readString(keysOf(3));
        assertEquals(1, newLine.lines().count());
        assertNotEquals(oldLine, newLine);
        assertNotInAnyLog(newLine.strip());
        assertEquals(before, task("before"));

        restartAll();
        assertSound("counter", Integer.toString(count));
        JsonNode farAfter = api(2).read("/v1/var/far?namespace=other");
        Stream.of("Items", "CreateIndex", "CreateTime", "ModifyTime")
                .forEach(field -> assertEquals(far.get(field), farAfter.get(field)));
        api(3).write("/v1/var/locked?lock-renew", "{\"Lock\": {\"ID\": " + lock.at("/Lock/ID") + "}}");
        run("after");
        assertEquals(before.get("StartedAt"), task("before").get("StartedAt"));

        String warnings = operator("snapshot", "restore", snapshot).endedWith(0).err();
        assertTrue(warnings.contains("has no key " + oldId), warnings);
        SERVERS.forEach(id -> awaitProblem(id, 500, "lacks the key " + oldId));
        assertTrue(operator("variables-key", "status").endedWith(1).out().contains("lacks the key " + oldId));
        setKeys(SERVERS, "rw-------", newLine + oldLine);
        Eventually.equal(0, () -> operator("variables-key", "status").exitCode());
        operator("variables-key", "remove", oldId).endedWith(0);
        assertSound("counter", "0");
        run("restored");
    }

    private void assertNotInAnyLog(String key) throws IOException {
        String raw = new String(Base64.getDecoder().decode(key), StandardCharsets.ISO_8859_1);
        try (Stream<Path> files = Files.walk(directory.resolve("server-2"))) {
            // Reading the file "lock" would release the server's lock.
            for (Path file : files.filter(path -> Files.isRegularFile(path) && !path.endsWith("lock"))
                    .toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertFalse(content.contains(key) || content.contains(raw), file.toString());
            }
        }
    }

    @Test
    @Tag("extended")
    void readOnlyFilesAreRotatedByHandAndNoKeyInUseGoesWithoutForce() throws Exception {
        setKeys(SERVERS, "r--------", oldLine);
        startAll();
        put("nomad/jobs", "shared");
        run("before");
        operator("variables-key", "rotate").isRefused(1, "append a line from openssl rand");

        String newLine = newLine();
        setKeys(List.of(1), "r--------", oldLine + newLine);
        awaitProblem(1, 200, "server-2.global lacks the key");
        setKeys(SERVERS, "r--------", oldLine + newLine);
        setKeys(SERVERS, "r--------", newLine + oldLine);
        Eventually.equal(0, () -> operator("variables-key", "status").exitCode());
        operator("variables-key", "remove", oldId).isRefused(1, "delete its line on every server yourself");
        setKeys(SERVERS, "r--------", newLine);

        String signingKey =
                api(1).read("/v1/operator/keyring/keys").at("/0/KeyID").asText();
        operator("keyring", "rotate", "--now").endedWith(0);
        operator("keyring", "remove", signingKey).isRefused(1, "root key in use");

        restartAll();
        assertSound("nomad/jobs", "shared");
        run("after");
        String secondKey =
                api(1).read("/v1/operator/keyring/keys").at("/1/KeyID").asText();
        api(1).done("DELETE", "/v1/job/before", "");
        Eventually.equal(0, () -> operator("keyring", "remove", signingKey).exitCode());

        setKeys(List.of(2), "rw-r--r--", newLine);
        awaitProblem(2, 500, "chmod 600");
        assertTrue(api(2).get("/v1/metrics?format=prometheus")
                .text()
                .lines()
                .anyMatch(line ->
                        line.startsWith("steppe_health_problems{part=\"keys\"") && line.endsWith("\"failure\"} 1.0")));
        assertEquals(204, api(1).send("DELETE", "/v1/var/nomad/jobs", "").status());
        setKeys(SERVERS, "rw-------", oldLine);
        SERVERS.forEach(id -> awaitProblem(id, 500, "the signing key"));
        operator("keyring", "rotate", "--now").endedWith(0);
        for (int id : SERVERS) {
            api(id).await(HEALTH, health -> !health.has("problems"));
        }
        operator("keyring", "remove", secondKey).isRefused(1, "root key in use");
        operator("keyring", "remove", "-force", secondKey).endedWith(0);
    }

    @Test
    @Tag("extended")
    void aRotationWaitsForEveryServerAndMayBeRepeatedAfterAnInterruption() throws Exception {
        for (int id : SERVERS) {
            start(id, "");
        }
        put("shop", "open");
        Eventually.equal(0, () -> operator("variables-key", "status").exitCode());
        agents.end(servers.get(3));
        Eventually.passes(() -> operator("variables-key", "rotate").isRefused(1, "server-3.global: it does not"));
        assertEquals(oldLine, Files.readString(keysOf(1)));

        // Whichever server leads, it has a first key that another server lacks.
        String newLine = newLine();
        setKeys(List.of(1, 2), "rw-------", newLine + oldLine);
        Eventually.holds(
                "the leader waits",
                () -> (api(1).get(HEALTH).text() + api(2).get(HEALTH).text())
                        .contains("cannot be encrypted with the new key yet"));
        operator("variables-key", "remove", oldId).isRefused(1, "the key may be in use");
        start(3, "");
        assertEquals("open", api(3).await("/v1/var/shop").at("/Items/name").asText());
        operator("variables-key", "rotate").isRefused(1, "server-3.global lacks the key");
        assertEquals(
                400,
                api(1).send("DELETE", "/v1/agent/variables-key/" + oldId, "").status());

        setKeys(List.of(3), "rw-------", oldLine + newLine);
        operator("variables-key", "rotate").endedWith(0);
        for (String id : idsOf(1).subList(1, 3)) {
            operator("variables-key", "remove", id).endedWith(0);
        }
        operator("variables-key", "remove", oldId).isRefused(1, "no server has this key");
        assertSound("shop", "open");
    }

    @Test
    void underTlsOnlyServersSendKeysAndOnlyForAnOperatorWithTheRight() throws Exception {
        Path tls = directory.resolve("tls");
        CommandRun.of("tls", "create", "--dir", tls, "--servers", 3, "--host", "127.0.0.1")
                .endedWith(0);
        for (int id : SERVERS) {
            start(id, """
                    acl { enabled = true }
                    tls {
                      ca_file   = "%1$s/ca.pem"
                      cert_file = "%1$s/global-server-%2$d.pem"
                      key_file  = "%1$s/global-server-%2$d-key.pem"
                    }
                    """.formatted(tls, id));
        }
        SERVERS.forEach(this::api);
        OperatorClient anonymous = new OperatorClient(servers.get(1).address(), tls, "operator");
        OperatorClient root = anonymous.withToken(AclRegion.ROOT);
        Eventually.equal(
                200,
                () -> anonymous
                        .send("PUT", "/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + AclRegion.ROOT + "\"}")
                        .statusCode());
        assertEquals(
                200,
                root.send("PUT", "/v1/var/shop", "{\"Items\": {\"a\": \"b\"}}").statusCode());
        String path = "/v1/operator/variables-key";
        Eventually.holds(
                "the servers know each other", () -> root.get(path).body().contains("\"Pending\":\"\""));

        assertEquals(403, anonymous.send("PUT", path + "/rotate", "").statusCode());
        assertEquals(
                403,
                root.send("PUT", "/v1/agent/variables-key", "{\"SealedKey\": \"\"}")
                        .statusCode());
        assertEquals(200, root.send("PUT", path + "/rotate", "").statusCode());
        Eventually.equal(
                200, () -> root.send("DELETE", path + "/key/" + oldId, "").statusCode());

        assertFalse(idsOf(3).contains(oldId));
        assertEquals(idsOf(1), idsOf(3));
        assertEquals(200, root.get("/v1/var/shop").statusCode());
    }
}
