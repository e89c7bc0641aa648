package dev.steppe.client.disk;

import dev.steppe.client.driver.TaskLaunch.Directories;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.SecretsDirectory;
import java.io.IOException;
import java.lang.System.Logger.Level;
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
public record TaskDirectories(Path root) {
    private static final System.Logger LOG = System.getLogger(TaskDirectories.class.getName());
    private static final String SHARED = "rwxrwxrwx";
    private static final String READABLE = "rwxr-xr-x";
    private static final String PRIVATE = "rwx------";

    Path shared() {
        return root.resolve("alloc");
    }

    Path logs() {
        return shared().resolve("logs");
    }

    public Directories of(String task) {
        return new Directories(
                root.resolve(TaskFileNames.directory(task)), shared(), log(task, false), log(task, true));
    }

    /** The file that a task's output is appended to. */
    public Path log(String task, boolean isError) {
        return logs().resolve(TaskFileNames.directory(task) + (isError ? ".stderr.0" : ".stdout.0"));
    }

    public SecretsDirectory secrets(String task) {
        return new SecretsDirectory(of(task).task());
    }

    /** Decides that a task's secrets are kept in memory, unless it has its directories already. */
    public void reserveSecrets(String task) throws IOException {
        if (!Files.exists(of(task).task())) {
            make(root, READABLE);
            secrets(task).reserve();
        }
    }

    /** Frees the memory that holds the secrets of all tasks. A failure is logged. */
    public void discardSecrets() {
        try {
            SecretsDirectory.unmountAll(root);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "the secrets in " + root + " cannot be discarded: " + e);
        }
    }

    /** Whether a client that did not isolate tasks has created the task's directories. */
    public boolean isWithoutOwnRoot(String task) {
        return Files.exists(of(task).task()) && !secrets(task).isReserved();
    }

    /** Creates what is missing. */
    public void create(String task) throws IOException {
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
