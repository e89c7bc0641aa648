package dev.steppe.endtoend;

import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds and kills the tasks of a test that run {@code sleep} as plain processes. */
public final class TaskProcesses {
    private TaskProcesses() {}

    /** Those whose working directory is below {@code directory}. */
    public static List<ProcessHandle> in(Path directory) {
        return in(directory, "sleep");
    }

    /** The same for tasks that run another program. */
    static List<ProcessHandle> in(Path directory, String program) {
        return ProcessHandle.allProcesses()
                .filter(process -> isTask(Path.of("/proc", Long.toString(process.pid())), directory, program))
                .toList();
    }

    /** Kills the supervisors first, which would record the ends of their tasks while the directory is deleted. */
    public static void kill(Path directory) {
        Eventually.equal(List.of(), () -> {
            List<ProcessHandle> supervisors = ProcessHandle.allProcesses()
                    .filter(process -> isSupervisor(process, directory))
                    .toList();
            supervisors.forEach(ProcessHandle::destroyForcibly);
            return supervisors;
        });
        in(directory).forEach(ProcessHandle::destroyForcibly);
    }

    private static boolean isSupervisor(ProcessHandle process, Path directory) {
        String command = process.info().commandLine().orElse("");
        return command.contains(".SupervisorMain ") && command.contains(" " + directory.toAbsolutePath() + "/");
    }

    private static boolean isTask(Path process, Path directory, String program) {
        try {
            return process.resolve("cwd").toRealPath().startsWith(directory.toRealPath())
                    && Files.readString(process.resolve("comm")).strip().equals(program);
        } catch (IOException gone) {
            return false;
        }
    }
}
