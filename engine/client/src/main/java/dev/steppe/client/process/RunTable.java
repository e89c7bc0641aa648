package dev.steppe.client.process;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.OVERFLOW;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The runs of one driver: has the {@link Supervisor} start them, and learns when they end. The kernel reports new files
 * in the driver's directory, so one thread waits for all runs, whichever supervisor has them. Every {@value #AUDIT_S} s
 * it looks for runs that have lost theirs. Any thread.
 */
final class RunTable implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RunTable.class.getName());
    private static final long AUDIT_S = 2;
    private static final long START_MAX_S = 30;

    private final Path directory;
    private final ControlGroups groups;
    private final WatchService newFiles;
    private final ConcurrentMap<String, Run> runs = new ConcurrentHashMap<>();

    RunTable(Path directory, ControlGroups groups) throws IOException {
        this.directory = directory;
        this.groups = groups;
        newFiles = directory.getFileSystem().newWatchService();
        directory.register(newFiles, ENTRY_CREATE);
        Thread thread = new Thread(this::watch, "steppe-processes");
        thread.setDaemon(true);
        thread.start();
    }

    /** Starts a task, unless its run was started before, and waits until its surroundings are set up. */
    Run start(TaskLaunch launch, EntryCommand command) throws DriverFault {
        if (command.words().stream().anyMatch(word -> word.indexOf('\0') >= 0)) {
            throw DriverFault.lasting("the command or one of its arguments contains a NUL character; remove it");
        }
        TaskLaunch.Directories own = launch.directories();
        RunSettings settings = new RunSettings(command.mainDepth(), own.stdout(), own.stderr(), own.logLimits());
        try {
            RunFiles files = new RunFiles(directory, launch.runId());
            String failure = SupervisorLink.get(directory)
                    .start(files, settings, command.words())
                    .get(START_MAX_S, TimeUnit.SECONDS);
            if (!failure.isEmpty()) {
                if (!files.isClaimed()) {
                    forget(files); // Without a claim, nobody would find its files and groups again.
                }
                throw DriverFault.passing(failure);
            }
            Run run = register(launch.runId());
            run.readExit();
            return run;
        } catch (IOException | ExecutionException e) {
            throw DriverFault.passing("the process could not be started: " + e);
        } catch (TimeoutException e) {
            throw DriverFault.passing("the process did not start within " + START_MAX_S + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw DriverFault.passing("the client was stopped while the process started");
        }
    }

    /** Follows a run from now on, also one that has ended already. */
    Run follow(String runId) throws IOException {
        Run run = register(runId);
        run.audit();
        return run;
    }

    private Run register(String runId) {
        return runs.computeIfAbsent(runId, id -> new Run(new RunFiles(directory, id), groups));
    }

    /** Deletes what is left of an ended run. */
    void forget(RunFiles files) throws DriverFault {
        try {
            runs.remove(files.runId());
            files.delete();
            groups.remove(files.runId());
        } catch (IOException e) {
            throw DriverFault.passing("the files of " + files.prefix() + " cannot be deleted: " + e);
        }
    }

    private void watch() {
        long auditNs = System.nanoTime();
        try {
            while (true) {
                WatchKey key = newFiles.poll(AUDIT_S, TimeUnit.SECONDS);
                if (key != null) {
                    deliver(key.pollEvents());
                    key.reset();
                }
                if (System.nanoTime() - auditNs >= TimeUnit.SECONDS.toNanos(AUDIT_S)) {
                    runs.values().forEach(run -> check(run, Run::audit));
                    auditNs = System.nanoTime();
                }
            }
        } catch (ClosedWatchServiceException | InterruptedException closed) {
            runs.clear();
        }
    }

    private void deliver(List<WatchEvent<?>> events) {
        for (WatchEvent<?> event : events) {
            String name = String.valueOf(event.context());
            Run run = name.endsWith(RunFiles.EXIT) ? runs.get(RunFiles.runOf(name)) : null;
            if (run != null) {
                check(run, Run::readExit);
            } else if (event.kind() == OVERFLOW) {
                runs.values().forEach(each -> check(each, Run::readExit));
            }
        }
    }

    private interface Check {
        void apply(Run run) throws IOException;
    }

    private static void check(Run run, Check check) {
        try {
            check.apply(run);
        } catch (IOException | RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    "the files of {0} cannot be read: {1}",
                    run.files().prefix(),
                    e);
        }
    }

    @Override
    public void close() throws IOException {
        newFiles.close();
    }
}
