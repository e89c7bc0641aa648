package dev.steppe.client.files;

import dev.steppe.client.files.MountCalls.Descriptor;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The {@code secrets} directory of a task, in memory. It is mounted in the client's namespace, so it outlasts the
 * task's runs and the client, but not a reboot.
 *
 * <p>The file system is mounted where only the client can enter, and one directory of it is bound to
 * {@code TASK/secrets}. {@link TaskFiles} needs the rest to complete files out of the task's reach, without the disk.
 *
 * @param task the task's directory
 */
public record SecretsDirectory(Path task) {
    static final Path NAME = Path.of("secrets");

    private static final System.Logger LOG = System.getLogger(SecretsDirectory.class.getName());
    private static final String PARENT = TaskFiles.STAGING_PREFIX + "secrets";
    private static final String SOURCE = "steppe-secrets";

    /** Whether the kernel is older than 6.4. It logs every attempt with an option that it does not know. */
    private static volatile boolean lacksNoSwap;

    /** The root of the file system. */
    Path memory() {
        return task.resolveSibling(PARENT).resolve(Objects.requireNonNull(task.getFileName()));
    }

    /** The directory that the task sees, in the same mount as {@link #memory}. */
    Path content() {
        return memory().resolve(NAME);
    }

    /** Whether this process may mount. Loads the native library. */
    public static boolean canMount() {
        try {
            MountCalls.load();
            return MountCalls.isPermitted();
        } catch (IOException e) {
            return false;
        }
    }

    /** Records that this task's secrets belong in memory. The allocation's directory exists. */
    public void reserve() throws IOException {
        Files.createDirectories(
                memory(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Whether {@link #reserve} was called, by this client or an earlier one. */
    public boolean isReserved() {
        return Files.isDirectory(memory());
    }

    /** Whether {@code TASK/secrets} is in memory now. */
    public boolean isMounted() throws IOException {
        Path shown = task.resolve(NAME);
        return Files.isDirectory(content())
                && Files.isDirectory(shown, LinkOption.NOFOLLOW_LINKS)
                && Files.isSameFile(content(), shown);
    }

    /** Mounts an empty directory with the owner and mode of the one on the disk. */
    public void mount(long sizeBytes) throws IOException {
        MountCalls.load();
        unmount(); // A client may have died between the two mounts.
        mountMemory("mode=700,size=" + sizeBytes);
        try (Descriptor onDisk = MountCalls.pin(task.resolve(NAME))) {
            if (!Files.isDirectory(onDisk.path())) {
                throw new IOException("the task has replaced its directory secrets/");
            }
            Files.createDirectory(content());
            for (String attribute : List.of("unix:uid", "unix:gid", "unix:mode")) {
                Files.setAttribute(content(), attribute, Files.getAttribute(onDisk.path(), attribute));
            }
            MountCalls.bind(content(), onDisk.path());
        }
    }

    private void mountMemory(String options) throws IOException {
        try {
            MountCalls.mountTmpfs(SOURCE, memory(), lacksNoSwap ? options : options + ",noswap");
        } catch (IOException e) {
            MountCalls.mountTmpfs(SOURCE, memory(), options);
            lacksNoSwap = true;
        }
    }

    /** Discards the secrets. */
    public void unmount() throws IOException {
        // Not by its content: an operator's rm -r deletes that, and leaves the mounts.
        if (!device(memory()).equals(device(task.resolveSibling(PARENT)))) {
            MountCalls.load();
            try {
                // Mount namespaces that were copied meanwhile keep the file system, but need not keep its files.
                ConfinedDirectory.of(content(), path -> true).empty();
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "the secrets are deleted already", e);
            }
            MountCalls.detach(task.resolve(NAME));
            MountCalls.detach(memory());
        }
    }

    private static Object device(Path directory) throws IOException {
        return Files.getAttribute(directory, "unix:dev");
    }

    /** Discards the secrets of all tasks of the allocation with this directory. */
    public static void unmountAll(Path allocation) throws IOException {
        Path parent = allocation.resolve(PARENT);
        if (!Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        List<Path> names;
        try (Stream<Path> memories = Files.list(parent)) {
            names = memories.map(Path::getFileName).toList();
        }
        for (Path name : names) {
            new SecretsDirectory(allocation.resolve(name)).unmount();
        }
    }
}
