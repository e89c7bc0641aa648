package dev.steppe.archive;

import dev.steppe.raft.storage.file.PosixFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The marker of a cleanly closed archive, with the range of its rows. Exists only while the archive is closed.
 *
 * <pre>i64 format, the components in their order, CRC32C of these</pre>
 *
 * @param clusterId cluster of the rows
 * @param capacity the limit for which the files were created: rows, or bytes as a negative number
 * @param firstPosition position of the oldest row
 * @param nextPosition position after the newest row
 * @param shift see {@link HistoryStore#shiftTo}
 * @param sectionBytes the bytes of all rows as a snapshot contains them
 * @param filesChecksum see {@link ArchiveFiles#checksum}
 */
record CleanShutdownFile(
        long clusterId,
        long capacity,
        long firstPosition,
        long nextPosition,
        long shift,
        long sectionBytes,
        long filesChecksum) {
    private static final String NAME = "closed";
    private static final long FORMAT = 1;
    private static final int LONGS = 9;

    /**
     * Reads and deletes the marker, so that it is missing until the archive is closed again; null if there is no valid
     * one.
     */
    static @Nullable CleanShutdownFile readAndDelete(Path folder) throws IOException {
        Path path = folder.resolve(NAME);
        if (!Files.exists(path)) {
            return null;
        }
        boolean isWhole = Files.isRegularFile(path) && Files.size(path) == LONGS * Long.BYTES;
        ByteBuffer bytes = ByteBuffer.wrap(isWhole ? Files.readAllBytes(path) : new byte[0]);
        Files.delete(path);
        PosixFiles.forceFolder(folder);
        if (bytes.capacity() != LONGS * Long.BYTES || bytes.getLong() != FORMAT) {
            return null;
        }
        CleanShutdownFile file = new CleanShutdownFile(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong());
        return bytes.getLong() == file.checksum() ? file : null;
    }

    /** Writes the marker, after everything that it describes is on the disk. */
    void write(Path folder) throws IOException {
        Path unfinished = folder.resolve(NAME + ".new");
        ByteBuffer bytes = ByteBuffer.allocate(LONGS * Long.BYTES);
        fill(bytes).putLong(checksum()).flip();
        try (FileChannel file = FileChannel.open(
                unfinished,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING)) {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            file.force(true);
        }
        Files.move(unfinished, folder.resolve(NAME));
        PosixFiles.forceFolder(folder);
    }

    private ByteBuffer fill(ByteBuffer bytes) {
        return bytes.putLong(FORMAT)
                .putLong(clusterId)
                .putLong(capacity)
                .putLong(firstPosition)
                .putLong(nextPosition)
                .putLong(shift)
                .putLong(sectionBytes)
                .putLong(filesChecksum);
    }

    private long checksum() {
        CRC32C crc = new CRC32C();
        crc.update(fill(ByteBuffer.allocate((LONGS - 1) * Long.BYTES)).flip());
        return crc.getValue();
    }
}
