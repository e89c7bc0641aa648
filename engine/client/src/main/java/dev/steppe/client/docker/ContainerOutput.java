package dev.steppe.client.docker;

import dev.steppe.client.driver.LogLimits;
import dev.steppe.client.driver.TaskLaunch.Directories;
import dev.steppe.client.files.LogRotator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Arrays;

/**
 * Copies what a container writes into the files of its task. A small file says how far it came, so that the next client
 * goes on there and neither loses nor repeats a line: it requests everything since the second before, because the two
 * outputs may be a little out of order, and skips what the files have already. Written by the reader's thread, closed
 * by any.
 */
final class ContainerOutput implements ResponseDecoder.Body, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ContainerOutput.class.getName());
    private static final int POSITION_BYTES = 5 * Long.BYTES;

    private final Copy stdout;
    private final Copy stderr;
    private final Path positionFile;
    private final OutputFrames frames = new OutputFrames(this::take);
    private Position position;
    private long skipCount;

    /**
     * How far the copy came.
     *
     * @param second the latest second in which something was written, since 1970
     * @param count how many frames of this second were copied
     * @param countBefore how many frames of the second before were copied
     */
    private record Position(long second, long count, long countBefore) {
        /** The position after one more frame, of {@code time}. */
        Position after(long time) {
            long later = Math.max(second, time);
            long ofLater = later == second ? count : 0;
            long ofBefore = later == second ? countBefore : later == second + 1 ? count : 0;
            return new Position(later, ofLater + (time == later ? 1 : 0), ofBefore + (time == later - 1 ? 1 : 0));
        }
    }

    private ContainerOutput(Copy stdout, Copy stderr, Path positionFile, Position position) {
        this.stdout = stdout;
        this.stderr = stderr;
        this.positionFile = positionFile;
        this.position = position;
        skipCount = position.count + position.countBefore;
    }

    /** Goes on where an earlier client was; {@code positionFile} is created if there was none. */
    static ContainerOutput resume(Path stdout, Path stderr, LogLimits limits, Path positionFile) throws IOException {
        boolean isKnown = Files.exists(positionFile) && Files.size(positionFile) == POSITION_BYTES;
        ByteBuffer stored = ByteBuffer.wrap(isKnown ? Files.readAllBytes(positionFile) : new byte[POSITION_BYTES]);
        Position position = new Position(stored.getLong(), stored.getLong(), stored.getLong());
        ContainerOutput output =
                new ContainerOutput(new Copy(stdout, limits), new Copy(stderr, limits), positionFile, position);
        if (isKnown) {
            output.stdout.resumeAt(stored.getLong());
            output.stderr.resumeAt(stored.getLong());
        } else {
            output.store();
        }
        output.close(); // The first frame opens the files again; the engine may never send one.
        return output;
    }

    /** The second from which on the engine must repeat everything. */
    long since() {
        return Math.max(0, position.second - 1);
    }

    @Override
    public synchronized void accept(ByteBuffer bytes) throws IOException {
        frames.accept(bytes);
        if (stdout.pending.size() + stderr.pending.size() > 0) {
            stdout.flush();
            stderr.flush();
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
        (isError ? stderr : stdout).pending.writeBytes(text);
        position = position.after(second);
    }

    /** One write of a few bytes, which a kill cannot divide. */
    private void store() {
        ByteBuffer bytes = ByteBuffer.allocate(POSITION_BYTES)
                .putLong(position.second)
                .putLong(position.count)
                .putLong(position.countBefore)
                .putLong(stdout.offset())
                .putLong(stderr.offset())
                .flip();
        try (FileChannel channel =
                FileChannel.open(positionFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(bytes, 0);
        } catch (IOException e) {
            LOG.log(
                    Level.DEBUG,
                    "a restarted client may repeat output, since " + positionFile + " cannot be written",
                    e);
        }
    }

    @Override
    public synchronized void close() {
        stdout.close();
        stderr.close();
    }

    /** One of the two outputs. What cannot be written, as on a full disk, is dropped. */
    private static final class Copy {
        private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
        private final Path file;
        private final LogRotator rotator;
        private long skipBytes;
        private boolean isDropping;

        Copy(Path file, LogLimits limits) {
            this.file = file;
            rotator = new LogRotator(file, limits.maxFiles(), limits.maxFileBytes());
            write(ByteBuffer.allocate(0));
        }

        /** How far the frames so far reach in the files. */
        long offset() {
            return rotator.endOffset() - skipBytes;
        }

        /** The next frames belong at {@code offset}; the files may have some of them already. */
        void resumeAt(long offset) {
            skipBytes = Math.max(0, rotator.endOffset() - offset);
        }

        void flush() {
            int skipCount = (int) Math.min(skipBytes, pending.size());
            skipBytes -= skipCount;
            if (pending.size() > skipCount) {
                write(ByteBuffer.wrap(pending.toByteArray()).position(skipCount));
            }
            pending.reset();
        }

        private void write(ByteBuffer bytes) {
            try {
                if (!file.equals(Directories.NOWHERE)) {
                    rotator.write(bytes);
                }
                isDropping = false;
            } catch (IOException e) {
                LOG.log(isDropping ? Level.DEBUG : Level.WARNING, "output for {0} is dropped: {1}", file, e);
                isDropping = true;
            }
        }

        void close() {
            try {
                rotator.close();
            } catch (IOException e) {
                LOG.log(Level.WARNING, file + " could not be closed", e);
            }
        }
    }
}
