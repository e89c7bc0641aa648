package dev.steppe.client.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.MachineView;
import dev.steppe.client.driver.RunningTask;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a task of {@code exec} sees and may do, with real processes. */
@StartsProcesses
final class IsolationTest {
    @TempDir
    private Path machine;

    private Path data;
    private ExecDriver driver = new ExecDriver();
    private final List<RunningTask> started = new ArrayList<>();
    private final List<TaskLaunch.Mount> mounts = new ArrayList<>();
    private TaskLaunch.Dns dns = TaskLaunch.Dns.NONE;

    @BeforeEach
    void open() throws Exception {
        Process unshare = new ProcessBuilder("unshare", "--mount", "--pid", "--fork", "--mount-proc", "true").start();
        assumeTrue(TaskUser.isRoot() && unshare.waitFor() == 0, "skipped: this process may not create namespaces");
        Files.setAttribute(machine, "unix:mode", 0755);
        data = directory(machine.resolve("data"), 0700);
        open(Map.of(), Map.of());
    }

    private void open(Map<String, String> options, Map<Path, Path> chrootEnv) throws IOException {
        driver.close();
        driver = new ExecDriver();
        MachineView view = new MachineView(new TreeMap<>(chrootEnv), List.of(data, machine.resolve("agent.key")));
        driver.open(new DriverContext(directory(data.resolve("exec"), 0700), options, view));
    }

    @AfterEach
    void close() throws Exception {
        for (RunningTask task : started) {
            task.kill();
            exit(task);
            task.remove();
        }
        driver.close();
    }

    private static Path directory(Path path, int mode) throws IOException {
        return Files.setAttribute(Files.createDirectories(path), "unix:mode", mode);
    }

    private TaskLaunch.Directories directories(String name) throws IOException {
        Path allocation = data.resolve(name);
        Path shared = directory(allocation.resolve("alloc"), 0777);
        TaskLaunch.Directories own = new TaskLaunch.Directories(
                allocation.resolve("main"), shared, shared.resolve("stdout"), shared.resolve("stderr"));
        for (Path directory : List.of(own.local(), own.secrets(), own.tmp())) {
            Files.createDirectories(directory);
        }
        return own;
    }

    private RunningTask start(String name, String script, Map<String, Object> options) throws Exception {
        Map<String, Object> config = new HashMap<>(Map.of("command", "sh", "args", List.of("-c", script)));
        config.putAll(options);
        TaskLaunch launch = new TaskLaunch(
                name + started.size(),
                name,
                "main",
                "",
                TaskOptions.of(config),
                new TreeMap<>(),
                directories(name),
                List.of(),
                List.of(),
                mounts,
                new TaskLimits(100, 100, List.of(), 64 << 20, 64 << 20),
                dns);
        driver.check(launch);
        RunningTask task = driver.start(launch);
        started.add(task);
        return task;
    }

    private static TaskExit exit(RunningTask task) throws Exception {
        return task.exit().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private String output(String name) throws IOException {
        Path file = directories(name).stdout();
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /** What a script prints, on both outputs. */
    private String run(String name, String script, Map<String, Object> options) throws Exception {
        exit(start(name, "exec 2>&1; " + script, options));
        return output(name);
    }

    private static String beside(RunningTask task, String script) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        task.exec(new ExecCommand(List.of("sh", "-c", script), false), (isError, bytes) -> output.writeBytes(bytes))
                .exit()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aTaskIsIsolatedAlsoIfItSharesProcessesAndIpc() throws Exception {
        RunningTask task = start("shared", "echo up; exec sleep 600", Map.of("pid_mode", "host", "ipc_mode", "host"));
        Eventually.equal("up\n", () -> output("shared"));
        assertTrue(task.isIsolated());
    }

    @Test
    void aTaskHasItsDirectoriesUnderBothNames() throws Exception {
        assertEquals("true", driver.status().attributes().get("driver.exec.isolated"), driver.status()::description);
        TaskLaunch.Directories own = directories("own");
        Files.writeString(Files.createDirectory(own.task().resolve("bin")).resolve("mine"), "bin\n");
        Files.writeString(own.task().resolve("top.conf"), "top\n");
        String script = "echo l > /local/f; echo s > /secrets/f; echo a > /alloc/f; echo t > /tmp/f; echo w > here;"
                + " cat local/f secrets/f ../alloc/f alloc/f tmp/f bin/mine /local/../top.conf";
        assertEquals("l\ns\na\na\nt\nbin\ntop\n", run("own", script, Map.of()));
        assertEquals("w\n", Files.readString(own.task().resolve("here")));
        assertEquals("t\n", Files.readString(own.tmp().resolve("f")));
    }

    @Test
    void aTaskSeesNeitherOtherTasksNorTheAgentsFiles() throws Exception {
        Files.setAttribute(data, "unix:mode", 0755);
        Files.writeString(data.resolve("log"), "entries");
        Files.writeString(machine.resolve("agent.key"), "key");
        start("first", "echo s > /secrets/f; echo m > /dev/shm/first; echo ready; exec sleep 999", Map.of());
        Eventually.equal("ready\n", () -> output("first"));
        String script = "ls " + data + " /dev/shm; cat " + machine + "/agent.key; set -- /proc/[0-9]*; echo $#";
        assertEquals("/dev/shm:\n\n" + data + ":\nsecond\n2\n", run("second", script, Map.of()));
    }

    @Test
    void theMachinesDirectoriesStayWritable() throws Exception {
        Path exchange = directory(machine.resolve("exchange"), 0777);
        assertEquals("", run("writer", "echo x > " + exchange + "/file", Map.of()));
        assertEquals("x\n", Files.readString(exchange.resolve("file")));
    }

    @Test
    void aLinkInPlaceOfItsDirectoryIsNotFollowed() throws Exception {
        run("linker", "rmdir local && ln -s " + data + " local", Map.of());
        DriverFault fault = assertThrows(DriverFault.class, () -> start("linker", "ls /local", Map.of()));
        assertTrue(String.valueOf(fault.getMessage()).contains("has replaced its directory local/"), fault::toString);
    }

    @Test
    void signalsReachAMainProcessWithoutHandlers() throws Exception {
        RunningTask task = start("plain", "echo ready; exec sleep 999", Map.of());
        Eventually.equal("ready\n", () -> output("plain"));
        task.signal("SIGSTOP");
        task.signal("SIGCONT");
        task.stop("SIGUSR2");
        assertEquals(12, exit(task).signal());
        assertEquals(7, exit(start("code", "exit 7", Map.of())).exitCode());
    }

    @Test
    void aTaskMaySignalItsGroupAndHasItsStandardErrorToItself() throws Exception {
        String script = "trap : TERM USR1; kill -s TERM 0; kill -s USR1 0; echo alive >&2; kill -s KILL $$";
        assertEquals(9, exit(start("group", script, Map.of())).signal());
        assertEquals("alive\n", Files.readString(directories("group").stderr()));
    }

    @Test
    void orphansAreReapedAndEndWithTheTask() throws Exception {
        String script = "pid=$(sh -c 'true & echo $!'); while [ -e /proc/$pid ]; do sleep 0.01; done;"
                + " setsid sleep 98765 & echo reaped; exec sleep 999";
        RunningTask task = start("parent", script, Map.of());
        Eventually.equal("reaped\n", () -> output("parent"));
        Eventually.holds("the daemon runs", IsolationTest::daemonRuns);
        task.stop("SIGTERM");
        Eventually.holds("the daemon is gone", () -> !daemonRuns());
    }

    private static boolean daemonRuns() {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().commandLine().orElse("").endsWith("sleep 98765"));
    }

    @Test
    void anotherCommandJoinsTheNamespaces() throws Exception {
        String show =
                "readlink /proc/self/ns/mnt /proc/self/ns/pid /proc/self/ns/ipc; id -un; pwd; grep CapEff /proc/self/status";
        RunningTask task = start("host", show + "; exec sleep 999", Map.of("cap_add", List.of("NET_BIND_SERVICE")));
        String seen = Eventually.value(() -> output("host"), text -> text.contains("CapEff"));
        assertTrue(seen.endsWith("CapEff:\t0000000000000400\n"), seen);
        assertEquals(seen, beside(task, show));
    }

    @Test
    void theJobOrTheOperatorMayShareNamespacesWithTheMachine() throws Exception {
        String show = "readlink /proc/self/ns/pid /proc/self/ns/ipc";
        String pid = Files.readSymbolicLink(Path.of("/proc/self/ns/pid")) + "\n";
        String ipc = Files.readSymbolicLink(Path.of("/proc/self/ns/ipc")) + "\n";
        assertEquals(pid + ipc, run("both", show, Map.of("pid_mode", "host", "ipc_mode", "host")));
        open(Map.of("default_ipc_mode", "host"), Map.of());
        String seen = run("default", show, Map.of());
        assertTrue(seen.endsWith(ipc) && !seen.startsWith(pid), seen);
        assertNotEquals(ipc, run("private", "readlink /proc/self/ns/ipc", Map.of("ipc_mode", "private")));
    }

    @Test
    void capabilitiesNeedTheOperatorsConsent() throws Exception {
        String show = "grep CapEff /proc/self/status";
        assertEquals("CapEff:\t0000000000000000\n", run("none", show, Map.of()));
        DriverFault fault =
                assertThrows(DriverFault.class, () -> start("refused", show, Map.of("cap_add", List.of("chown"))));
        assertTrue(String.valueOf(fault.getMessage()).contains("allow_caps"), fault::toString);
        open(Map.of("allow_caps", "CAP_CHOWN,kill,fowner"), Map.of());
        assertEquals(
                "CapEff:\t0000000000000021\n",
                run("allowed", show, Map.of("cap_add", List.of("all"), "cap_drop", List.of("fowner"))));
    }

    @Test
    void volumesNeedNoPlaceOnTheNode() throws Exception {
        Path volume = directory(machine.resolve("volume"), 0777);
        Files.writeString(volume.resolve("f"), "v\n");
        for (String place : List.of("/no/such", "/usr/share/no-such", "/local/a/b", "secrets/c")) {
            mounts.add(new TaskLaunch.Mount(volume, place, place.startsWith("/no")));
        }
        mounts.add(new TaskLaunch.Mount(volume.resolve("f"), "/etc/no-such.conf", true));
        String script = "cat /no/such/f /usr/share/no-such/f local/a/b/f /secrets/c/f /etc/no-such.conf; id -un;"
                + " touch /local/a/b/new; touch /no/such/refused 2> /dev/null";
        assertEquals("v\n".repeat(5) + "nobody\n", run("volumes", script, Map.of()));
        assertTrue(Files.exists(volume.resolve("new")));
        for (String absent : List.of(volume + "/refused", "/no", "/usr/share/no-such", "/etc/no-such.conf")) {
            assertFalse(Files.exists(Path.of(absent)), absent);
        }
    }

    @Test
    void aTaskInheritsNothingOfTheAgent() throws Exception {
        EnvironmentScript environment = new EnvironmentScript(new RunFiles(data, "heir"));
        environment.write(new EnvironmentScript.Membership("", List.of(), List.of()), machine, Map.of());
        String asAgent = "umask 077; echo 500 > /proc/self/oom_score_adj; exec nice -n 3 \"$@\"";
        List<String> words = new ArrayList<>(List.of("setsid", "sh", "-c", asAgent, "agent"));
        words.addAll(new EntryScript(List.of(), environment, 77)
                .words(
                        TaskUser.named(""),
                        List.of(),
                        List.of("sh", "-c", "umask; nice; cat /proc/self/oom_score_adj; ls /proc/$$/fd")));
        byte[] output = TaskEntry.builder(words).start().getInputStream().readAllBytes();
        assertEquals("0022\n0\n77\n0\n1\n2\n", new String(output, StandardCharsets.UTF_8));
    }

    @Test
    void theGroupSetsTheResolver() throws Exception {
        dns = new TaskLaunch.Dns(List.of("192.0.2.1"), List.of("a.test", "b.test"), List.of("ndots:2"));
        assertEquals(
                "nameserver 192.0.2.1\nsearch a.test b.test\noptions ndots:2\n",
                run("dns", "grep -E '^(nameserver|search|options)' /etc/resolv.conf", Map.of()));
    }

    @Test
    void chrootEnvNarrowsTheMachine() throws Exception {
        Map<Path, Path> chrootEnv = new TreeMap<>(Map.of(machine, Path.of("/offered")));
        open(Map.of(), chrootEnv);
        DriverStatus status = driver.status();
        assertTrue(!status.healthy() && status.description().contains("/bin/sh"), status::toString);
        for (String path : List.of("/bin", "/lib", "/lib64", "/usr", "/no/such")) {
            chrootEnv.put(Path.of(path), Path.of(path));
        }
        open(Map.of(), chrootEnv);
        Files.setAttribute(data, "unix:mode", 0755);
        assertEquals(
                "/offered/data\n",
                run("narrow", "for d in /etc /var; do [ ! -e $d ] || echo $d; done; find /offered/*", Map.of()));
    }

    @Test
    void aTaskHasALimitOfProcesses() throws Exception {
        assumeTrue(
                driver.groups().problem().isEmpty(),
                "skipped: " + driver.groups().problem());
        open(Map.of("pids_limit", "8"), Map.of());
        String seen = run("forker", "for i in 1 2 3 4 5 6 7 8; do sleep 999 & done; echo unlimited", Map.of());
        assertTrue(seen.contains("fork") && !seen.contains("unlimited"), seen);
    }
}
