package dev.steppe.client;

import dev.steppe.base.Api;
import dev.steppe.client.files.LogFiles;
import dev.steppe.client.files.LogFiles.Segment;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * What a task has written to one of its outputs, over all rotated files. Every byte keeps its position for ever; the
 * oldest are gone once the task has written more than its job wants to keep. Any thread.
 *
 * @param file the first of the files; may not be there yet, or not any more
 * @param maxBytes how much is kept
 */
@Api
public record TaskLog(Path file, long maxBytes) {
    private static final int LINE_MAX_BYTES = 1 << 16;

    /**
     * Bytes from one file.
     *
     * @param fileOffset of the first byte, in the file
     * @param offset of the first byte, in the output
     */
    @SuppressWarnings("ArrayRecordComponent") // Handed over, never compared.
    public record Chunk(String fileName, long fileOffset, long offset, byte[] bytes) {}

    /** The position after the last byte. */
    public long endOffset() throws IOException {
        try (LogFiles files = LogFiles.of(file)) {
            List<Segment> segments = files.list();
            return segments.get(segments.size() - 1).endOffset();
        } catch (NoSuchFileException nothingWritten) {
            return 0;
        }
    }

    /** The position of the first line that is kept. */
    public long startOffset() throws IOException {
        return next(0, 1).offset();
    }

    /** At most {@code maxCount} bytes from {@code offset} on; none at the end. Bytes that are gone read as zeros. */
    public byte[] read(long offset, int maxCount) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        while (all.size() < maxCount) {
            long at = offset + all.size();
            int count = maxCount - all.size();
            Chunk chunk = next(at, count);
            byte[] bytes = chunk.offset > at ? new byte[(int) Math.min(count, chunk.offset - at)] : chunk.bytes;
            if (bytes.length == 0) {
                break;
            }
            all.writeBytes(bytes);
        }
        return all.toByteArray();
    }

    /** The first bytes from {@code offset} on that are kept, {@code maxCount} at most; none at the end. */
    public Chunk next(long offset, int maxCount) throws IOException {
        try (LogFiles files = LogFiles.of(file)) {
            List<Segment> segments = files.list();
            for (Segment segment : segments) {
                if (segment.lengthBytes() > 0 && offset < segment.endOffset()) {
                    try (SeekableByteChannel channel = files.open(segment)) {
                        long from = keptFrom(channel, Math.max(0, offset - segment.startOffset()));
                        return new Chunk(
                                segment.name(), from, segment.startOffset() + from, read(channel, from, maxCount));
                    } catch (NoSuchFileException rotatedAway) {
                        return next(segment.endOffset(), maxCount);
                    }
                }
            }
            Segment newest = segments.get(segments.size() - 1);
            return new Chunk(newest.name(), newest.lengthBytes(), newest.endOffset(), new byte[0]);
        } catch (NoSuchFileException nothingWritten) {
            return new Chunk(String.valueOf(file.getFileName()), 0, 0, new byte[0]);
        }
    }

    /** Skips the beginning of a file that is not rotated, which the {@link LogTrimmer} may have freed. */
    private long keptFrom(SeekableByteChannel channel, long fileOffset) throws IOException {
        long keptOffset = channel.size() - maxBytes;
        if (fileOffset >= keptOffset) {
            return fileOffset;
        }
        byte[] bytes = read(channel, keptOffset, LINE_MAX_BYTES);
        for (int i = 0; i < bytes.length - 1; i++) {
            if (bytes[i] == '\n') {
                return keptOffset + i + 1;
            }
        }
        return keptOffset;
    }

    private static byte[] read(SeekableByteChannel channel, long fileOffset, int maxCount) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(maxCount, channel.size() - fileOffset)));
        channel.position(fileOffset);
        while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
            // Until the buffer is full, or the file has become shorter.
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }
}
