package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tcp.PortReservations;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service in a container, if there is an engine; see {@code DockerDriverTest}. */
@StartsProcesses
final class ContainerClientTest {
    private static final String ENGINE = System.getProperty("container.engine", "");

    @TempDir
    private Path directory;

    @Test
    void aTerminalInAContainerHasTheSizeOfTheUsers() throws Exception {
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        String task = """
                "Name": "main", "Driver": "docker", "KillSignal": "SIGKILL",
                "Config": {"image": "localhost/busybox:test", "command": "/bin/busybox", "args": ["sleep", "600"]}
                """;
        String script = "until busybox stty size | busybox grep -x '43 121'; do busybox sleep 0.05; done";
        try (ClientFixture fixture = new ClientFixture(directory, ENGINE)) {
            AllocationId id = fixture.run(ClientFixture.job("service", task), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            ExecCommand command = new ExecCommand(List.of("/bin/busybox", "sh", "-c", script), true);
            ExecSession session = fixture.client()
                    .exec(id, "main", command, (isError, bytes) -> {})
                    .toCompletableFuture()
                    .get();
            session.resize(43, 121);
            assertEquals(0, session.exit().toCompletableFuture().get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void theFileThatAContainerWroteIsNotResidentMemory() throws Exception {
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        String task = """
                "Name": "main", "Driver": "docker", "KillSignal": "SIGKILL", "Resources": {"MemoryMB": 128},
                "Config": {"image": "localhost/busybox:test", "command": "/bin/busybox", "args": ["sh", "-c",
                  "/bin/busybox head -c 50000000 /dev/zero > /file; echo written; exec /bin/busybox sleep 600"]}
                """;
        try (ClientFixture fixture = new ClientFixture(directory, ENGINE)) {
            AllocationId id = fixture.run(ClientFixture.job("service", task), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "written\n");
            TaskStats stats =
                    fixture.client().stats(id).toCompletableFuture().get().get("main");
            assertTrue(stats.residentBytes() > 0 && stats.residentBytes() < 25_000_000, stats.toString());
            assertTrue(stats.cpuTimeNs() > 0, stats.toString());
        }
    }

    @Test
    void aContainerServesOnItsPortAndOutlivesItsClient() throws Exception {
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        int free = PortReservations.reserve(1);
        Held port = new Held(List.of(new Held.Port("http", free, 8080, "127.0.0.1", false)), List.of(), List.of(), 0);
        var job = job("""
                {
                  "ID": "shop",
                  "TaskGroups": [{
                    "Name": "web",
                    "Networks": [{ "DynamicPorts": [{ "Label": "http", "To": 8080 }] }],
                    "Services": [{
                      "Name": "shop",
                      "Provider": "nomad",
                      "AddressMode": "driver",
                      "PortLabel": "http",
                      "Checks": [{ "Type": "http", "Path": "/page", "Interval": "1s", "Timeout": "30s" },
                                 { "Type": "tcp", "AddressMode": "driver", "Interval": "1s", "Timeout": "30s" }]
                    }],
                    "Tasks": [{
                      "Name": "main",
                      "Driver": "docker",
                      "Config": {
                        "image": "localhost/busybox:test",
                        "ports": ["http"],
                        "command": "/bin/busybox",
                        "args": ["sh", "-c", "echo $NOMAD_PORT_http; exec /bin/busybox httpd -f -p 8080 -h /local"]
                      },
                      "KillSignal": "SIGKILL",
                      "Templates": [{ "DestPath": "${NOMAD_TASK_DIR}/page", "EmbeddedTmpl": "hello" }]
                    }]
                  }]
                }
                """);
        try (ClientFixture fixture = new ClientFixture(directory, ENGINE)) {
            AllocationId id = fixture.run(job, "web", port);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "8080\n");
            // The first check may come before the server listens.
            fixture.advanceUntil(
                    1_000,
                    () -> fixture.await(id, ClientStatus.RUNNING).checks().stream()
                            .map(CheckResult::passes)
                            .toList(),
                    List.of(true, true)::equals);
            List<Registration> registered =
                    fixture.await(id, ClientStatus.RUNNING).registrations();
            assertEquals(8080, registered.get(0).port());
            assertFalse(registered.get(0).address().startsWith("127."), "the container's own address");

            fixture.restart(() -> {});
            assertEquals(registered, fixture.await(id, first -> true).registrations());
            // The clock stands still, so these are the first results of the new client.
            AllocationUpdate update = fixture.await(
                    id,
                    found -> found.checks().stream()
                                    .filter(check -> check.timeMs() > 0)
                                    .count()
                            == 2);
            assertTrue(
                    update.checks().stream().allMatch(CheckResult::passes),
                    update.checks().toString());
            assertTrue(
                    update.checks().get(1).output().endsWith(":8080"),
                    update.checks().toString());
            assertEquals(0, update.tasks().get("main").restarts());
            assertEquals(
                    "HTTP GET http://127.0.0.1:" + free + "/page: 200",
                    update.checks().get(0).output());
            fixture.awaitOutput(id, "main", "8080\n");
        }
    }
}
