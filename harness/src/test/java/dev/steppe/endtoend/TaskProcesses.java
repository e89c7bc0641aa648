package dev.steppe.endtoend;

import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds and kills the tasks of a test that run as plain processes. */
public final class TaskProcesses {
    private TaskProcesses() {}

    /** Those that run {@code sleep} in a working directory below {@code directory}. */
    public static List<ProcessHandle> in(Path directory) {
        return ProcessHandle.allProcesses()
                .filter(process -> worksIn(process, directory) && isSleep(process))
                .toList();
    }

    /**
     * Kills all processes that work below {@code directory} and their supervisors, and waits until they are gone. A
     * supervisor would record the ends of its tasks while the directory is deleted.
     */
    public static void kill(Path directory) {
        Eventually.equal(List.of(), () -> {
            List<ProcessHandle> left = ProcessHandle.allProcesses()
                    .filter(process -> isSupervisor(process, directory) || worksIn(process, directory))
                    .toList();
            left.forEach(ProcessHandle::destroyForcibly);
            return left;
        });
    }

    /** The agents of this JVM share a supervisor, which names the directory of the test that needed it first. */
    private static boolean isSupervisor(ProcessHandle process, Path directory) {
        String command = process.info().commandLine().orElse("");
        return command.contains(".SupervisorMain ")
                && (command.contains(" " + directory.toAbsolutePath() + "/")
                        || process.parent().equals(Optional.of(ProcessHandle.current())));
    }

    private static boolean worksIn(ProcessHandle process, Path directory) {
        try {
            return fileOf(process, "cwd").toRealPath().startsWith(directory.toRealPath());
        } catch (IOException gone) {
            return false;
        }
    }

    private static boolean isSleep(ProcessHandle process) {
        try {
            return Files.readString(fileOf(process, "comm")).strip().equals("sleep");
        } catch (IOException gone) {
            return false;
        }
    }

    private static Path fileOf(ProcessHandle process, String name) {
        return Path.of("/proc", Long.toString(process.pid()), name);
    }
}
