package dev.steppe.client;

import dev.steppe.client.files.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * What a task has written to one of its outputs. Every byte keeps its position for ever; the oldest are gone once the
 * task has written more than its job wants to keep. Any thread.
 *
 * @param file may not be there yet
 * @param maxBytes how much is kept at least
 */
public record TaskLog(Path file, long maxBytes) {
    private static final int LINE_MAX_BYTES = 1 << 16;

    /** The position after the last byte. */
    public long endOffset() throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException nothingWritten) {
            return 0;
        }
    }

    /** The position of the first line that is kept as a whole. */
    public long startOffset() throws IOException {
        long keptOffset = endOffset() - maxBytes;
        if (keptOffset <= 0) {
            return 0;
        }
        byte[] bytes = read(keptOffset, LINE_MAX_BYTES);
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '\n') {
                return keptOffset + i + 1;
            }
        }
        return keptOffset;
    }

    /** At most {@code maxCount} bytes from {@code offset} on; none at the end. */
    public byte[] read(long offset, int maxCount) throws IOException {
        try (SeekableByteChannel channel = LogFiles.open(file)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(maxCount, channel.size() - offset)));
            channel.position(Math.min(offset, channel.size()));
            while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
                // Until the buffer is full; the file only grows.
            }
            return Arrays.copyOf(bytes.array(), bytes.position());
        } catch (NoSuchFileException nothingWritten) {
            return new byte[0];
        }
    }
}
