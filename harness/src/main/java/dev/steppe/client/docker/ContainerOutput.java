package dev.steppe.client.docker;

import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.LogFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Arrays;

/**
 * Copies what a container writes into the files of its task. A small file says how far it came, so that the next client
 * goes on there and neither loses nor repeats a line: it cuts off what was written after the latest position, and asks
 * the engine for everything since the second before, because the two outputs may be a little out of order. Owned by the
 * reader's thread.
 */
final class ContainerOutput implements ResponseDecoder.Body {
    private static final System.Logger LOG = System.getLogger(ContainerOutput.class.getName());
    private static final int POSITION_BYTES = 5 * Long.BYTES;

    private final Path stdout;
    private final Path stderr;
    private final Path positionFile;
    private final OutputFrames frames = new OutputFrames(this::take);
    private final ByteArrayOutputStream newOutput = new ByteArrayOutputStream();
    private final ByteArrayOutputStream newErrors = new ByteArrayOutputStream();
    private Position position;
    private long skipCount;

    /**
     * How far the copy came.
     *
     * @param second the latest second in which something was written, since 1970
     * @param count how many frames of this second were copied
     * @param countBefore how many frames of the second before were copied
     */
    private record Position(long second, long count, long countBefore, long stdoutBytes, long stderrBytes) {
        /** The position after one more frame, of {@code time}. */
        Position after(long time, boolean isError, int lengthBytes) {
            long later = Math.max(second, time);
            long ofLater = later == second ? count : 0;
            long ofBefore = later == second ? countBefore : later == second + 1 ? count : 0;
            return new Position(
                    later,
                    ofLater + (time == later ? 1 : 0),
                    ofBefore + (time == later - 1 ? 1 : 0),
                    stdoutBytes + (isError ? 0 : lengthBytes),
                    stderrBytes + (isError ? lengthBytes : 0));
        }
    }

    private ContainerOutput(Path stdout, Path stderr, Path positionFile, Position position) {
        this.stdout = stdout;
        this.stderr = stderr;
        this.positionFile = positionFile;
        this.position = position;
        skipCount = position.count + position.countBefore;
    }

    /** Goes on where an earlier client was; {@code positionFile} is created if there was none. */
    static ContainerOutput resume(Path stdout, Path stderr, Path positionFile) throws IOException {
        if (Files.exists(positionFile) && Files.size(positionFile) == POSITION_BYTES) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(positionFile));
            Position position =
                    new Position(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
            cut(stdout, position.stdoutBytes);
            cut(stderr, position.stderrBytes);
            return new ContainerOutput(stdout, stderr, positionFile, position);
        }
        Position start = new Position(0, 0, 0, length(stdout), length(stderr));
        ContainerOutput output = new ContainerOutput(stdout, stderr, positionFile, start);
        output.store();
        return output;
    }

    /** The second from which on the engine must repeat everything. */
    long since() {
        return Math.max(0, position.second - 1);
    }

    private static long length(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) ? Files.size(file) : 0;
    }

    private static void cut(Path file, long lengthBytes) throws IOException {
        if (length(file) > lengthBytes) {
            try (SeekableByteChannel channel = LogFiles.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(lengthBytes);
            }
        }
    }

    @Override
    public void accept(ByteBuffer bytes) throws IOException {
        frames.accept(bytes);
        if (newOutput.size() + newErrors.size() > 0) {
            append(stdout, newOutput);
            append(stderr, newErrors);
            store();
        }
    }

    private void take(boolean isError, byte[] frame) throws IOException {
        if (skipCount > 0) {
            skipCount--;
            return;
        }
        String time = OutputFrames.time(frame);
        byte[] text = Arrays.copyOfRange(frame, time.length() + 1, frame.length);
        long second;
        try {
            second = OffsetDateTime.parse(time).toEpochSecond();
        } catch (DateTimeException e) {
            throw new IOException("the engine sends output with the time " + time, e);
        }
        (isError ? newErrors : newOutput).writeBytes(text);
        position = position.after(second, isError, text.length);
    }

    private static void append(Path file, ByteArrayOutputStream bytes) throws IOException {
        if (bytes.size() > 0) {
            try (OutputStream out = Channels.newOutputStream(LogFiles.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND))) {
                bytes.writeTo(out);
            } catch (EscapingPathException e) {
                LOG.log(Level.DEBUG, "output is dropped: its container has replaced {0} by a link", file);
            }
            bytes.reset();
        }
    }

    /** One write of a few bytes, which a kill cannot divide. */
    private void store() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(POSITION_BYTES)
                .putLong(position.second)
                .putLong(position.count)
                .putLong(position.countBefore)
                .putLong(position.stdoutBytes)
                .putLong(position.stderrBytes)
                .flip();
        try (FileChannel channel =
                FileChannel.open(positionFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(bytes, 0);
        }
    }
}
