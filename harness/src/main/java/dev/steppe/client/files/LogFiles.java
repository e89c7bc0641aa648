package dev.steppe.client.files;

import dev.steppe.client.files.ConfinedDirectory.Location;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** Opens the output of a task. A container that runs as root can replace the file, and its directory, by a link. */
public final class LogFiles {
    /** Where the output of a task without logs goes. */
    private static final Path NOWHERE = Path.of("/dev/null");

    private LogFiles() {}

    /** Opens a regular file in the directory that {@code file} names, whose parent no task can replace. */
    public static SeekableByteChannel open(Path file, OpenOption... options) throws IOException {
        Path logs = file.toAbsolutePath().getParent();
        Path shared = logs == null ? null : logs.getParent();
        if (logs == null || shared == null || file.equals(NOWHERE)) {
            return Files.newByteChannel(file, options);
        }
        Path name = shared.relativize(logs);
        try (Location location =
                ConfinedDirectory.of(shared, path -> path.startsWith(name)).locate(name.resolve(file.getFileName()))) {
            return location.openFile(options);
        }
    }
}
