package dev.steppe.directories;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Puts a {@code @TempDir} in memory, if the machine has room there. Every log fills two segments when it opens, and on
 * a disk the forces of all other tests wait for them. A module chooses this factory in its
 * {@code junit-platform.properties}, unless it shares its tests as a jar; then each test names it. It is not for tests
 * of real disks, nor for tests that run a file from their directory, which a file system in memory may forbid.
 */
public final class MemoryTempDirs implements TempDirFactory {
    private static final File MEMORY = new File("/dev/shm");
    private static final long ROOM_BYTES = 4L << 30;

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
        return MEMORY.canWrite() && MEMORY.getUsableSpace() >= ROOM_BYTES
                ? Files.createTempDirectory(MEMORY.toPath(), "junit")
                : Files.createTempDirectory("junit");
    }
}
