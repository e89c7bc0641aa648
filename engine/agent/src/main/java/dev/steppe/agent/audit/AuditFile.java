package dev.steppe.agent.audit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.steppe.agent.config.AuditConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/**
 * Appends lines to the audit log, and rotates it to {@code NAME.1}, {@code NAME.2} and so on. The file is opened for
 * each batch, so another program may move it, and a fault ends when its cause does. Owned by one thread.
 */
final class AuditFile {
    private static final byte NEWLINE = '\n';

    private final AuditConfig config;
    private final Path file;

    AuditFile(AuditConfig config) {
        this.config = config;
        file = config.file().toAbsolutePath();
    }

    /** Returns when the lines, each with its newline, are on the disk. Creates the file even if there are none. */
    void append(List<byte[]> lines) throws IOException {
        int written = appendFitting(lines);
        while (written < lines.size()) {
            rotate();
            written += appendFitting(lines.subList(written, lines.size()));
        }
    }

    /** Returns how many lines were appended; an empty file takes one of any length. */
    private int appendFitting(List<byte[]> lines) throws IOException {
        boolean isNew = !Files.exists(file);
        if (isNew) {
            Files.createDirectories(file.getParent());
        }
        int count = 0;
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(CREATE, READ, WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            long endOffset = endTornLine(channel);
            while (count < lines.size() && fits(endOffset, lines.get(count))) {
                endOffset = write(channel, endOffset, lines.get(count++));
            }
            channel.force(false);
        }
        if (isNew) {
            try (FileChannel directory = FileChannel.open(file.getParent(), READ)) {
                directory.force(true);
            }
        }
        return count;
    }

    private boolean fits(long endOffset, byte[] line) {
        return endOffset == 0 || config.rotateBytes() == 0 || endOffset + line.length <= config.rotateBytes();
    }

    /** A crash or a full disk may have cut the last line, which must not spoil the next one. Returns the size. */
    private static long endTornLine(FileChannel channel) throws IOException {
        long size = channel.size();
        ByteBuffer last = ByteBuffer.allocate(1);
        boolean isTorn = size > 0 && channel.read(last, size - 1) == 1 && last.get(0) != NEWLINE;
        return isTorn ? write(channel, size, new byte[] {NEWLINE}) : size;
    }

    private static long write(FileChannel channel, long offset, byte[] bytes) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        while (rest.hasRemaining()) {
            channel.write(rest, offset + rest.position());
        }
        return offset + bytes.length;
    }

    private void rotate() throws IOException {
        int oldest = 1;
        while (oldest != config.rotatedFilesMax() && Files.exists(generation(oldest))) {
            oldest++;
        }
        for (int number = oldest; number > 0; number--) {
            Files.move(generation(number - 1), generation(number), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private Path generation(int number) {
        return number == 0 ? file : file.resolveSibling(file.getFileName() + "." + number);
    }
}
