package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.fault.FaultProxy;
import dev.steppe.fault.FaultProxy.End;
import dev.steppe.fault.FaultProxy.Impairment;
import dev.steppe.fault.FaultProxy.Impairments;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server and a client, each a process of the package, with a link between them that can be cut. Runs as root; the
 * container needs {@code -Dcontainer.engine=SOCKET}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class InstalledClientTest {
    private static final String ENGINE = System.getProperty("container.engine", "");

    private AgentFixture agents;

    private Path directory;
    private FaultProxy link;
    private ApiClient api;

    @BeforeAll
    void startAgents(@TempDir Path scratch) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: the driver exec needs root");
        directory = Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
        agents = AgentFixture.ofProgram(
                directory, ProgramDirectory.find(directory).resolve("steppe"));
        int port = LocalAgents.firstOf(4);
        // An address names the port of the log; requests go to the next one.
        link = new FaultProxy(agents.host() + ":" + (port + 1));
        int linkPort = Integer.parseInt(link.address().substring(link.address().lastIndexOf(':') + 1));
        RunningAgent server = agents.start("server", """
                ports { http = %d }
                server {
                  enabled = true
                  members = { "1" = "HOST:%d" }
                }
                """.formatted(port + 2, port));
        RunningAgent client =
                agents.start("client", """
                ports { http = %d }
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d"]
                }
                plugin "docker" { config { socket = "%s" } }
                """.formatted(port + 3, linkPort - 1, ENGINE.isEmpty() ? "/no/engine" : ENGINE));
        api = server.ready().api();
        client.ready();
    }

    /** Stopping and collecting the jobs removes their containers, control groups and mounts. */
    @AfterAll
    void endEverything() throws Exception {
        try {
            if (api != null) {
                link.heal();
                for (JsonNode job : api.read("/v1/jobs")) {
                    api.done("DELETE", "/v1/job/" + job.path("ID").asText(), "");
                }
                api.await(
                        "/v1/allocations",
                        rows -> !rows.findValuesAsText("ClientStatus").contains("running"));
                api.write("/v1/system/gc", "");
                Path allocations = directory.resolve("client/client/allocations");
                Eventually.equal(List.of(), () -> List.of(allocations.toFile().list()));
            }
        } finally {
            agents.close(); // Before their directory is deleted.
            if (link != null) {
                link.close();
            }
        }
    }

    /** Submits a service of these tasks with {@code lost_after}, and returns the id of its running allocation. */
    private String run(String job, String tasks) throws Exception {
        api.write("/v1/jobs", """
                {"Job": {"ID": "%s", "TaskGroups": [{"Name": "main", %s,
                  "Disconnect": {"LostAfter": "10m", "Replace": false}}]}}""".formatted(job, tasks));
        return awaitStatus(job, "running").path("ID").asText();
    }

    private JsonNode awaitStatus(String job, String status) throws Exception {
        return api.await(
                        "/v1/job/" + job + "/allocations",
                        rows -> rows.findValuesAsText("ClientStatus").equals(List.of(status)))
                .get(0);
    }

    private String output(String allocation, String task) throws Exception {
        return api.get("/v1/client/fs/logs/" + allocation + "?type=stdout&plain=true&task=" + task)
                .text();
    }

    @Test
    void anExecTaskSeesItsOwnDirectoriesAndNotTheSecretsOfAnother() throws Exception {
        String script = String.join(
                "; ",
                "until test -s /alloc/data/shared; do sleep 0.05; done",
                "cat /local/note /secrets/key /alloc/data/shared",
                // Both tasks have the same user, so no permission keeps the secret.
                "for d in ../vault /alloc/../vault /proc/*/root " + directory + "/client/client/allocations/*/vault",
                "do cat $d/secrets/other 2> /dev/null; done",
                "stat -f -c %T /secrets",
                "exec sleep 600");
        String id = run("exec", """
                "Tasks": [
                  {"Name": "vault", "Driver": "exec",
                   "Config": {"command": "/bin/sh",
                              "args": ["-c", "wc -c < /secrets/other > /alloc/data/shared; exec sleep 600"]},
                   "Templates": [{"DestPath": "secrets/other", "EmbeddedTmpl": "hidden"}]},
                  {"Name": "reader", "Driver": "exec", "Config": {"command": "/bin/sh", "args": ["-c", "%s"]},
                   "Templates": [{"DestPath": "local/note", "EmbeddedTmpl": "local\\n"},
                                 {"DestPath": "secrets/key", "EmbeddedTmpl": "own secret\\n"}]}]
                """.formatted(script));
        Eventually.equal("local\nown secret\n6\ntmpfs\n", () -> output(id, "reader"));
    }

    @Test
    void aContainerThatIsNotRootReadsItsTemplatesAndWritesItsDirectories() throws Exception {
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        String script = "exec 2>&1; busybox id -u; busybox cat /secrets/key; "
                + "for d in /local /secrets /alloc/data; do echo > $d/new && echo $d; done; exec busybox sleep 600";
        String id = run("container", """
                "Tasks": [{"Name": "main", "Driver": "docker", "User": "1234:1234", "KillSignal": "SIGKILL",
                  "Config": {"image": "localhost/busybox:test", "command": "/bin/busybox", "args": ["sh", "-c", "%s"]},
                  "Templates": [{"DestPath": "secrets/key", "EmbeddedTmpl": "secret\\n", "Perms": "0400"}]}]
                """.formatted(script));
        Eventually.equal("1234\nsecret\n/local\n/secrets\n/alloc/data\n", () -> output(id, "main"));
    }

    @Test
    @Tag("extended")
    void aTaskWithLostAfterIsKeptWhenTheNetworkIsCutAndRestored() throws Exception {
        String id = run("kept", """
                "Tasks": [{"Name": "main", "Driver": "exec",
                  "Config": {"command": "/bin/sh", "args": ["-c", "echo started; exec sleep 600"]}}]
                """);
        Impairment stalled = Impairment.endAfter(0, End.CLOG);
        link.impose(new Impairments(stalled, stalled));
        try {
            awaitStatus("kept", "unknown");
            assertEquals("disconnected", api.read("/v1/nodes").at("/0/Status").asText());
        } finally {
            link.heal();
        }
        JsonNode kept = awaitStatus("kept", "running");
        api.await("/v1/nodes", nodes -> nodes.at("/0/Status").asText().equals("ready"));
        assertEquals(id, kept.path("ID").asText());
        assertEquals("run", kept.path("DesiredStatus").asText());
        Eventually.equal("started\n", () -> output(id, "main"));
    }
}
