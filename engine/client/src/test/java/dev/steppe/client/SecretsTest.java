package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.disk.FileTree;
import dev.steppe.client.disk.TaskDirectories;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.SecretsDirectory;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The secrets of a task in memory, from its first start to the end of its allocation. */
@StartsProcesses
final class SecretsTest {
    private static final String ENGINE = System.getProperty("container.engine", "");
    private static final String TEMPLATE =
            ", 'Templates': [{'DestPath': 'secrets/in/word', 'EmbeddedTmpl': 'w', 'Perms': '0600'}]";

    @TempDir
    private Path directory;

    @BeforeEach
    void needMounts() {
        assumeTrue(SecretsDirectory.canMount(), "skipped: this process may not mount");
    }

    private static AllocationId run(ClientFixture fixture, String script, String others) {
        String task = script("main", script, others).replace("raw_exec", "exec");
        return fixture.run(job("service", task), "web", Held.NONE);
    }

    private static void restartTask(ClientFixture fixture, AllocationId id) throws Exception {
        Eventually.holds(
                "the client has found the task, and restarts it",
                () -> fixture.client()
                        .restart(id, "main")
                        .handle((done, fault) -> fault == null)
                        .toCompletableFuture()
                        .get());
    }

    @Test
    void theyOutlastRunsAndClientsButNotTheAllocation() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = run(
                    fixture,
                    "cd $NOMAD_SECRETS_DIR; printf + >> runs; echo $PWD $(stat -fc %T .) $(cat in/word runs); exec sleep 999",
                    TEMPLATE);
            fixture.awaitOutput(id, "main", "/secrets tmpfs w+\n");
            fixture.restart(() -> {});
            fixture.confirm(id);
            restartTask(fixture, id);
            fixture.awaitOutput(id, "main", "/secrets tmpfs w+\n/secrets tmpfs w++\n");
            AllocationFiles files =
                    fixture.client().files(id).toCompletableFuture().get();
            assertThrows(IOException.class, () -> files.open(".staging-secrets/main/secrets/runs"));

            fixture.client().stop(id, "");
            fixture.await(id, ClientStatus.COMPLETE);
            Eventually.holds(
                    "nothing is mounted",
                    () -> !Files.readString(Path.of("/proc/self/mountinfo")).contains(directory.toString()));
            try (Stream<Path> left = Files.walk(fixture.directory(id))) {
                assertFalse(left.anyMatch(file -> file.endsWith("word")));
            }
        }
    }

    @Test
    void templatesAreWrittenAgainAfterTheMemoryWasLost() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = run(fixture, "cat /secrets/in/word; exec sleep 999", TEMPLATE);
            fixture.awaitOutput(id, "main", "w");
            SecretsDirectory.unmountAll(fixture.directory(id));
            restartTask(fixture, id);
            fixture.awaitOutput(id, "main", "ww");
            assertTrue(new SecretsDirectory(fixture.directory(id).resolve("main")).isMounted());
        }
    }

    @Test
    void theJobSetsTheirSize() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = run(
                    fixture,
                    "head -c 3000000 /dev/zero > /secrets/big; stat -c %s /secrets/big; exec sleep 999",
                    ", 'Resources': {'SecretsMB': 2}");
            fixture.awaitOutput(id, "main", (2 << 20) + "\n");
        }
    }

    @Test
    void aTaskThatWasSetUpWithoutARootKeepsItsFilesAndPaths() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            TaskDirectories earlier = new TaskDirectories(fixture.directory(new AllocationId(1, 1)));
            earlier.create("main");
            Path secrets = earlier.of("main").secrets();
            Files.writeString(secrets.resolve("old"), "kept");
            AllocationId id = run(fixture, "echo $NOMAD_SECRETS_DIR $(cat $NOMAD_SECRETS_DIR/old); exec sleep 999", "");
            fixture.awaitOutput(id, "main", secrets + " kept\n");
        }
    }

    @Test
    void filesArePlacedLinkedAndOverwrittenInMemory() throws Exception {
        TaskDirectories directories = new TaskDirectories(directory);
        directories.reserveSecrets("main");
        directories.create("main");
        Path secrets = directories.of("main").secrets();
        directories.secrets("main").mount(1 << 20);
        try (TaskFiles files = new TaskFiles(directories.of("main").task())) {
            files.place(
                    Files.writeString(files.temporary(), "download"),
                    files.resolve("secrets/a/file"),
                    0644,
                    Owner.NONE);
            Object inode = Files.getAttribute(secrets.resolve("a/file"), "unix:ino");
            files.overwrite(files.resolve("/secrets/a/file"), 0600, Owner.NONE, new byte[] {'x'});
            files.createLink(files.resolve("secrets/hard"), files.resolve("secrets/a/file"));
            files.createSymbolicLink(files.resolve("secrets/up"), Path.of("../../.staging-secrets"));
            assertEquals(inode, Files.getAttribute(secrets.resolve("hard"), "unix:ino"));
            assertEquals("x", Files.readString(secrets.resolve("hard")));
            assertThrows(EscapingPathException.class, () -> files.createDirectories(files.resolve("secrets/up/x")));
        } finally {
            directories.discardSecrets();
        }
    }

    @Test
    void mountsThatAnOperatorHasEmptiedAreRemoved() throws Exception {
        TaskDirectories directories = new TaskDirectories(directory.resolve("allocation"));
        directories.reserveSecrets("main");
        directories.create("main");
        directories.secrets("main").mount(1 << 20);
        new ProcessBuilder("rm", "-rf", directories.root().toString()).start().waitFor();
        FileTree.delete(directories.root());
        assertFalse(Files.exists(directories.root()));
    }

    @Test
    void aContainerHasThemInMemory() throws Exception {
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        try (ClientFixture fixture = new ClientFixture(directory, ENGINE)) {
            String isInMemory = fixture.client().node().attributes().get("driver.docker.secrets_in_memory");
            assumeTrue("true".equals(isInMemory), "skipped: the engine has a mount namespace of its own");
            String task = ("'Name': 'main', 'Driver': 'docker', 'KillSignal': 'SIGKILL', 'Config': {'image':"
                            + " 'localhost/busybox:test', 'command': '/bin/busybox', 'args': ['sh', '-c', 'busybox"
                            + " stat -fc %T /secrets; busybox cat /secrets/in/word; echo; exec busybox sleep 999']}"
                            + TEMPLATE)
                    .replace('\'', '"');
            fixture.awaitOutput(fixture.run(job("service", task), "web", Held.NONE), "main", "tmpfs\nw\n");
        }
    }
}
