package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts tasks, and commands beside them, by the script {@code task-shim.sh}. Any thread. */
final class TaskShim {
    static final String SCRIPT = "task-shim.sh";
    private static final String VOLUMES_SCRIPT = "task-volumes.sh";
    private static final long START_MAX_S = 30;
    private static final int LAST_LINE_BYTES = 1_024;

    /**
     * Enters the groups and takes the user of a task, whose environment is on file descriptor 3. A task with volumes
     * has a mount namespace.
     */
    private static final String EXEC = """
            user=$1 groups=$2 env=$3 volumes=${4:+nsenter --mount=$4}
            shift 4
            for group in $groups; do
              echo $$ > "$group/cgroup.procs" || exit 125
            done
            exec 3< "$env"
            enter='eval "$(cat <&3)" && exec 3<&- && exec "$@"'
            [ -n "$user" ] || exec $volumes sh -c "$enter" exec "$@"
            [ -z "$volumes" ] || exec setpriv --regid="$(id -g "$user")" --groups="$(id -G "$user" | tr " " ,)" \
              --no-new-privs --inh-caps=-all $volumes --setuid="$(id -u "$user")" sh -c "$enter" exec "$@"
            exec setpriv --reuid="$user" --regid="$(id -g "$user")" --init-groups --no-new-privs --inh-caps=-all \
              sh -c "$enter" exec "$@"
            """;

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
        write(directory, VOLUMES_SCRIPT);
        write(directory, SCRIPT);
        return new TaskShim(directory, groups, supervisor);
    }

    private static void write(Path directory, String script) throws IOException {
        Path fresh = directory.resolve(script + ".new");
        try (InputStream text = TaskShim.class.getResourceAsStream(script)) {
            if (text == null) {
                throw new IOException("this build lacks " + script);
            }
            Files.copy(text, fresh, StandardCopyOption.REPLACE_EXISTING);
        }
        Files.move(fresh, directory.resolve(script), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Starts a task, unless its run was started before, and waits until its main process exists.
     *
     * @param user empty = this process's
     * @param inGroups control groups that it joins
     */
    Run start(TaskLaunch launch, String user, List<Path> inGroups, List<String> command, Path workDir)
            throws DriverFault {
        try {
            RunFiles files = new RunFiles(directory, launch.runId());
            if (!files.isClaimed()) {
                files.writeEnvironment(user, TaskEnvironment.commands(workDir, launch.env()));
                if (!launch.mounts().isEmpty()) {
                    Files.writeString(files.volumes(), VolumeMounts.commands(launch));
                }
                // A process that ends at once, since the JDK keeps a thread for each child.
                List<String> line = new ArrayList<>(List.of("setsid", "-f", "/bin/sh", script.toString()));
                line.addAll(List.of(
                        files.prefix().toString(),
                        user,
                        launch.directories().stdout().toString(),
                        launch.directories().stderr().toString(),
                        groupList(inGroups)));
                line.addAll(command);
                ProcessBuilder builder = builder(line)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
                if (ProcessSignals.waitFor(builder.start()) != 0) {
                    throw DriverFault.passing("the program setsid failed; install util-linux");
                }
            }
            Run run = supervisor.follow(launch.runId());
            if (!run.started().get(START_MAX_S, TimeUnit.SECONDS)) {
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

    /** Runs another command with the environment, user and groups of a run, in a session of its own. */
    ExecSession exec(RunFiles files, List<Path> inGroups, ExecCommand command, ExecOutput output) throws DriverFault {
        try {
            List<String> line = new ArrayList<>(List.of("setsid", "/bin/sh", "-c", EXEC, "exec", files.user()));
            Optional<ProcessIdentity> process = Files.exists(files.volumes()) ? files.process() : Optional.empty();
            line.addAll(List.of(
                    groupList(inGroups),
                    files.environment().toString(),
                    process.map(task -> "/proc/" + task.pid() + "/ns/mnt").orElse("")));
            line.addAll(command.hasTerminal() ? inTerminal(command.words()) : command.words());
            return new ProcessExecSession(builder(line).start(), output);
        } catch (IOException e) {
            throw DriverFault.passing("the command could not be started: " + e);
        }
    }

    /** The program {@code script} makes a terminal and runs a shell command in it. */
    private static List<String> inTerminal(List<String> words) throws DriverFault {
        if (Programs.find("script", Programs.PATH).isEmpty()) {
            throw DriverFault.lasting(
                    "commands cannot have a terminal here; install the program script, or do without");
        }
        String command =
                String.join(" ", words.stream().map(TaskEnvironment::quoted).toList());
        return List.of("script", "-qefc", "exec " + command, "/dev/null");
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

    /** A command with a plain environment: nothing of the client's reaches a task. */
    private ProcessBuilder builder(List<String> line) {
        ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", Programs.PATH);
        return builder;
    }

    private static String groupList(List<Path> groups) {
        return String.join(" ", groups.stream().map(Path::toString).toList());
    }
}
