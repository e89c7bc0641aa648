package dev.steppe.raft.storage.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class MediumTest {
    @Test
    void assumesADiskUnlessTheSystemReportsMemory() {
        assertEquals(Medium.DISK, Medium.of(() -> "ext4"));
        assertEquals(Medium.MEMORY, Medium.of(() -> "tmpfs"));
        assertEquals(Medium.MEMORY, Medium.of(() -> "ramfs"));
        // The response of Java in a chroot, where the mount points are those of another root.
        assertEquals(Medium.UNKNOWN, Medium.of(() -> {
            throw new IOException("Mount point not found");
        }));
    }
}
