package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.Reclaim;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.jobspec.Jackson;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Options and users of containers in a real engine, which may be rootless; see {@link DockerDriverTest}. */
@StartsProcesses
final class RealContainerTest {
    private static final long TIMEOUT_MS = 60_000;

    @TempDir
    private Path directory;

    @BeforeEach
    void needsAnEngine() throws IOException {
        assumeTrue(!RealEngine.SOCKET.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        Files.setAttribute(directory, "unix:mode", 0711);
    }

    private TaskDriver open(TaskDriver driver, String... options) throws Exception {
        Map<String, String> all = new HashMap<>(Map.of("socket", RealEngine.SOCKET, "socket_path", RealEngine.SOCKET));
        for (int i = 0; i < options.length; i += 2) {
            all.put(options[i], options[i + 1]);
        }
        driver.open(new DriverContext(Files.createDirectories(directory.resolve("driver")), all));
        return driver;
    }

    private TaskLaunch launch(String name, String user, String script, Map<String, Object> options) throws IOException {
        Map<String, Object> config = new HashMap<>(Map.of(
                "image", "localhost/busybox:test",
                "network_mode", "none",
                "command", "/bin/busybox",
                "args", List.of("sh", "-c", script)));
        config.putAll(options);
        return Launches.of(directory.resolve("allocation"), name, user, config);
    }

    /** Runs the task to its end, and returns what it wrote. */
    private static String run(TaskDriver driver, TaskLaunch launch) throws Exception {
        driver.fetch(launch, event -> {});
        RunningTask task = driver.start(launch);
        try {
            task.exit().toCompletableFuture().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } finally {
            task.remove();
        }
        return text(launch.directories().stdout()) + text(launch.directories().stderr());
    }

    private static String text(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private static boolean exists(String path) throws IOException {
        return !RealEngine.client()
                .find(Request.get(path + "/json"), TIMEOUT_MS)
                .isMissingNode();
    }

    private static void writeSecret(TaskDriver driver, TaskLaunch launch) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root can change owners");
        driver.prepareDirectories(launch);
        Path secret = Files.writeString(launch.directories().secrets().resolve("key"), "secret ");
        Files.setAttribute(secret, "unix:mode", 0600);
    }

    @Test
    void usersOfALoadedImageReadTheirSecretsAndTheImageIsCollected() throws Exception {
        String image = "localhost/steppe-" + UUID.randomUUID() + ":1";
        String script = "busybox cat /secrets/key; busybox stat -c %u:%g /secrets/key";
        try (TaskDriver driver = open(new DockerDriver())) {
            for (Map.Entry<String, String> user :
                    Map.of("", "1234:2345", "other:staff", "1235:50").entrySet()) {
                TaskLaunch launch = launch(
                        "user" + user.getKey().length(),
                        user.getKey(),
                        script,
                        Map.of("image", image, "load", "a.tar"));
                writeSecret(driver, launch);
                Files.write(launch.directories().local().resolve("a.tar"), RealEngine.image(image));
                assertEquals("secret " + user.getValue() + "\n", run(driver, launch));
            }
            assertTrue(exists("/images/" + image));
            driver.reclaim(Reclaim.REQUESTED);
            assertFalse(exists("/images/" + image));
        }
    }

    /** The arguments of the container's processes that sleep for more than its first one does. */
    private static List<String> sleepers(RunningTask task) throws IOException {
        Request top = Request.get("/containers/" + task.handle() + "/top?ps_args=args");
        // Podman responds with an empty body if a process ends while it lists them.
        byte[] listing = Eventually.value(() -> RealEngine.client().download(top, TIMEOUT_MS), body -> body.length > 0);
        return Jackson.MAPPER
                .readTree(listing)
                .required("Processes")
                .valueStream()
                .map(process -> process.path(0).asText().strip())
                .filter(args -> args.startsWith("busybox sleep 70"))
                .sorted()
                .toList();
    }

    @Test
    void aCommandThatIsGivenUpLeavesNoProcess() throws Exception {
        String script = "(busybox setsid busybox sleep 701 &); (busybox env -i PATH=/bin busybox sleep 702 &);"
                + " busybox sleep 703; echo no > /local/next";
        List<String> words = List.of("/bin/busybox", "sh", "-c", script);
        try (TaskDriver driver = open(new DockerDriver())) {
            TaskLaunch launch = launch("main", "", "exec busybox sleep 600", Map.of());
            RunningTask task = driver.start(launch);
            try {
                ExecSession session = task.exec(new ExecCommand(words, false), (isError, bytes) -> {});
                Eventually.equal(3, () -> sleepers(task).size());
                session.kill();
                Eventually.equal(List.of(), () -> sleepers(task));

                ExecSession atOnce = task.exec(new ExecCommand(words, false), (isError, bytes) -> {});
                atOnce.kill();
                atOnce.exit().handle((code, fault) -> "").toCompletableFuture().get();
                Eventually.equal(List.of(), () -> sleepers(task));
                assertFalse(Files.exists(launch.directories().local().resolve("next")));

                // As a client does that is not root.
                CommandProcesses marked = CommandProcesses.in(RealEngine.client(), task.handle());
                List<String> withMark = List.of("/bin/busybox", "env", marked.mark(), "busybox", "sh", "-c", script);
                task.exec(new ExecCommand(withMark, false), (isError, bytes) -> {});
                Eventually.equal(3, () -> sleepers(task).size());
                marked.killFromInside();
                Eventually.equal(List.of(), () -> sleepers(task));
            } finally {
                task.kill();
                task.remove();
            }
        }
    }

    @Test
    void aContainerMountsPartsOfItsAllocationButNoLinkLeadsOut() throws Exception {
        try (TaskDriver driver = open(new DockerDriver())) {
            assumeTrue(
                    driver.seesClientMounts(),
                    () -> "skipped: the engine may not see the client's mounts: "
                            + EngineProcess.doubt(Path.of(RealEngine.SOCKET)));
            Map<String, Object> options = Map.of(
                    "volumes", List.of("../alloc/link:/a", "../alloc/new/below:/b", "../other/local:/c:ro"),
                    "mount", Map.of("type", "bind", "source", "../alloc/data/file", "target", "/d"));
            TaskLaunch launch = launch("main", "", "busybox cat /a/file /c/file /d; echo 3 > /b/file", options);
            Path shared = launch.directories().shared();
            Files.writeString(Files.createDirectory(shared.resolve("data")).resolve("file"), "1");
            Files.writeString(
                    Files.createDirectories(shared.resolveSibling("other/local"))
                            .resolve("file"),
                    "2");
            Files.createSymbolicLink(shared.resolve("link"), Path.of("data"));
            assertEquals("121", run(driver, launch));
            assertEquals("3\n", text(shared.resolve("new/below/file")));
            assertFalse(Files.readString(Path.of("/proc/self/mounts")).contains(directory.toString()));

            Files.createSymbolicLink(shared.resolve("out"), Path.of("../../driver"));
            TaskLaunch escaping = launch("second", "", "true", Map.of("volumes", List.of("../alloc/out/new:/a")));
            String refusal = assertThrows(DriverFault.class, () -> driver.start(escaping))
                    .getMessage();
            assertTrue(refusal.contains("leads out of ../alloc"), refusal);
        }
    }

    @Test
    void describesTheEngineAndLimitsSwap() throws Exception {
        try (TaskDriver driver = open(new DockerDriver())) {
            Map<String, String> attributes = Eventually.value(
                    () -> driver.status().attributes(), all -> all.containsKey("driver.docker.bridge_ip"));
            assertTrue(attributes.get("driver.docker.bridge_ip").endsWith(".1"), attributes.toString());
            assertTrue(attributes.get("driver.docker.runtimes").contains("runc"), attributes.toString());
            assertEquals("linux", attributes.get("driver.docker.os_type"));
            String script =
                    "cd /sys/fs/cgroup; busybox cat memory/memory.memsw.limit_in_bytes memory.swap.max 2> /dev/null";
            String limit = run(driver, launch("main", "", script, Map.of("memory_hard_limit", 128)));
            assumeTrue(!limit.isEmpty(), "skipped: the kernel does not count swap");
            assertTrue(List.of((128 << 20) + "\n", "0\n").contains(limit), limit);
        }
    }

    @Test
    void theOutputOfATerminalIsKept() throws Exception {
        try (TaskDriver driver = open(new DockerDriver())) {
            String script = "[ -t 1 ] && echo terminal; echo bad >&2; printf end";
            assertEquals("terminal\r\nbad\r\nend", run(driver, launch("main", "", script, Map.of("tty", true))));
        }
    }

    @Test
    void aContainerThatIsKeptIsForgottenAllTheSame() throws Exception {
        try (TaskDriver driver = open(new DockerDriver(), "gc.container", "false")) {
            RunningTask task = driver.start(launch("main", "", "true", Map.of()));
            try {
                task.exit().toCompletableFuture().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
                task.remove();
                task.remove();
                assertTrue(exists("/containers/" + task.handle()));
                assertEquals(Map.of(), driver.handles());
                assertTrue(driver.attach(task.handle()).isEmpty());
            } finally {
                RealEngine.client().call(Request.delete("/containers/" + task.handle() + "?force=true"), TIMEOUT_MS);
            }
        }
    }

    @Test
    void podmanHonoursItsOwnOptions() throws Exception {
        assumeTrue(RealEngine.isPodman(), "skipped: the engine is not Podman");
        String script = "pwd; busybox id -u; busybox df -k /dev/shm /cache | busybox awk 'NR > 1 { print $2 }';"
                + " busybox readlink /proc/self/ns/net | busybox grep -qFf /alloc/net && echo joined";
        Map<String, Object> options = Map.of(
                "image", "docker://localhost/busybox:test",
                "working_dir", "/local",
                "user", "77",
                "shm_size", "2m",
                "tmpfs", List.of("/cache:size=1m"),
                "network_mode", "task:first");
        try (TaskDriver driver = open(new PodmanDriver())) {
            TaskLaunch first = launch(
                    "first",
                    "",
                    "busybox readlink /proc/self/ns/net > /alloc/net; echo ready; exec busybox sleep 600",
                    Map.of());
            Files.setAttribute(first.directories().shared(), "unix:mode", 0777);
            RunningTask other = driver.start(first);
            try {
                Eventually.equal("ready\n", () -> text(first.directories().stdout()));
                assertEquals("/local\n77\n2048\n1024\njoined\n", run(driver, launch("main", "", script, options)));
            } finally {
                other.kill();
                other.remove();
            }
        }
    }

    @Test
    void aUserInANamespaceOfItsOwnReadsItsSecrets() throws Exception {
        assumeTrue(RealEngine.isPodman(), "skipped: the engine is not Podman");
        try (TaskDriver driver = open(new PodmanDriver())) {
            assumeTrue(
                    "true".equals(driver.status().attributes().get("driver.podman.rootless")),
                    "skipped: Podman is not rootless");
            for (String mode : List.of("keep-id", "auto")) {
                TaskLaunch launch = launch(mode, "", "busybox cat /secrets/key", Map.of("userns", mode));
                writeSecret(driver, launch);
                assertEquals("secret ", run(driver, launch), mode);
            }
        }
    }
}
