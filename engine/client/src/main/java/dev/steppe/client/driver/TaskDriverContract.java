package dev.steppe.client.driver;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Tests whether a {@link TaskDriver} keeps the promises that clients rely on. Authors of drivers extend it, say how to
 * make their driver and how it runs a shell script, and assert that {@link #breaches} is empty. Takes a few seconds and
 * runs real tasks.
 */
public abstract class TaskDriverContract {
    private static final long WAIT_MAX_S = 30;
    private static final long LOOK_NS = 2_000_000;
    private static final long MIB = 1 << 20;

    private final List<String> breaches = new ArrayList<>();
    private final Path scratch;

    /** @param scratch an empty directory, which the tasks' user must be able to enter */
    protected TaskDriverContract(Path scratch) {
        this.scratch = scratch;
    }

    /** A new driver, not opened. */
    protected abstract TaskDriver driver();

    /** Options of the driver, as an operator sets them. */
    protected Map<String, String> options() {
        return Map.of();
    }

    /** The config of a task that runs {@code script} in a POSIX shell which has the command {@code sleep}. */
    protected abstract TaskOptions config(String script);

    /** The promises that the driver breaks, one message each. */
    public final List<String> breaches() throws IOException, InterruptedException {
        try {
            Files.createDirectories(scratch.resolve("driver"));
            reportsExitAndOutput();
            startsARunOnce();
            findsTasksAgain();
            deliversSignals();
            runsCommandsBeside();
            refusesUnknownOptions();
        } catch (DriverFault e) {
            breaches.add("it fails: " + e.getMessage());
        } catch (ExecutionException e) {
            breaches.add("a stage fails instead of completing: " + e.getCause());
        } catch (TimeoutException e) {
            breaches.add("something did not end within " + WAIT_MAX_S + " s: " + e.getMessage());
        }
        return List.copyOf(breaches);
    }

    private void reportsExitAndOutput()
            throws DriverFault, IOException, ExecutionException, InterruptedException, TimeoutException {
        try (TaskDriver driver = opened()) {
            DriverStatus status = driver.status();
            unless(status.detected() && status.healthy(), "it is not healthy: " + status.description());
            TaskLaunch launch = launch("exit", "echo \"out $GREETING\"; echo bad >&2; exit 3");
            RunningTask task = driver.start(launch);
            TaskExit exit = await("exit", task.exit());
            unless(exit.exitCode() == 3 && !exit.isSuccess(), "exit code 3 is reported as " + exit);
            unless(
                    text(launch.directories().stdout()).equals("out it's $HOME\nso\n"),
                    "the output or an" + " environment variable is changed: "
                            + text(launch.directories().stdout()));
            unless(text(launch.directories().stderr()).equals("bad\n"), "the standard error is not kept apart");
            unless(task.stats().equals(TaskStats.NONE), "an ended task uses something");
            task.stop("SIGTERM");
            task.kill();
            task.remove();
            task.remove();
            unless(driver.attach(task.handle()).isEmpty(), "a removed task is found again");
            unless(!driver.handles().containsKey(launch.runId()), "a removed task is listed");
        }
    }

    private void startsARunOnce()
            throws DriverFault, IOException, ExecutionException, InterruptedException, TimeoutException {
        TaskLaunch launch = launch("once", "echo started; exit 0");
        try (TaskDriver driver = opened()) {
            RunningTask task = driver.start(launch);
            unless(await("once", task.exit()).isSuccess(), "exit code 0 is no success");
            unless(driver.start(launch).handle().equals(task.handle()), "a second start has another handle");
        }
        try (TaskDriver later = opened()) {
            RunningTask task = later.start(launch);
            unless(await("once again", task.exit()).isSuccess(), "the exit code is lost after a restart");
            unless(text(launch.directories().stdout()).equals("started\n"), "a run is started twice");
            task.remove();
        }
    }

    private void findsTasksAgain()
            throws DriverFault, IOException, ExecutionException, InterruptedException, TimeoutException {
        TaskLaunch launch = launch("found", "trap 'exit 5' USR1; echo ready; while :; do sleep 0.05; done");
        String handle;
        try (TaskDriver driver = opened()) {
            handle = driver.start(launch).handle();
            awaitOutput(launch, "ready\n");
        }
        try (TaskDriver later = opened()) {
            unless(handle.equals(later.handles().get(launch.runId())), "a running task is not listed after a restart");
            Optional<RunningTask> found = later.attach(handle);
            unless(found.isPresent(), "a running task is not found after a restart");
            if (found.isPresent()) {
                unless(!found.get().exit().toCompletableFuture().isDone(), "a running task has ended for a new driver");
                found.get().signal("SIGUSR1");
                TaskExit exit = await("found", found.get().exit());
                unless(exit.exitCode() == 5, "the exit code after a restart is " + exit);
                found.get().remove();
            }
            unless(later.attach("nobody-started-this").isEmpty(), "it finds a task that never was");
        }
    }

    private void deliversSignals()
            throws DriverFault, IOException, ExecutionException, InterruptedException, TimeoutException {
        try (TaskDriver driver = opened()) {
            TaskLaunch polite = launch("polite", "trap 'exit 0' TERM; echo ready; while :; do sleep 0.05; done");
            RunningTask task = driver.start(polite);
            awaitOutput(polite, "ready\n");
            unless(task.stats().memoryBytes() > 0, "a running task uses no memory");
            task.stop("SIGTERM");
            unless(await("polite", task.exit()).isSuccess(), "a task that ends by itself on SIGTERM is killed");
            task.remove();

            TaskLaunch deaf = launch("deaf", "trap '' TERM; echo ready; while :; do sleep 0.05; done");
            RunningTask other = driver.start(deaf);
            awaitOutput(deaf, "ready\n");
            other.stop("SIGTERM");
            unless(!other.exit().toCompletableFuture().isDone(), "stop kills a task that ignores the signal");
            other.kill();
            TaskExit exit = await("deaf", other.exit());
            unless(exit.signal() == 9, "a killed task reports " + exit);
            other.remove();
        }
    }

    private void runsCommandsBeside()
            throws DriverFault, IOException, ExecutionException, InterruptedException, TimeoutException {
        try (TaskDriver driver = opened()) {
            TaskLaunch launch = launch("beside", "echo ready; while :; do sleep 0.05; done");
            RunningTask task = driver.start(launch);
            awaitOutput(launch, "ready\n");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            ExecOutput output = (isError, bytes) -> (isError ? err : out).writeBytes(bytes);
            List<String> command = new ArrayList<>(shell());
            command.add("read -r line; echo \"$line $GREETING\"; echo bad >&2; exit 4");
            ExecCommand withoutTerminal = new ExecCommand(command, false);
            ExecSession session = driver.attach(task.handle()).orElse(task).exec(withoutTerminal, output);
            session.input().write("hello\n".getBytes(StandardCharsets.UTF_8));
            session.input().close();
            int code = await("a command beside a task", session.exit());
            unless(code == 4, "a command beside a task ends with " + code);
            unless(
                    out.toString(StandardCharsets.UTF_8).equals("hello it's $HOME\nso\n"),
                    "a command beside a task has" + " another environment, or loses input or output: "
                            + out.toString(StandardCharsets.UTF_8));
            unless(err.toString(StandardCharsets.UTF_8).equals("bad\n"), "its standard error is lost");
            task.kill();
            await("beside", task.exit());
            task.remove();
        }
    }

    private void refusesUnknownOptions()
            throws DriverFault, IOException, ExecutionException, InterruptedException, TimeoutException {
        TaskLaunch launch = launch("refused", "exit 0");
        Map<String, Object> config = new TreeMap<>(launch.config().values());
        config.put("no_such_option", "1");
        try (TaskDriver driver = opened()) {
            driver.check(launch);
            driver.check(launch.withConfig(TaskOptions.of(config)));
            breaches.add("an unknown option is not refused");
        } catch (DriverFault e) {
            unless(
                    e.isLasting() && String.valueOf(e.getMessage()).contains("no_such_option"),
                    "it refuses an unknown option by: " + e);
        }
    }

    /** The beginning of a command that runs the next word as a shell script, inside a task. */
    protected List<String> shell() {
        return List.of("/bin/sh", "-c");
    }

    private TaskDriver opened() throws DriverFault {
        TaskDriver driver = driver();
        driver.open(new DriverContext(scratch.resolve("driver"), options()));
        return driver;
    }

    private TaskLaunch launch(String runId, String script) throws IOException {
        Path task = Files.createDirectories(scratch.resolve(runId));
        Path shared = Files.createDirectories(task.resolve("alloc"));
        for (String own : List.of("local", "secrets", "tmp")) {
            Files.createDirectories(task.resolve(own));
        }
        return new TaskLaunch(
                runId,
                "contract",
                "script",
                "",
                config(script),
                new TreeMap<>(Map.of("GREETING", "it's $HOME\nso")),
                new TaskLaunch.Directories(task, shared, shared.resolve("stdout"), shared.resolve("stderr")),
                List.of(),
                List.of(),
                new TaskLimits(100, 100, List.of(), 64 * MIB, 64 * MIB));
    }

    private void unless(boolean isKept, String violation) {
        if (!isKept) {
            breaches.add(violation);
        }
    }

    private static <T> T await(String what, CompletionStage<T> stage)
            throws ExecutionException, InterruptedException, TimeoutException {
        try {
            return stage.toCompletableFuture().get(WAIT_MAX_S, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new TimeoutException(what);
        }
    }

    private static void awaitOutput(TaskLaunch launch, String expected) throws IOException, TimeoutException {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_MAX_S);
        while (!text(launch.directories().stdout()).equals(expected)) {
            if (System.nanoTime() > endNs) {
                throw new TimeoutException("the output of " + launch.runId());
            }
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    private static String text(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }
}
