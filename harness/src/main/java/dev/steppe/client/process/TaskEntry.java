package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the commands that enter the groups, mounts, user and environment of a task. Any thread. */
final class TaskEntry {
    private static final String VOLUMES_SCRIPT = "task-volumes.sh";

    private static final String START = """
            user=$1 groups=$2 env=$3 volumes=${4:+nsenter --mount=/proc/self/fd/9}
            shift 4
            for group in $groups; do
              echo $$ > "$group/cgroup.procs" || exit 125
            done
            exec 3< "$env"
            echo >&4
            enter='eval "$(cat <&3)" && exec 3<&- 4>&- 9<&- && exec "$@"'
            [ -n "$user" ] || exec $volumes sh -c "$enter" task "$@"
            [ -z "$volumes" ] || exec setpriv --regid="$(id -g "$user")" --groups="$(id -G "$user" | tr " " ,)" \
              --no-new-privs --inh-caps=-all $volumes --setuid="$(id -u "$user")" sh -c "$enter" task "$@"
            exec setpriv --reuid="$user" --regid="$(id -g "$user")" --init-groups --no-new-privs --inh-caps=-all \
              sh -c "$enter" task "$@"
            """;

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

    /** Writes the scripts into the driver's directory. */
    TaskEntry(Path directory) throws IOException {
        this.directory = directory;
        write(directory, VOLUMES_SCRIPT);
    }

    static void write(Path directory, String script) throws IOException {
        Path fresh = directory.resolve(script + ".new");
        try (InputStream text = TaskEntry.class.getResourceAsStream(script)) {
            if (text == null) {
                throw new IOException("this build lacks " + script);
            }
            Files.copy(text, fresh, StandardCopyOption.REPLACE_EXISTING);
        }
        Files.move(fresh, directory.resolve(script), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Writes the files that the command of a run reads.
     *
     * @param user empty = this process's
     * @param inGroups control groups that it joins
     */
    EntryCommand prepare(TaskLaunch launch, String user, List<Path> inGroups, List<String> command, Path workDir)
            throws IOException, DriverFault {
        RunFiles files = new RunFiles(directory, launch.runId());
        files.writeEnvironment(user, TaskEnvironment.commands(workDir, launch.env()));
        List<String> words = new ArrayList<>();
        boolean hasVolumes = !launch.mounts().isEmpty();
        if (hasVolumes) {
            Files.writeString(files.volumes(), VolumeMounts.commands(launch));
            words.addAll(List.of(
                    "/bin/sh",
                    directory.resolve(VOLUMES_SCRIPT).toString(),
                    files.volumes().toString()));
        }
        words.addAll(List.of("/bin/sh", "-c", START, "task", user, groupList(inGroups)));
        words.addAll(List.of(files.environment().toString(), hasVolumes ? "volumes" : ""));
        words.addAll(command);
        return new EntryCommand(words, 0);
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

    /** A command with a plain environment: nothing of the client's reaches a task. */
    ProcessBuilder builder(List<String> line) {
        ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", Programs.PATH);
        return builder;
    }

    private static String groupList(List<Path> groups) {
        return String.join(" ", groups.stream().map(Path::toString).toList());
    }
}
