package dev.steppe.client;

import dev.steppe.client.driver.TaskLaunch.Directories;
import dev.steppe.client.files.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The directory of an allocation:
 *
 * <pre>
 * alloc/        shared by its tasks, with data/, logs/ and tmp/
 * TASK/         where the task runs, with local/, secrets/ and tmp/
 * </pre>
 *
 * <p>Tasks may write into {@code alloc}, but cannot replace {@code logs}, into which the client writes with its own
 * rights.
 */
record TaskDirectories(Path root) {
    private static final String SHARED = "rwxrwxrwx";
    private static final String READABLE = "rwxr-xr-x";
    private static final String PRIVATE = "rwx------";

    Path shared() {
        return root.resolve("alloc");
    }

    Path logs() {
        return shared().resolve("logs");
    }

    Directories of(String task) {
        return new Directories(
                root.resolve(TaskFileNames.directory(task)), shared(), log(task, false), log(task, true));
    }

    /** The file that a task's output is appended to. */
    Path log(String task, boolean isError) {
        return logs().resolve(TaskFileNames.directory(task) + (isError ? ".stderr.0" : ".stdout.0"));
    }

    /** Creates what is missing. */
    void create(String task) throws IOException {
        make(root, READABLE);
        if (!Files.isDirectory(shared())) {
            make(shared(), READABLE);
            make(logs(), READABLE);
            make(shared().resolve("data"), SHARED);
            make(shared().resolve("tmp"), SHARED);
            // The sticky bit, which keeps others from renaming logs; Java has no name for it.
            Files.setAttribute(shared(), "unix:mode", 01777);
        }
        Directories own = of(task);
        make(own.task(), READABLE);
        if (Owner.of(own.task()).uid() != Owner.of(root).uid()) {
            return; // It is the task's by now, and any name in it may be a link.
        }
        make(own.local(), READABLE);
        make(own.secrets(), PRIVATE);
        make(own.tmp(), PRIVATE);
    }

    private static void make(Path directory, String permissions) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions)); // not the umask's
        }
    }
}
