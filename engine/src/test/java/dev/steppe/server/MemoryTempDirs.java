package dev.steppe.server;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Puts each {@code @TempDir} of this module in memory, if the machine has room there. Every engine fills two segments
 * of its log when it opens, and on a disk the forces of all other tests wait for them. No test here cuts the power.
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
