package dev.steppe.client.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.LogLimits;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The supervisor of tasks, as drivers see it. */
@StartsProcesses
final class SupervisorTest {
    private static final String AWAIT_GO = "until [ -e go ]; do sleep 0.02; done; ";

    @TempDir
    private Path scratch;

    @BeforeEach
    void letOtherUsersEnter() throws IOException {
        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private TaskLaunch launch(String runId, String script) throws IOException {
        Path task = scratch.resolve(runId).resolve("main");
        Path shared = scratch.resolve(runId).resolve("alloc");
        for (String own : List.of("local", "secrets", "tmp")) {
            Files.createDirectories(task.resolve(own));
        }
        Path logs = Files.createDirectories(shared.resolve("logs"));
        return new TaskLaunch(
                runId,
                "a",
                "main",
                "",
                TaskOptions.of(Map.of("command", "/bin/sh", "args", List.of("-c", script))),
                new TreeMap<>(),
                new TaskLaunch.Directories(
                        task,
                        shared,
                        logs.resolve("t.stdout.0"),
                        logs.resolve("t.stderr.0"),
                        new LogLimits(2, 1 << 20)),
                List.of(),
                List.of(),
                new TaskLimits(1_000, 1_000, List.of(), 64 << 20, 64 << 20));
    }

    private TaskDriver opened(TaskDriver driver) throws IOException, DriverFault {
        driver.open(new DriverContext(Files.createDirectories(scratch.resolve("driver")), Map.of("enabled", "true")));
        return driver;
    }

    private RunFiles files(String runId) {
        return new RunFiles(scratch.resolve("driver"), runId);
    }

    private static void go(TaskLaunch launch) throws IOException {
        Files.createFile(launch.directories().task().resolve("go"));
    }

    private static TaskExit removed(RunningTask task) throws Exception {
        TaskExit exit = task.exit().toCompletableFuture().get(30, TimeUnit.SECONDS);
        task.remove();
        return exit;
    }

    private static List<String> names(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    /** The supervisor ignores signals and has the logs open. */
    @Test
    void aTaskInheritsNoSignalMaskAndNoDescriptor() throws Exception {
        try (TaskDriver driver = opened(new RawExecDriver())) {
            TaskLaunch signals = launch("signals", "exec grep -c 'Sig[BI].*\t0*$' /proc/self/status");
            TaskLaunch descriptors = launch("descriptors", "ls /proc/$$/fd; :");
            removed(driver.start(signals));
            removed(driver.start(descriptors));
            assertEquals("2\n", Files.readString(signals.directories().stdout()));
            assertEquals("0\n1\n2\n", Files.readString(descriptors.directories().stdout()));
            assertEquals(List.of(), names(scratch.resolve("driver"), "signals"));
        }
    }

    @Test
    void aTaskWithoutRightsOpensItsOutputsByName() throws Exception {
        try (TaskDriver driver = opened(new ExecDriver())) {
            TaskLaunch launch = launch("named", "echo 1 >&2; echo 2 > /dev/stderr; echo 3 >&2; echo 4 > /dev/stdout");
            assertEquals(0, removed(driver.start(launch)).exitCode());
            assertEquals("1\n2\n3\n", Files.readString(launch.directories().stderr()));
            assertEquals("4\n", Files.readString(launch.directories().stdout()));
        }
    }

    @Test
    void outputIsRotatedAndTheExitKeptWithoutADriver() throws Exception {
        TaskLaunch launch = launch("away", AWAIT_GO + "seq 600000; exit 7");
        try (TaskDriver driver = opened(new RawExecDriver())) {
            driver.start(launch);
        }
        go(launch);
        Eventually.equal(true, () -> files("away").exitCode().isPresent());
        Path logs = launch.directories().shared().resolve("logs");
        assertEquals(List.of(".t.stdout-offset", "t.stderr.0", "t.stdout.3", "t.stdout.4"), names(logs, ""));
        assertTrue(Files.readString(logs.resolve("t.stdout.4")).endsWith("\n599999\n600000\n"));
        try (TaskDriver later = opened(new RawExecDriver())) {
            assertEquals(7, removed(later.attach("away").orElseThrow()).exitCode());
        }
    }

    @Test
    void aTaskGoesOnWhileItsOutputCannotBeWritten() throws Exception {
        try (TaskDriver driver = opened(new RawExecDriver())) {
            TaskLaunch launch = launch("dropped", "rm -r ../alloc/logs; ln -s ../main ../alloc/logs; seq 600000");
            assertEquals(0, removed(driver.start(launch)).exitCode());
            assertEquals(
                    List.of("local", "secrets", "tmp"),
                    names(launch.directories().task(), ""));
        }
    }

    @Test
    void aNewSupervisorAdoptsTheTasksOfAKilledOne() throws Exception {
        try (TaskDriver driver = opened(new RawExecDriver())) {
            TaskLaunch launch = launch("orphan", AWAIT_GO + "seq 100000; exit 0");
            RunningTask task = driver.start(launch);
            ProcessIdentity killed = files("orphan").claim().orElseThrow().supervisor();
            ProcessHandle supervisor = ProcessHandle.of(killed.pid()).orElseThrow();
            supervisor.destroyForcibly();
            Eventually.equal(false, supervisor::isAlive);
            go(launch); // It writes more than its pipe holds, so it cannot end before the adoption.
            driver.attach("orphan");

            TaskExit exit = task.exit().toCompletableFuture().get(30, TimeUnit.SECONDS);
            assertEquals(TaskExit.unseen("the process that waited for its exit code was killed"), exit);
            assertNotEquals(killed, files("orphan").claim().orElseThrow().supervisor());
            assertEquals(
                    100_000, Files.readAllLines(launch.directories().stdout()).size());
            task.remove();
        }
    }

    @Test
    void aProcessWhoseStateCannotBeReadIsNotTakenForEnded() throws IOException {
        ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current().pid());
        Path directory = scratch.resolve("process");
        assertFalse(self.isAliveAt(directory));
        Files.createDirectories(directory.resolve("stat"));
        assertThrows(IOException.class, () -> self.isAliveAt(directory));
    }

    @Test
    void aDamagedRecordEndsTheRun() throws Exception {
        try (TaskDriver driver = opened(new RawExecDriver())) {
            for (String kind : List.of("claim", "pid", "exit")) {
                driver.start(launch(kind, "exec sleep 600"));
                ProcessIdentity process = files(kind).process().orElseThrow();
                Files.write(scratch.resolve("driver/" + kind + "." + kind), new byte[] {0, -1});
                TaskExit exit = removed(driver.attach(kind).orElseThrow());
                assertEquals("the client's records of its process were damaged or deleted", exit.reason(), kind);
                Eventually.equal(false, process::isAlive);
            }
        }
    }

    @Test
    void theSupervisorKillsARunWhoseRecordsAreDeleted() throws Exception {
        try (TaskDriver driver = opened(new RawExecDriver())) {
            driver.start(launch("wiped", "exec sleep 600"));
        }
        ProcessIdentity process = files("wiped").process().orElseThrow();
        files("wiped").delete();
        Eventually.equal(false, process::isAlive);
        assertEquals(List.of(), names(scratch.resolve("driver"), "wiped"));
        try (TaskDriver later = opened(new RawExecDriver())) {
            removed(later.start(launch("wiped", "exit 0")));
        }
    }

    /** As the shell of an earlier release, which had no pipes and wrote whole lines of {@code /proc/PID/stat}. */
    @Test
    void followsARunOfAnEarlierRelease() throws Exception {
        Path directory = Files.createDirectories(scratch.resolve("driver"));
        String identity = "echo $(cat /proc/sys/kernel/random/boot_id /proc/$$/stat)";
        String task = "trap 'exit 5' USR1; " + identity + " > new; mv new old.pid; while :; do sleep 0.02; done";
        String script = identity + " > old.claim; setsid sh -c \"$0\"; echo $? > new; mv new old.exit";
        Process shim = new ProcessBuilder("sh", "-c", script, task)
                .directory(directory.toFile())
                .start();
        try (TaskDriver driver = opened(new RawExecDriver())) {
            Eventually.equal(true, () -> files("old").process().isPresent());
            RunningTask found = driver.attach("old").orElseThrow();
            assertFalse(found.exit().toCompletableFuture().isDone());
            found.signal("SIGUSR1");
            assertEquals(5, removed(found).exitCode());
        } finally {
            ProcessTree.kill(shim.toHandle());
        }
    }

    @Test
    void aFailedSetupIsExplainedByItsLastLine() throws Exception {
        try (RawExecDriver driver = new RawExecDriver()) {
            opened(driver);
            try (RunTable runs = new RunTable(scratch.resolve("driver"), driver.groups())) {
                Map<List<String>, String> messages = Map.of(
                        List.of("/bin/sh", "-c", "echo first >&2; echo no mount >&2; exit 125"),
                        "the process could not be set up: no mount",
                        List.of("/no/program"),
                        "the process could not be started: /no/program: No such file or directory",
                        List.of("/bin/echo", "a\0b"),
                        "the command or one of its arguments contains a NUL character; remove it");
                for (Map.Entry<List<String>, String> expected : messages.entrySet()) {
                    TaskLaunch launch = launch("failed", "");
                    DriverFault fault = assertThrows(
                            DriverFault.class, () -> runs.start(launch, new EntryCommand(expected.getKey(), 0)));
                    assertEquals(expected.getValue(), fault.getMessage());
                    runs.forget(files("failed"));
                }
            }
        }
    }
}
