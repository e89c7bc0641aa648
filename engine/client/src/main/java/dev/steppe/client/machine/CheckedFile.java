package dev.steppe.client.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/** A small file that is written as a whole, and whose damage is noticed. Stateless. */
public final class CheckedFile {
    private static final int MAGIC = 0x53544331; // "STC1"
    private static final int HEADER_BYTES = 12;
    private static final int MAX_BYTES = 64 << 20;

    private CheckedFile() {}

    /**
     * Replaces {@code file}. A reader, or a crash of the process, sees the old content or the new.
     *
     * @param isForced whether a power cut keeps it as well
     */
    public static void write(Path file, byte[] content, boolean isForced) throws IOException {
        ByteBuffer bytes = framed(content);
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel channel = FileChannel.open(
                fresh, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            if (isForced) {
                channel.force(true);
            }
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Writes over {@code file} in place, which spares the file system a new file, and a flush for the rename. A crash
     * may leave it damaged.
     */
    static void overwrite(Path file, byte[] content) throws IOException {
        ByteBuffer bytes = framed(content);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.truncate(bytes.limit());
        }
    }

    private static ByteBuffer framed(byte[] content) {
        return ByteBuffer.allocate(HEADER_BYTES + content.length)
                .putInt(MAGIC)
                .putInt(content.length)
                .putInt(checksum(content))
                .put(content)
                .flip();
    }

    /** The content; throws {@link DamagedFileException} if it is not as it was written. */
    public static byte[] read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        boolean hasHeader = bytes.remaining() >= HEADER_BYTES && bytes.getInt() == MAGIC;
        int lengthBytes = hasHeader ? bytes.getInt() : -1;
        int checksum = hasHeader ? bytes.getInt() : 0;
        if (lengthBytes != bytes.remaining() || lengthBytes > MAX_BYTES) {
            throw new DamagedFileException(file + " is incomplete");
        }
        byte[] content = new byte[lengthBytes];
        bytes.get(content);
        if (checksum(content) != checksum) {
            throw new DamagedFileException(file + " is damaged");
        }
        return content;
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content, 0, content.length);
        return (int) crc.getValue();
    }
}
