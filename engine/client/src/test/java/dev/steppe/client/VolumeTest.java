package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories of the machine that tasks see among their files. */
@StartsProcesses
final class VolumeTest {
    private static final String ENGINE = System.getProperty("container.engine", "");

    @TempDir
    private Path directory;

    private Path data;
    private Path certificates;

    @BeforeEach
    void fill() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x")); // for nobody
        data = Files.createDirectory(directory.resolve("it's data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(data.resolve("old"), "old");
        certificates = Files.createDirectory(directory.resolve("certificates"));
        Files.setPosixFilePermissions(certificates, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(certificates.resolve("ca.pem"), "trust");
    }

    private ClientFixture client() throws OperatingFault {
        return new ClientFixture(
                directory.resolve("client"),
                ENGINE,
                Map.of(
                        "shared", new ClientConfig.Volume(data, false),
                        "certs", new ClientConfig.Volume(certificates, true)));
    }

    /** A task that writes into both volumes and reads from them; {@code at} is where it sees {@code shared}. */
    private static String task(String driver, String config, String at) {
        return """
                {
                  'ID': 'shop',
                  'TaskGroups': [{
                    'Name': 'web',
                    'Volumes': {
                      'data': { 'Type': 'host', 'Source': 'shared' },
                      'trust': { 'Type': 'host', 'Source': 'certs', 'ReadOnly': true }
                    },
                    'RestartPolicy': { 'Attempts': 0, 'Mode': 'fail' },
                    'Tasks': [{
                      'Name': 'main',
                      'Driver': 'DRIVER',
                      'Config': CONFIG,
                      'KillSignal': 'SIGKILL',
                      'Env': { 'AT': 'PLACE' },
                      'VolumeMounts': [
                        { 'Volume': 'data', 'Destination': 'PLACE' },
                        { 'Volume': 'trust', 'Destination': 'local/certs' }
                      ]
                    }]
                  }]
                }
                """.replace('\'', '"')
                .replace("DRIVER", driver)
                .replace("CONFIG", config)
                .replace("PLACE", at);
    }

    private static final String SCRIPT = "cd \\\"$AT\\\" && cat old $NOMAD_TASK_DIR/certs/ca.pem && echo new > new;"
            + " echo x > $NOMAD_TASK_DIR/certs/x || echo ' refused'; exec sleep 1000";

    private static boolean canMount() throws IOException, InterruptedException {
        return new ProcessBuilder("unshare", "--mount", "mount", "--bind", "/tmp", "/tmp")
                        .redirectErrorStream(true)
                        .start()
                        .waitFor()
                == 0;
    }

    private void assertMounted(String driver, String at) throws Exception {
        String config = "{ \"command\": \"sh\", \"args\": [\"-c\", \"" + SCRIPT + "\"] }";
        try (ClientFixture fixture = client()) {
            AllocationId id = fixture.run(job(task(driver, config, at)), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "oldtrust refused\n");
            assertEquals("new\n", Files.readString(data.resolve("new")));
            assertFalse(Files.exists(certificates.resolve("x")));
            assertEquals("old", beside(fixture, id, "cat", at + "/old"));
            fixture.client().stop(id, "");
            fixture.advanceMs(10_000);
            fixture.await(id, ClientStatus.COMPLETE);
            fixture.forget(id);
            fixture.awaitDeletion(id);
            assertEquals("old", Files.readString(data.resolve("old")), "the volume outlives the allocation");
        }
    }

    private static String beside(ClientFixture fixture, AllocationId id, String... command) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ExecSession session = fixture.client()
                .exec(id, "main", new ExecCommand(List.of(command), false), (isError, bytes) -> {
                    synchronized (output) {
                        output.writeBytes(bytes);
                    }
                })
                .toCompletableFuture()
                .get();
        session.exit().toCompletableFuture().get();
        synchronized (output) {
            return output.toString(StandardCharsets.UTF_8);
        }
    }

    @Test
    void tasksSeeVolumesWhereTheyWantThem() throws Exception {
        assumeTrue(canMount(), "skipped: this process may not mount");
        assertMounted("exec", "/srv");
        assertMounted("raw_exec", "local/data");
    }

    @Test
    void containersSeeVolumesWhereTheyWantThem() throws Exception {
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        String config =
                "{ \"image\": \"localhost/busybox:test\", \"command\": \"/bin/busybox\", \"args\": [\"sh\", \"-c\","
                        + " \"" + SCRIPT.replace("cat ", "busybox cat ").replace("sleep", "busybox sleep") + "\"] }";
        try (ClientFixture fixture = client()) {
            AllocationId id = fixture.run(job(task("docker", config, "/srv/data")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "oldtrust refused\n");
            assertEquals("new\n", Files.readString(data.resolve("new")));
        }
    }

    @Test
    void theNodeHasTheVolumesOfItsConfiguration() throws Exception {
        try (ClientFixture fixture = client()) {
            assertEquals(
                    Map.of(
                            "shared", new Equipment.HostVolume(false, ""),
                            "certs", new Equipment.HostVolume(true, "")),
                    fixture.client().node().equipment().volumes());
        }
        data = directory.resolve("nowhere");
        OperatingFault fault = assertThrows(OperatingFault.class, this::client);
        assertEquals(
                "the host volume \"shared\" is at " + data + ", which is not there: create it, or mount its disk",
                fault.getMessage());
    }

    @Test
    void jobsUseVolumesThatWereAddedWhileTheClientRan() throws Exception {
        assumeTrue(canMount(), "skipped: this process may not mount");
        String job = task("raw_exec", "{ \"command\": \"sleep\", \"args\": [\"1000\"] }", "local/data")
                .replace("\"shared\"", "\"fresh\"");
        try (ClientFixture fixture = client()) {
            ClientRuntime client = fixture.client();
            Path made = Path.of(
                    client.addVolume("v1", "fresh", "").toCompletableFuture().get());
            assertEquals(
                    data.toString(),
                    client.addVolume("v2", "known", data.toString())
                            .toCompletableFuture()
                            .get());
            assertFault(client.addVolume("v3", "fresh", ""), "choose another name");
            assertFault(client.addVolume("../v3", "other", ""), "the name of a directory");
            assertFault(client.addVolume("v3", "other", "/no/such"), "make it, or name another");

            fixture.restart(() -> {});
            var published = fixture.client().node().equipment().volumes();
            assertEquals(new Equipment.HostVolume(false, "v1"), published.get("fresh"));
            assertEquals(new Equipment.HostVolume(false, "v2"), published.get("known"));
            AllocationId id = fixture.run(job(job), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            assertEquals("", beside(fixture, id, "sh", "-c", "echo x > local/data/file"));
            assertEquals("x\n", Files.readString(made.resolve("file")));

            assertFault(fixture.client().removeVolume("v1"), "is used by shop.web[0] of job shop");
            fixture.client().stop(id, "");
            fixture.await(id, ClientStatus.COMPLETE);
            fixture.client().removeVolume("v1").toCompletableFuture().get();
            fixture.client().removeVolume("v2").toCompletableFuture().get();
            assertFalse(Files.exists(made));
            assertTrue(Files.exists(data.resolve("old")), "a directory that existed before stays");
        }
    }

    /** Whoever may run jobs does not get every file of the machine by registering its root. */
    @Test
    void aNodeWithoutRawExecOffersNothingElse() throws Exception {
        ClientConfig config = ClientConfig.in(directory.resolve("client"));
        try (ClientRuntime client =
                ClientRuntime.open(config, Node.of("n1", "dc1", new Resources(0, 0, 0)), new ReportLog())) {
            assertFault(client.addVolume("v1", "all", "/"), "its operator can offer others by host_volume");
            Path made = Path.of(
                    client.addVolume("v1", "own", "").toCompletableFuture().get());
            Path link = Files.createSymbolicLink(made.resolve("link"), data);
            assertFault(client.addVolume("v2", "all", link.toString()), "offer others");
            String inside = Files.createDirectory(made.resolve("inside")).toString();
            assertEquals(
                    inside,
                    client.addVolume("v2", "part", inside).toCompletableFuture().get());
        }
    }

    private static void assertFault(CompletionStage<?> stage, String message) {
        Throwable fault = assertThrows(
                        ExecutionException.class,
                        () -> stage.toCompletableFuture().get())
                .getCause();
        assertTrue(String.valueOf(fault.getMessage()).contains(message), fault.toString());
    }

    @Test
    void aMountThatCannotWorkIsRefusedWithAMessage() throws Exception {
        String config = "{ \"command\": \"true\" }";
        try (ClientFixture fixture = client()) {
            assertRefused(fixture, task("raw_exec", config, "/no/such"), "make it there, or name a path");
            assertRefused(fixture, task("raw_exec", config, "/"), "would hide the task's own directory");
            assertRefused(fixture, task("raw_exec", config, "../../x"), "which is not on this node");
            String plain = task("raw_exec", config, "local/data");
            assertRefused(fixture, plain.replace("\"certs\"", "\"keys\""), "no longer has the host volume \"keys\"");
            assertRefused(fixture, plain.replace("Volume\": \"trust", "Volume\": \"thrust"), "its group does not have");
        }
    }

    private static void assertRefused(ClientFixture fixture, String job, String message) throws Exception {
        AllocationId id = fixture.run(job(job), "web", Held.NONE);
        String description = fixture.await(id, ClientStatus.FAILED).description();
        assertTrue(description.contains(message), description);
    }
}
