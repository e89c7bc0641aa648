package dev.steppe.raft.storage.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.SequentialFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
final class SnapshotFilesTest {
    private static final String SNAPSHOT = "snapshots/snapshot-1";
    private static final long LENGTH_BYTES = 2 * SnapshotFiles.PIECE_BYTES + 7;

    @TempDir
    private Path root;

    @AutoClose
    private FileDirectory directory;

    @BeforeEach
    void hold() throws OperatingFault {
        directory = ((DirectoryVerdict.Held) FileDirectory.hold(root)).directory();
    }

    @Test
    void freesADeletedSnapshotInPiecesOnceItsReadersHaveEnded() throws Exception {
        write(SNAPSHOT);
        directory.openSequential(SNAPSHOT).close();

        assertEquals(7, lastPieceBytesOf(SNAPSHOT));
    }

    @Test
    void leavesASnapshotWholeWhileThisServerReadsIt() throws Exception {
        write(SNAPSHOT);
        SequentialFile first = directory.openSequential(SNAPSHOT);
        try (SequentialFile second = directory.openSequential(SNAPSHOT)) {
            first.close();
            first.close();

            assertEquals(LENGTH_BYTES, lastPieceBytesOf(SNAPSHOT));
            second.read(LENGTH_BYTES - 1, ByteBuffer.allocate(1));
        }
    }

    @Test
    void leavesASnapshotWholeThatHasAnotherName() throws Exception {
        Files.createLink(root.resolve("snapshots/link.arriving"), write(SNAPSHOT));

        assertEquals(LENGTH_BYTES, lastPieceBytesOf(SNAPSHOT));
    }

    @Test
    void leavesASegmentWholeForThoseWhoHaveMappedIt() throws Exception {
        write("segments/segment-1");

        assertEquals(LENGTH_BYTES, lastPieceBytesOf("segments/segment-1"));
    }

    private Path write(String name) throws IOException {
        return Files.write(root.resolve(name), new byte[(int) LENGTH_BYTES]);
    }

    /** Deletes the file; returns what the file system frees at once when another process closes it. */
    private long lastPieceBytesOf(String name) throws IOException, OperatingFault {
        try (FileChannel other = FileChannel.open(root.resolve(name))) {
            directory.delete(name);
            assertEquals(List.of(), directory.names());
            return other.size();
        }
    }
}
