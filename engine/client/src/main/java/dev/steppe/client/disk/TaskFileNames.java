package dev.steppe.client.disk;

import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** The name of a task where it becomes part of a path. A job may call a task nearly anything. */
public final class TaskFileNames {
    /**
     * The longest task name that is used as a file name. A file name may have 255 bytes; the rest is left for suffixes
     * such as {@code .stdout.0}.
     */
    private static final int NAME_MAX_BYTES = 200;

    private static final int READABLE_MAX_CHARS = 64;

    private TaskFileNames() {}

    /** The name of the task's directory and logs: its own, unless that would lead elsewhere or cannot be a file's. */
    static String directory(String task) {
        boolean isSafe = !List.of("", ".", "..", "alloc").contains(task)
                && task.indexOf('/') < 0
                && task.getBytes(StandardCharsets.UTF_8).length <= NAME_MAX_BYTES;
        try {
            return isSafe ? Path.of(task).toString() : substitute(task);
        } catch (InvalidPathException notInThisLocale) {
            return substitute(task);
        }
    }

    /** The task's part of a run id, which has only letters, digits and {@code -_.~:@+}. */
    public static String inRunId(String task) {
        return task.chars().allMatch(c -> isAlphanumeric(c) || "-_.~:@+".indexOf(c) >= 0) ? task : substitute(task);
    }

    private static String substitute(String task) {
        StringBuilder name = new StringBuilder();
        task.chars().limit(READABLE_MAX_CHARS).forEach(c -> name.append(isAlphanumeric(c) ? (char) c : '-'));
        return "task-" + name + "-" + UUID.nameUUIDFromBytes(task.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean isAlphanumeric(int c) {
        return c < 128 && Character.isLetterOrDigit(c);
    }
}
