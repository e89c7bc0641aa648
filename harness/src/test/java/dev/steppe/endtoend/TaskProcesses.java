package dev.steppe.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds the tasks of a test that run {@code sleep} as plain processes. */
public final class TaskProcesses {
    private TaskProcesses() {}

    /** Those whose working directory is below {@code directory}. */
    public static List<ProcessHandle> in(Path directory) {
        return ProcessHandle.allProcesses()
                .filter(process -> isTask(Path.of("/proc", Long.toString(process.pid())), directory))
                .toList();
    }

    private static boolean isTask(Path process, Path directory) {
        try {
            return process.resolve("cwd").toRealPath().startsWith(directory.toRealPath())
                    && Files.readString(process.resolve("comm")).strip().equals("sleep");
        } catch (IOException gone) {
            return false;
        }
    }
}
