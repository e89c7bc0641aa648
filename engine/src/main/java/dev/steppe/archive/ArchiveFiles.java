package dev.steppe.archive;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** The files of the maps, handled without their library. */
final class ArchiveFiles {
    static final String ROWS = "rows";
    static final String ORDER = "order";
    static final List<String> NAMES = List.of(ROWS, ORDER);

    private static final int READ_BYTES = 64 << 10;

    private ArchiveFiles() {}

    static void delete(Path folder) throws IOException {
        for (String name : NAMES) {
            Files.deleteIfExists(folder.resolve(name));
        }
    }

    /** The CRC32C of the closed files; -1 if one cannot be read. The library trusts every offset in them. */
    static long checksum(Path folder) {
        CRC32C crc = new CRC32C();
        byte[] buffer = new byte[READ_BYTES];
        for (String name : NAMES) {
            try (InputStream file = new FileInputStream(folder.resolve(name).toFile())) {
                for (int readBytes = file.read(buffer); readBytes >= 0; readBytes = file.read(buffer)) {
                    crc.update(buffer, 0, readBytes);
                }
            } catch (IOException unreadable) {
                return -1;
            }
        }
        return crc.getValue();
    }

    /** Detects that a mapped file was truncated or overwritten, before the library touches its pages. Any thread. */
    static final class Guard implements AutoCloseable {
        private final RandomAccessFile file;
        private final long lengthBytes;
        private final byte[] header;

        Guard(Path path) throws IOException {
            file = new RandomAccessFile(path.toFile(), "r");
            lengthBytes = file.length();
            header = readHeader();
        }

        synchronized boolean isIntact() {
            try {
                return file.length() >= lengthBytes && Arrays.equals(header, readHeader());
            } catch (IOException unreadable) {
                return false;
            }
        }

        private byte[] readHeader() throws IOException {
            byte[] bytes = new byte[Long.BYTES];
            file.seek(0);
            file.readFully(bytes);
            return bytes;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
