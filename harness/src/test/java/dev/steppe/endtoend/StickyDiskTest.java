package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data of ended allocations, between a real server and real clients with certificates. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class StickyDiskTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> HOSTS = List.of("localhost", "127.0.0.1");

    @TempDir
    private Path directory;

    private LocalAgents agents;
    private OperatorClient api;
    private AgentProcess server;
    private int serverPort;
    private String serverAddress;

    @BeforeEach
    void startRegion() throws Exception {
        CertificateAuthority authority = CertificateAuthority.in(directory);
        authority.issue("server", new Names("sched://steppe/global/server/1", HOSTS), 1);
        authority.issue("operator", new Names("", HOSTS), 1);
        for (int number = 1; number <= 3; number++) {
            authority.issue("n" + number, new Names("sched://steppe/global/client/" + number, HOSTS), 1);
        }
        serverPort = LocalAgents.firstOf(2);
        agents = new LocalAgents(directory);
        startServer("");
    }

    private void startServer(String settings) throws Exception {
        server = start(
                "server",
                settings
                        + "server {\n enabled = true\n members = { \"1\" = \"127.0.0.1:%d\" }\n}"
                                .formatted(serverPort));
        serverAddress = server.address();
        api = new OperatorClient(serverAddress, directory, "operator");
    }

    @AfterEach
    void stop() {
        agents.close();
        TaskProcesses.kill(directory);
    }

    private AgentProcess start(String name, String role) throws Exception {
        AgentProcess agent = agents.start(name, role + """

                tls {
                  ca_file   = "DIR/ca.pem"
                  cert_file = "DIR/NAME.pem"
                  key_file  = "DIR/NAME-key.pem"
                }
                """.replace("NAME", name).replace("DIR", directory.toString()));
        Eventually.holds(name + " is ready", agent::isReady);
        return agent;
    }

    private AgentProcess client(String name, String settings) throws Exception {
        return start(name, """
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d"]
                  %s
                }
                plugin "raw_exec" {
                  config { enabled = true }
                }
                """.formatted(serverPort, settings));
    }

    /** Its task adds a word to the data, shows them, and keeps running. */
    private void submit(String disk, String word, String node) throws Exception {
        String script = ("echo WORD | tee -a local/own >> ../alloc/data/shared; echo WORD >> tmp/lost;"
                        + " test -L local/link || { ln -s /nowhere local/link; seq 500000 > local/large; };"
                        + " echo $(cat local/own ../alloc/data/shared tmp/lost; readlink local/link; wc -l < local/large);"
                        + " exec sleep 600")
                .replace("WORD", word);
        put("/v1/jobs", """
                {"Job": {"ID": "shop", "TaskGroups": [{"Name": "web", "EphemeralDisk": {"%s": true},
                  "Constraints": [{"LTarget": "${node.unique.name}", "Operand": "=", "RTarget": "%s"}],
                  "Tasks": [{"Name": "main", "Driver": "raw_exec", "Config": {"command": "sh", "args": ["-c", "%s"]}},
                    {"Name": "after", "Driver": "raw_exec", "Config": {"command": "true"},
                     "Lifecycle": {"Hook": "poststop"}}]}]}}
                """.formatted(disk, node, script));
    }

    private void put(String path, String body) throws Exception {
        HttpResponse<String> response = api.send("PUT", path, body);
        assertEquals(200, response.statusCode(), response.body());
    }

    private JsonNode read(String path) throws Exception {
        return JSON.readTree(api.get(path).body());
    }

    private String allocation(int version) {
        return Eventually.value(
                () -> StreamSupport.stream(read("/v1/job/shop/allocations").spliterator(), false)
                        .filter(row -> row.path("JobVersion").asInt() == version)
                        .map(row -> row.path("ID").asText())
                        .findFirst()
                        .orElse(""),
                Predicate.not(String::isEmpty));
    }

    private void awaitOutput(String id, String words) {
        Eventually.equal(
                words + " /nowhere 500000\n",
                () -> api.get("/v1/client/fs/cat/" + id + "?path=alloc/logs/main.stdout.0")
                        .body());
    }

    private void awaitEvent(String id, String text) {
        Eventually.value(
                () -> read("/v1/allocation/" + id).path("TaskStates").toString(), states -> states.contains(text));
    }

    private long directoryCount(String node) throws Exception {
        try (Stream<Path> found = Files.list(directory.resolve(node).resolve("client/allocations"))) {
            return found.count();
        }
    }

    @Test
    void aStickyDiskKeepsItsDataOnTheNodeAndSystemGcGivesItBack() throws Exception {
        client("n1", "gc_interval = \"1h\"");
        submit("Sticky", "a", "n1");
        awaitOutput(allocation(0), "a a a");
        submit("Sticky", "b", "n1");
        awaitOutput(allocation(1), "a b a b b");
        awaitEvent(
                allocation(1),
                "Took over the data of allocation " + allocation(0).substring(0, 8));
        assertEquals(
                409,
                api.send("PUT", "/v1/client/allocation/" + allocation(1) + "/gc", "")
                        .statusCode());
        api.send("DELETE", "/v1/job/shop", "");
        Eventually.equal(0L, () -> {
            put("/v1/system/gc", "");
            return directoryCount("n1");
        });
    }

    @Test
    @Tag("extended")
    void dataMigrateThroughRestartsOfBothClientsAndAreKeptUntilThen() throws Exception {
        AgentProcess source = client("n1", "");
        AgentProcess target = client("n2", "");
        submit("Migrate", "a", "n1");
        String first = allocation(0);
        awaitOutput(first, "a a a");
        agents.end(target);
        submit("Migrate", "b", "n2");
        Eventually.equal(
                "complete",
                () -> read("/v1/allocation/" + first).path("ClientStatus").asText());
        agents.end(source);
        target = client("n2", "");
        awaitEvent(allocation(1), "Migrating the data");
        agents.end(target);
        target = client("n2", "");
        submit("Migrate", "c", "n2"); // in place of one that never had the data
        String second = allocation(2);
        awaitEvent(second, "Migrating the data");
        agents.end(target);

        String address = client("n1", "gc_max_allocs = 0").address();
        put("/v1/system/gc", "");
        put(
                "/v1/client/gc?node_id="
                        + read("/v1/allocation/" + first).path("NodeID").asText(),
                "");
        assertEquals(
                409,
                api.send("PUT", "/v1/client/allocation/" + first + "/gc", "").statusCode());
        String snapshot = "/v1/client/allocation/" + first + "/snapshot";
        CertificateAuthority.in(directory).issue("west-n2", new Names("sched://steppe/west/client/2", HOSTS), 1);
        assertEquals(
                403,
                new OperatorClient(address, directory, "west-n2").get(snapshot).statusCode());
        assertEquals(
                403, new OperatorClient(address, directory, "n3").get(snapshot).statusCode());
        assertEquals(
                403,
                new OperatorClient(serverAddress, directory, "n3").get(snapshot).statusCode());
        assertEquals(
                403,
                new OperatorClient(address, directory, "n2")
                        .get("/v1/client/fs/ls/" + first)
                        .statusCode());

        client("n2", "");
        awaitOutput(second, "a c a c c");
        Eventually.equal(0L, () -> {
            api.send("PUT", "/v1/client/allocation/" + first + "/gc", "");
            return directoryCount("n1");
        });
    }

    @Test
    void withAclsAgentsMigrateDataAndMakeVolumesByTheirCertificatesButNoUserDoes() throws Exception {
        agents.end(server);
        startServer("acl { enabled = true }\n");
        put("/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + AclRegion.ROOT + "\"}");
        api = api.withToken(AclRegion.ROOT);
        String address = client("n1", "").address();
        client("n2", "");
        submit("Migrate", "a", "n1");
        awaitOutput(allocation(0), "a a a");
        submit("Migrate", "b", "n2");
        awaitOutput(allocation(1), "a b a b b");

        put("/v1/acl/policy/anonymous", """
        {"Name": "anonymous", "Rules": "namespace \\"default\\" { capabilities = [\\"host-volume-write\\"] }"}""");
        String node = read("/v1/allocation/" + allocation(0)).path("NodeID").asText();
        api = api.withToken("");
        put("/v1/volume/host/create", "{\"Volume\": {\"ID\": \"v\", \"Name\": \"v\", \"NodeID\": \"" + node + "\"}}");
        for (OperatorClient user : List.of(api, new OperatorClient(address, directory, "operator"))) {
            assertEquals(
                    403,
                    user.send("DELETE", "/v1/client/volume/v?node_id=" + node, "")
                            .statusCode());
        }
        assertEquals(200, api.send("DELETE", "/v1/volume/host/v", "").statusCode());
    }

    @Test
    @Tag("extended")
    void aSourceThatIsGoneDelaysTheStartOnlyForTheTimeout() throws Exception {
        agents.end(server);
        startServer("server { min_heartbeat_ttl = \"1s\" }\n"); // The grace of ten seconds stays.
        AgentProcess source = client("n1", "");
        client("n2", "disk_migration_timeout = \"1s\"");
        submit("Migrate", "a", "n1");
        awaitOutput(allocation(0), "a a a");
        agents.end(source);
        submit("Migrate", "b", "n2");
        awaitOutput(allocation(1), "b b b");
        awaitEvent(allocation(1), "Starting without the data of the previous allocation");
    }
}
