package dev.steppe.client.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskDriverContract;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The drivers for plain processes, with real ones. */
@StartsProcesses
final class ProcessDriverTest {
    @TempDir
    private Path scratch;

    private List<String> violations(Supplier<TaskDriver> driver) throws IOException, InterruptedException {
        return new TaskDriverContract(scratch) {
            @Override
            protected TaskDriver driver() {
                return driver.get();
            }

            @Override
            protected Map<String, String> options() {
                return Map.of("enabled", "true");
            }

            @Override
            protected TaskOptions config(String script) {
                return TaskOptions.of(Map.of("command", "sh", "args", List.of("-c", script)));
            }
        }.breaches();
    }

    @BeforeEach
    void letOtherUsersEnter() throws IOException {
        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void makesOnlyTheTasksOwnFilesExecutable() throws IOException, DriverFault {
        TaskLaunch launch = launch("script", "", 0, Map.of());
        Path local = launch.directories().local();
        Path script = Files.createFile(local.resolve("run.sh"));
        for (String name : List.of("run.sh", "local/run.sh", script.toString())) {
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rw-r-----"));
            assertEquals(List.of(script.toString()), Programs.resolved(List.of(name), launch, Optional::of));
            assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(script)));
        }
        Path outside = Files.createFile(scratch.resolve("outside"));
        Files.createSymbolicLink(local.resolve("soft"), outside);
        Files.createLink(local.resolve("hard"), outside);
        for (String name : List.of(outside.toString(), "../outside", "soft", "hard")) {
            assertThrows(DriverFault.class, () -> Programs.resolved(List.of(name), launch, Optional::of), name);
        }
        assertFalse(Files.isExecutable(outside));
    }

    private TaskLaunch launch(String runId, String user, long memoryMaxBytes, Map<String, Object> config)
            throws IOException {
        Path task = Files.createDirectories(scratch.resolve(runId));
        for (String own : List.of("local", "secrets", "tmp")) {
            Files.createDirectories(task.resolve(own));
        }
        return new TaskLaunch(
                runId,
                "a",
                "main",
                user,
                TaskOptions.of(config),
                new TreeMap<>(Map.of("a.b", "odd", "LD_PRELOAD", "/no/library")),
                new TaskLaunch.Directories(task, task, task.resolve("stdout"), task.resolve("stderr")),
                List.of(),
                List.of(),
                new TaskLimits(5_000, 1_000, List.of(), memoryMaxBytes, memoryMaxBytes));
    }

    private <T extends TaskDriver> T opened(T driver) throws IOException, DriverFault {
        Path directory = Files.createDirectories(scratch.resolve(driver.name()));
        driver.open(new DriverContext(directory, Map.of("enabled", "true")));
        return driver;
    }

    private static TaskExit exit(RunningTask task) throws Exception {
        return task.exit().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private static Map<String, Object> shell(String script) {
        return Map.of("command", "sh", "args", List.of("-c", script));
    }

    @Test
    void rawExecKeepsTheContract() throws Exception {
        assertEquals(List.of(), violations(RawExecDriver::new));
    }

    @Test
    void execKeepsTheContract() throws Exception {
        assertEquals(List.of(), violations(ExecDriver::new));
    }

    @Test
    void aTaskStartsInItsWorkDir() throws Exception {
        try (RawExecDriver driver = opened(new RawExecDriver())) {
            RunningTask task = driver.start(launch("pwd", "", 0, Map.of("command", "pwd", "work_dir", "/usr")));
            assertEquals(0, exit(task).exitCode());
            assertEquals("/usr\n", Files.readString(scratch.resolve("pwd/stdout")));
            task.remove();
        }
    }

    @Test
    void javaRunsAClass() throws Exception {
        Path source = Files.writeString(scratch.resolve("Hello.java"), """
                class Hello { public static void main(String[] args) { System.exit(args.length); } }
                """);
        try (JavaDriver driver = opened(new JavaDriver())) {
            assertTrue(driver.status().attributes().containsKey("driver.java.version"));
            Map<String, Object> config = Map.of(
                    "class",
                    source.toString(),
                    "jvm_options",
                    List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                    "args",
                    List.of("a", "b"));
            RunningTask task = driver.start(launch("hello", "", 0, config));
            assertEquals(2, exit(task).exitCode());
            task.remove();
        }
    }

    /** A client that was killed may have left a start under way when the next one repeats it. */
    @Test
    void startsAtTheSameTimeRunOneTask() throws Exception {
        try (RawExecDriver driver = opened(new RawExecDriver());
                RawExecDriver other = opened(new RawExecDriver())) {
            exit(started(driver, launch("first", "", 0, shell("exit 0"))));
            exit(started(other, launch("second", "", 0, shell("exit 0"))));
            for (int i = 0; i < 3; i++) {
                TaskLaunch launch = launch("once" + i, "", 0, shell("echo run; sleep 0.1"));
                CompletableFuture<RunningTask> first = CompletableFuture.supplyAsync(() -> started(driver, launch));
                RunningTask second = started(other, launch);
                assertEquals(0, exit(first.get(30, TimeUnit.SECONDS)).exitCode());
                assertEquals(0, exit(second).exitCode());
                assertEquals("run\n", Files.readString(launch.directories().stdout()));
            }
        }
    }

    private static RunningTask started(TaskDriver driver, TaskLaunch launch) {
        try {
            return driver.start(launch);
        } catch (DriverFault e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aCommandMayHaveATerminal() throws Exception {
        assumeTrue(Programs.find("script", Programs.PATH).isPresent(), "skipped: the program script is missing");
        try (RawExecDriver driver = opened(new RawExecDriver())) {
            RunningTask task = driver.start(launch("terminal", "", 0, shell("while :; do sleep 0.05; done")));
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            ExecCommand command = new ExecCommand(List.of("sh", "-c", "test -t 1 && echo 'it is'; exit 6"), true);
            // The loader's warnings about LD_PRELOAD also come through the other pipe, before or after the terminal's.
            ByteArrayOutputStream errors = new ByteArrayOutputStream();
            int code = task.exec(command, (isError, bytes) -> (isError ? errors : output).writeBytes(bytes))
                    .exit()
                    .toCompletableFuture()
                    .get(30, TimeUnit.SECONDS);
            assertTrue(output.toString(StandardCharsets.UTF_8).endsWith("it is\r\n"), output::toString);
            assertEquals(6, code);
            task.kill();
            exit(task);
            task.remove();
        }
    }

    @Test
    void aCommandThatIsGivenUpTakesItsDaemonAlong() throws Exception {
        try (RawExecDriver driver = opened(new RawExecDriver())) {
            RunningTask task = driver.start(launch("daemon", "", 0, shell("exec sleep 600")));
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            String script = "(setsid sh -c 'echo $$; exec sleep 600' &); echo orphaned; exec sleep 600";
            ExecSession session = task.exec(
                    new ExecCommand(List.of("sh", "-c", script), false),
                    (isError, bytes) -> output.writeBytes(isError ? new byte[0] : bytes));
            Eventually.equal(
                    2L,
                    () -> output.toString(StandardCharsets.UTF_8)
                            .chars()
                            .filter(code -> code == '\n')
                            .count());
            long pid = Long.parseLong(output.toString(StandardCharsets.UTF_8)
                    .replace("orphaned", "")
                    .strip());
            ProcessIdentity daemon = ProcessIdentity.of(pid);

            session.kill();
            Eventually.equal(false, daemon::isAlive);
            task.kill();
            exit(task);
            task.remove();
        }
    }

    @Test
    void theUserHasNoRightsAndTheEnvironmentIsWhole() throws Exception {
        assumeTrue(TaskUser.isRoot(), "skipped: only root can change users");
        try (ExecDriver driver = opened(new ExecDriver())) {
            TaskLaunch launch = launch("user", "", 0, shell("id -un; tr '\\0' '\\n' < /proc/$$/environ | grep a.b"));
            RunningTask task = driver.start(launch);
            assertEquals(0, exit(task).exitCode());
            assertEquals(
                    "nobody\na.b=odd\n", Files.readString(launch.directories().stdout()));
            task.remove();
            TaskLaunch asRoot = launch("root", "root", 0, shell("id"));
            assertTrue(
                    assertThrows(DriverFault.class, () -> driver.start(asRoot)).isLasting());
        }
    }

    @Test
    void aTaskThatUsesUpItsMemoryIsKilled() throws Exception {
        try (ExecDriver driver = opened(new ExecDriver())) {
            assumeTrue(
                    driver.groups().problem().isEmpty(),
                    "skipped: " + driver.groups().problem());
            RunningTask task =
                    driver.start(launch("greedy", "", 16 << 20, shell("head -c 100m /dev/zero | tail; exit $?")));
            TaskExit exit = exit(task);
            assertTrue(exit.oomKilled(), exit.toString());
            task.remove();
            assertEquals(List.of(), driver.groups().of("greedy"));
        }
    }
}
