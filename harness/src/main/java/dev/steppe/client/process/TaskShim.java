package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts tasks by the script {@code task-shim.sh}. Any thread. */
final class TaskShim {
    static final String SCRIPT = "task-shim.sh";
    private static final long START_MAX_S = 30;
    private static final int LAST_LINE_BYTES = 1_024;

    private final Path directory;
    private final Path script;
    private final ControlGroups groups;
    private final ProcessSupervisor supervisor;

    private TaskShim(Path directory, ControlGroups groups, ProcessSupervisor supervisor) {
        this.directory = directory;
        this.groups = groups;
        this.supervisor = supervisor;
        script = directory.resolve(SCRIPT);
    }

    /** Writes the scripts. Shims of an earlier build keep the file that they were started from. */
    static TaskShim in(Path directory, ControlGroups groups, ProcessSupervisor supervisor) throws IOException {
        TaskEntry.write(directory, SCRIPT);
        return new TaskShim(directory, groups, supervisor);
    }

    /** Starts a task, unless its run was started before, and waits until its main process exists. */
    Run start(TaskLaunch launch, EntryCommand command) throws DriverFault {
        try {
            RunFiles files = new RunFiles(directory, launch.runId());
            if (!files.isClaimed()) {
                // A process that ends at once, since the JDK keeps a thread for each child.
                List<String> line = new ArrayList<>(List.of("setsid", "-f", "/bin/sh", script.toString()));
                line.addAll(List.of(
                        files.prefix().toString(),
                        launch.directories().stdout().toString(),
                        launch.directories().stderr().toString()));
                line.addAll(command.words());
                ProcessBuilder builder = new ProcessBuilder(line)
                        .directory(Path.of("/").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
                builder.environment().clear();
                builder.environment().put("PATH", Programs.PATH);
                if (ProcessSignals.waitFor(builder.start()) != 0) {
                    throw DriverFault.passing("the program setsid failed; install util-linux");
                }
            }
            Run run = supervisor.follow(launch.runId());
            run.started().get(START_MAX_S, TimeUnit.SECONDS);
            while (Files.exists(files.ready())
                    && files.ready().toFile().length() == 0
                    && !run.exit().isDone()) {
                Thread.sleep(1);
            }
            if (files.ready().toFile().length() == 0 && Files.exists(files.ready())) {
                throw DriverFault.passing("the process could not be set up: "
                        + lastLine(launch.directories().stderr()));
            }
            return run;
        } catch (IOException | ExecutionException | CancellationException e) {
            throw DriverFault.passing("the process could not be started: " + e);
        } catch (TimeoutException e) {
            throw DriverFault.passing("the process did not start within " + START_MAX_S + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw DriverFault.passing("the client was stopped while the process started");
        }
    }

    /** The shim's last words, which went where the task's would have gone. */
    private static String lastLine(Path file) throws IOException {
        byte[] text;
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            channel.position(Math.max(0, channel.size() - LAST_LINE_BYTES));
            text = Channels.newInputStream(channel).readNBytes(LAST_LINE_BYTES);
        }
        String[] lines = new String(text, StandardCharsets.UTF_8).strip().split("\n", -1);
        return lines[lines.length - 1];
    }

    /** Deletes what is left of an ended run. */
    void forget(RunFiles files) throws DriverFault {
        try {
            supervisor.forget(files.runId());
            files.delete();
            groups.remove(files.runId());
        } catch (IOException e) {
            throw DriverFault.passing("the files of " + files.prefix() + " cannot be deleted: " + e);
        }
    }
}
