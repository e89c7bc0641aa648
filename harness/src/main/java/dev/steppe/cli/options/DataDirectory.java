package dev.steppe.cli.options;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.raft.storage.file.Medium;
import dev.steppe.runtime.HaltSwitch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * The directory where a command writes its data: the operator's, which is kept, or a temporary one, which is deleted at
 * the end, also if the process is interrupted.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final Path DISK = Path.of("/var/tmp");
    private final Path path;
    private final boolean temporary;

    private DataDirectory(Path path, boolean temporary) {
        this.path = path;
        this.temporary = temporary;
        if (temporary) {
            TemporaryDirectories.add(path);
        }
    }

    /**
     * {@code chosen}, created if absent; a temporary directory on disk if null. {@code chosen} must be empty, since the
     * command would use files that it finds there.
     */
    static DataDirectory at(@Nullable Path chosen, CommandLine command) throws IOException {
        return chosen == null ? temporary(null) : new DataDirectory(empty(chosen, command), false);
    }

    /** A temporary directory in {@code parent}, whose other files are left alone; on disk if null. */
    static DataDirectory temporary(@Nullable Path parent) throws IOException {
        if (parent != null) {
            if (!Files.isDirectory(parent)) {
                throw new NoSuchFileException(parent.toString());
            }
            return new DataDirectory(Files.createTempDirectory(parent, "steppe-"), true);
        }
        Path defaultPath = Path.of(System.getProperty("java.io.tmpdir"));
        boolean isOther = isInMemory(defaultPath) && Files.isWritable(DISK) && !isInMemory(DISK);
        return new DataDirectory(Files.createTempDirectory(isOther ? DISK : defaultPath, "steppe-"), true);
    }

    /**
     * {@code chosen}, which must be on a file system that cannot force, such as one in memory; a temporary directory in
     * memory if null. Rejected where {@link #at} rejects as well.
     */
    static DataDirectory unforced(@Nullable Path chosen, CommandLine command) throws IOException, OperatingFault {
        Path home = chosen == null ? MEMORY : empty(chosen, command);
        if (!Files.isDirectory(home) || !isInMemory(home)) {
            throw new OperatingFault(home + " is not on a file system in memory, so its logs would be forced: name one"
                    + " with --dir, or ask for --durability forced");
        }
        return chosen == null
                ? new DataDirectory(Files.createTempDirectory(home, "steppe-"), true)
                : new DataDirectory(chosen, false);
    }

    private static Path empty(Path chosen, CommandLine command) throws IOException {
        Files.createDirectories(chosen);
        try (Stream<Path> held = Files.list(chosen)) {
            if (held.findAny().isPresent()) {
                throw new ParameterException(
                        command, "--dir: " + chosen + " is not empty, perhaps from an earlier run: name a new one");
            }
        }
        return chosen;
    }

    public static boolean isInMemory(Path place) {
        return Medium.of(place) == Medium.MEMORY;
    }

    /** A new subdirectory, deleted if this directory is. */
    public DataDirectory below(String name) throws IOException {
        return new DataDirectory(Files.createDirectory(path.resolve(name)), temporary);
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        if (temporary) {
            TemporaryDirectories.delete(path);
        }
    }

    /**
     * For servers that write below such directories: ends the process if a server halts, but not because the data is
     * being deleted at the end of the process.
     */
    public static HaltSwitch haltSwitch() {
        return (exitCode, message, cause) -> {
            if (!TemporaryDirectories.isRemoving()) {
                HaltSwitch.process().halt(exitCode, message, cause);
            }
        };
    }
}
