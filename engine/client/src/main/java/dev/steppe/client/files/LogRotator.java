package dev.steppe.client.files;

import dev.steppe.client.files.LogFiles.Segment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends one output of a task to its {@link LogFiles}. A file ends with the first line that comes within
 * {@value #LINE_MAX_BYTES} bytes of its limit, so only longer lines are divided, and nothing is held back. Used by one
 * thread at a time.
 */
public final class LogRotator implements Closeable {
    private static final int LINE_MAX_BYTES = 64 << 10;

    private final Path first;
    private final int maxFiles;
    private final long maxFileBytes;
    /** From this length on, the end of a line is the end of the file. */
    private final long lastLineBytes;

    private @Nullable SeekableByteChannel file;
    private long endOffset;
    private boolean isFileComplete;

    /** Opens nothing yet; {@code first} is the file with the number 0. */
    public LogRotator(Path first, int maxFiles, long maxFileBytes) {
        this.first = first;
        this.maxFiles = maxFiles;
        this.maxFileBytes = maxFileBytes;
        lastLineBytes = maxFileBytes - Math.min(LINE_MAX_BYTES, maxFileBytes / 2);
    }

    private SeekableByteChannel open(boolean rotates) throws IOException {
        close();
        try (LogFiles files = LogFiles.of(first)) {
            List<Segment> segments = files.list();
            Segment newest = segments.get(segments.size() - 1);
            if (rotates || !files.isWritable(newest)) {
                newest = files.rotate(segments, maxFiles);
            }
            endOffset = newest.endOffset();
            isFileComplete = newest.lengthBytes() >= lastLineBytes;
            // Also for reading, since a named pipe that a task puts there at the last moment blocks any other open.
            SeekableByteChannel opened =
                    files.open(newest, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            file = opened;
            return opened;
        }
    }

    /** The offset after the last byte, as of the latest open or write. */
    public long endOffset() {
        return endOffset;
    }

    /**
     * Appends the remaining bytes. Even without any, the newest file exists afterwards, so that readers find it. After
     * a failure, such as a full disk, and after {@link #close}, the next call opens the files anew.
     */
    public void write(ByteBuffer bytes) throws IOException {
        try {
            SeekableByteChannel current = file == null ? open(false) : file;
            while (bytes.hasRemaining()) {
                if (isFileComplete) {
                    current = open(true);
                }
                append(current, bytes);
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Appends as much as belongs into the open file. */
    private void append(SeekableByteChannel current, ByteBuffer bytes) throws IOException {
        long sizeBytes = current.size(); // Less than was written if somebody has emptied the file.
        current.position(sizeBytes);
        int count = (int) Math.max(0, Math.min(bytes.remaining(), maxFileBytes - sizeBytes));
        boolean isLastLine = false;
        for (long i = Math.max(0, lastLineBytes - sizeBytes - 1); i < count; i++) {
            if (bytes.get(bytes.position() + (int) i) == '\n') {
                count = (int) i + 1;
                isLastLine = true;
            }
        }
        ByteBuffer part = bytes.slice(bytes.position(), count);
        bytes.position(bytes.position() + count);
        while (part.hasRemaining()) {
            endOffset += current.write(part);
        }
        isFileComplete = isLastLine || sizeBytes + count >= maxFileBytes;
    }

    @Override
    public void close() throws IOException {
        SeekableByteChannel open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
